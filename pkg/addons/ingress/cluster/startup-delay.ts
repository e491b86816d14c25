import { parseTime } from '../../../api/meta/time.ts';
import { sleep, type Clock } from '../../../base/clock.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { ingresses, namespaces } from '../../../client/resources.ts';

/** After this time a cluster has its nodes, and a first application if somebody was waiting for it. */
const startMs = 30_000;

const checkIntervalMs = 1_000;

/**
 * Waits while the cluster is being made, unless there is an Ingress already: its nodes and first pods need the processor more
 * than an ingress that nobody has asked for yet.
 */
export async function waitForClusterStartup(
  client: ApiClient,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<void> {
  const namespace = await client.get(namespaces, { name: 'kube-system' }, { signal }).catch(() => undefined);
  const createdMs = parseTime(namespace?.metadata.creationTimestamp);
  if (createdMs === undefined) return;
  // Somebody's clock may be wrong.
  const deadlineMs = clock.monotonicMs() + Math.min(startMs, createdMs + startMs - clock.nowMs());
  const isAsked = async (): Promise<boolean> =>
    (await client.list(ingresses, { limit: 1 }).catch(() => undefined))?.items.length === 1;
  while (clock.monotonicMs() < deadlineMs && !(await isAsked())) await sleep(clock, checkIntervalMs, { signal });
}
