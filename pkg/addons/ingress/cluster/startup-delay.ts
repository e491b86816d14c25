import { sleep, type Clock } from '../../../base/clock.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { customResourceDefinitions } from '../../../client/resources.ts';

/** By this time a cluster has its nodes and typically its first workload. */
const startMs = 20_000;
/** A checkpoint installs the Gateway API sooner. */
const checkMs = 1_000;

/**
 * Waits while a cluster without the Gateway API is starting, whether it is new or was saved before the installation.
 * The nodes and first pods need the CPU more than unused CRDs do.
 */
export async function waitForClusterStartup(
  client: ApiClient,
  startedAtMs: number,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<void> {
  const resource = { ...customResourceDefinitions, metadataOnly: true };
  const key = { name: 'gateways.gateway.networking.k8s.io' };
  while (clock.monotonicMs() < startedAtMs + startMs) {
    const installed = await client.get(resource, key, { signal }).catch(() => undefined);
    if (installed !== undefined) return;
    await sleep(clock, checkMs, { signal });
  }
}
