/** A new cluster is usable before its add-ons are. A checkpoint of that moment would undo their setup at each rollback. */
import { servesGateways } from '../../addons/ingress/activator.ts';
import { findCondition } from '../../api/meta/conditions.ts';
import { parseTime } from '../../api/meta/time.ts';
import { onDemandAnnotation } from '../../api/on-demand.ts';
import { type Clock, sleep } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { errorMessage } from '../../base/errors.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { daemonSets, deployments, nodes } from '../../client/resources.ts';
import { connectAdmin, type AdminOptions } from '../readiness/admin-client.ts';
import type { Progress } from '../model/contracts/progress.ts';

/** An add-on that is not ready this long after the last node has joined is not merely starting. */
const setupMs = 60_000;
const noticeMs = 2_000;
const pollMs = 100;

const addOnDeployments = [
  { namespace: 'kube-system', name: 'coredns' },
  { namespace: 'local-path-storage', name: 'local-path-provisioner' },
];
const addOnDaemonSets = ['kube-proxy', 'node-network', 'kindnet'];

export interface SetupOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

async function areAddOnsReady(client: ApiClient, signal: AbortSignal): Promise<boolean> {
  for (const key of addOnDeployments) {
    const deployment = await readOrUndefined(client.get(deployments, key, { signal }));
    if ((deployment?.status?.readyReplicas ?? 0) < (deployment?.spec.replicas ?? 0)) return false;
  }
  for (const name of addOnDaemonSets) {
    const daemonSet = await readOrUndefined(client.get(daemonSets, { namespace: 'kube-system', name }, { signal }));
    if ((daemonSet?.status?.numberReady ?? 0) < (daemonSet?.status?.desiredNumberScheduled ?? 0)) return false;
  }
  return true;
}

async function waitForAddOns(client: ApiClient, { clock, signal }: SetupOptions): Promise<void> {
  const { items } = await client.list(nodes, {}, { signal });
  // Without a pod network, the add-ons wait for the user.
  if (items.some(({ status }) => findCondition(status.conditions, 'Ready')?.status !== 'True')) return;
  const joinedMs = Math.max(...items.map(({ metadata }) => parseTime(metadata.creationTimestamp) ?? 0));
  while (clock.nowMs() < joinedMs + setupMs && !(await areAddOnsReady(client, signal))) {
    await sleep(clock, pollMs, { signal });
  }
}

/** kube-controller-manager would do this later. */
async function installDelayedGatewayApi(client: ApiClient, options: SetupOptions): Promise<void> {
  const key = { namespace: 'kube-system', name: 'ingress' };
  const controller = await readOrUndefined(client.get(deployments, key, { signal: options.signal }));
  if (controller?.metadata.annotations?.[onDemandAnnotation] === undefined || !servesGateways(controller)) return;
  const { setUpGatewayApi } = await import('../../addons/ingress/gateway/set-up.ts');
  // The controller upgrades only the CRDs that were created under its name.
  await setUpGatewayApi(client.named('ingress-controller'), { ...options, logger: silentLogger });
}

/** Changes nothing in a cluster whose setup is complete. */
export async function finishSetup(client: ApiClient, options: SetupOptions): Promise<void> {
  await installDelayedGatewayApi(client, options);
  await waitForAddOns(client, options);
}

/** A failure does not prevent the checkpoint, because a user's admission webhook can cause one. */
export async function finishClusterSetup(options: AdminOptions & { readonly progress: Progress }): Promise<void> {
  const { clock, progress } = options;
  using client = connectAdmin(options.stateDirectory, options.clock);
  const notice = clock.after(noticeMs, () => progress.note("Waiting for the cluster's add-ons."));
  try {
    await finishSetup(client, { clock, signal: AbortSignal.timeout(setupMs) });
  } catch (err) {
    progress.note(`The cluster's add-ons may be incomplete: ${errorMessage(err)}`);
  } finally {
    notice.cancel();
  }
}
