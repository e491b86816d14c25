import { allowsResizePreemption } from '../../api/deferred-resize.ts';
import type { KubeletSettings } from '../settings/config.ts';
import type { NodeAgent } from '../node/node-agent.ts';
import { extendedResources, type NodeIdentity } from '../node/node-registration.ts';
import { pressureRejection } from '../eviction/pressure-admission.ts';
import type { PressureWatch } from '../eviction/pressure-watch.ts';
import { admitPod, shortages } from '../pod/admission.ts';
import { newlySafeSysctls } from '../pod/sysctls.ts';
import { type ShutdownState, shutdownRejection } from '../shutdown/shutdown-manager.ts';
import type { NodeView } from './pod-workers.ts';

export interface NodeViewDeps {
  readonly settings: KubeletSettings;
  readonly identity: NodeIdentity;
  /** Whether the kernel can enforce AppArmor profiles. */
  readonly appArmor: boolean;
  readonly allocatable: Readonly<Record<string, string>>;
  readonly agent: NodeAgent;
  /** Whether this resource comes from a device plugin. Such resources are checked at allocation. */
  readonly isPluginResource: (name: string) => boolean;
  readonly pressures: Pick<PressureWatch, 'pressure'>;
  readonly shutdownState: Readonly<ShutdownState>;
}

/** Returns the node state that pod workers need: addresses, problems and admission checks. */
export function nodeView(deps: NodeViewDeps): NodeView {
  const { settings, identity, appArmor, allocatable, agent, isPluginResource } = deps;
  const foreignResources = (list: Readonly<Record<string, string>> | undefined): Readonly<Record<string, string>> =>
    Object.fromEntries(Object.entries(extendedResources(list)).filter(([name]) => !isPluginResource(name)));
  const available = (): Readonly<Record<string, string>> => ({
    ...foreignResources(agent.node?.status.allocatable),
    ...allocatable,
  });
  return {
    hostIps: () => agent.hostIps,
    facts: (podIps) => ({ nodeName: identity.name, hostIps: agent.hostIps, podIps, allocatable }),
    networkProblem: () => agent.networkProblem,
    allowsResizePreemption: () => allowsResizePreemption(agent.node),
    refreshNode: async () => agent.refetch(),
    shortages: (pod, others) => shortages(pod, others, available()),
    admit: (pod, others) => {
      const { node } = agent;
      const admitting = {
        metadata: node?.metadata ?? { name: identity.name, labels: identity.labels },
        taints: node === undefined ? identity.taints : (node.spec.taints ?? []),
        allocatable: available(),
        features: node?.status.features,
        allowedUnsafeSysctls: [...settings.allowedUnsafeSysctls, ...newlySafeSysctls(settings.features)],
        appArmor,
      };
      // In upstream's order.
      return (
        pressureRejection(pod, deps.pressures.pressure) ??
        admitPod(pod, others, admitting) ??
        shutdownRejection(deps.shutdownState)
      );
    },
  };
}
