import { parseTime } from '../../../api/meta/time.ts';
import { sleep, type Clock } from '../../../base/clock.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { namespaces } from '../../../client/resources.ts';

/** By this time a new cluster has its nodes and typically its first workload. */
const startMs = 30_000;

/** Waits while the cluster is starting. The nodes and first pods need the CPU more than unused CRDs do. */
export async function waitForClusterStartup(
  client: ApiClient,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<void> {
  const namespace = await client.get(namespaces, { name: 'kube-system' }, { signal }).catch(() => undefined);
  const createdMs = parseTime(namespace?.metadata.creationTimestamp);
  // Allow for clock skew.
  const leftMs = createdMs === undefined ? 0 : Math.min(startMs, createdMs + startMs - clock.nowMs());
  if (leftMs > 0) await sleep(clock, leftMs, { signal });
}
