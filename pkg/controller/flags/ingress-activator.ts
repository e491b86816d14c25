import { type GatewayStandIn, IngressActivator } from '../../addons/ingress/activator.ts';
import { waitForClusterStartup } from '../../addons/ingress/cluster/startup-delay.ts';
import type { ControllerEntry } from '../registry.ts';

/** A rollback starts the controllers again, which must not repeat the delay. */
let firstStartMs: number | undefined;

/** The CRDs are large, so their code is loaded only in a cluster that needs it, and not while the cluster starts. */
const standIn: GatewayStandIn = async (client, onUse, deps) => {
  firstStartMs ??= deps.clock.monotonicMs();
  await waitForClusterStartup(client, firstStartMs, deps);
  const { standInForGateways } = await import('../../addons/ingress/gateway/stand-in.ts');
  await standInForGateways(client, onUse, deps);
};

export const ingressActivator: ControllerEntry = {
  name: 'ingress-activator-controller',
  account: 'ingress-activator',
  make: () => (context) => new IngressActivator(context, standIn),
};
