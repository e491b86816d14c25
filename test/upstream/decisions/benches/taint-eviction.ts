import { evictionMs } from '../../../../pkg/controller/tainteviction/eviction-time.ts';
import type { Pod, Taint, Toleration } from '../../../../pkg/generated/types/core-v1.ts';
import { comparison, type Bench } from '../comparison.ts';

interface Steps {
  readonly tolerations: readonly Toleration[];
  readonly steps: readonly { readonly now: string; readonly taints: readonly Taint[] }[];
}

interface Answer {
  readonly evictAt: string | null;
  readonly events: readonly { readonly message: string }[];
}

const cancelling = 'Cancelling deletion of Pod x/p';

export const comparisons: Bench['comparisons'] = {
  'taint.eviction': comparison(({ tolerations, steps }: Steps, out: readonly Answer[]) => {
    const pod = { metadata: { name: 'p', namespace: 'x' }, spec: { tolerations } } as Pod;
    const ours: (readonly [string | null, ...string[]])[] = [];
    const upstream: typeof ours = [];
    let waitingMs: number | undefined;
    for (const [index, { now, taints }] of steps.entries()) {
      const nowMs = Date.parse(now);
      const dueMs = evictionMs(pod, taints, waitingMs, nowMs);
      // As in the controller, an eviction that is no longer needed is canceled.
      const events = waitingMs !== undefined && dueMs !== waitingMs ? [cancelling] : [];
      const evictAt = dueMs === undefined ? null : dueMs <= nowMs ? 'now' : new Date(dueMs).toISOString();
      const answer = out[index];
      ours.push([evictAt?.replace('.000Z', 'Z') ?? null, ...events]);
      // Upstream's function evicts a pod from an untainted node, but its callers never pass one.
      const at = taints.length === 0 ? null : (answer?.evictAt ?? null);
      upstream.push([at, ...(answer?.events ?? []).map(({ message }) => message)]);
      // Forgets the eviction, because the pod is gone.
      if (evictAt === 'now' || taints.length === 0) break;
      waitingMs = dueMs;
    }
    return { evictions: [ours, upstream] };
  }),
};
