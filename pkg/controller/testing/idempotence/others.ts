import { formatTime } from '../../../api/meta/time.ts';
import { keyOf } from '../../../client/resource.ts';
import { pods } from '../../../client/resources.ts';
import type { PodStatus } from '../../../generated/types/core-v1.ts';
import { nodeOfDaemonPod } from '../../daemonset/daemon-pods.ts';
import type { MemoryCluster } from '../../../client/testing/idempotence/memory-cluster.ts';

/** Simulates the scheduler and kubelets: binds pods, runs them, and terminates deleted ones. */
export function runPods(cluster: MemoryCluster): void {
  const { server } = cluster;
  for (const pod of server.all(pods)) {
    const key = keyOf(pod);
    if (pod.metadata.deletionTimestamp !== undefined) server.remove(pods, key);
    else if (pod.status.phase === 'Pending')
      server.change(pods, key, (old) => ({
        ...old,
        spec: { ...old.spec, nodeName: nodeOfDaemonPod(old) || 'node-1' },
        status: { ...old.status, ...running(cluster) },
      }));
  }
}

const collectedAtMs = new WeakMap<MemoryCluster, number>();
const collectionPeriodMs = 1000;

/** Deletes objects without a remaining owner, after a short delay. */
export function collectGarbage(cluster: MemoryCluster): void {
  const { clock, server } = cluster;
  const lastMs = collectedAtMs.get(cluster) ?? 0;
  if (clock.nowMs() - lastMs < collectionPeriodMs) return;
  collectedAtMs.set(cluster, clock.nowMs());
  const all = server.store.collections.flatMap((collection) =>
    [...collection.objects].map(([key, object]) => ({ collection, key, object })),
  );
  const alive = new Set(all.map(({ object }) => object.metadata.uid));
  for (const { collection, key, object } of all) {
    const owners = object.metadata.ownerReferences ?? [];
    if (owners.length > 0 && !owners.some(({ uid }) => alive.has(uid)))
      server.store.delete(collection, key, { graceSeconds: 0 });
  }
}

function running({ clock, server }: MemoryCluster): PodStatus {
  const now = formatTime(clock.nowMs());
  const taken = new Set(server.all(pods).map(({ status }) => status.podIP));
  // Use three digits, so that no address is a prefix of another.
  let last = 101;
  while (taken.has(`10.244.0.${String(last)}`)) last++;
  const podIP = `10.244.0.${String(last)}`;
  return {
    phase: 'Running',
    podIP,
    podIPs: [{ ip: podIP }],
    startTime: now,
    conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: now }],
  } as PodStatus;
}
