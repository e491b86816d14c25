import { Backoff } from '../../base/backoff.ts';
import { keyOf } from '../../client/resource.ts';
import type { DaemonSet } from '../../generated/types/apps-v1.ts';

const backoffOptions = { baseMs: 1000, factor: 2, maxMs: 900_000, jitter: 0 };
/** A failure this long after the previous one resets the back-off. */
const forgottenAfterMs = 2 * backoffOptions.maxMs;

interface Failures {
  readonly generation: number | undefined;
  readonly backoff: Backoff;
  failedAtMs: number;
  notBeforeMs: number;
}

/**
 * The back-off for replacing failed DaemonSet pods, per node: immediately, then after 1 s, 2 s, 4 s, up to 15 minutes.
 * A change to the set resets it, since it may be the fix.
 */
export class FailedPods {
  /** By "namespace/set node". */
  readonly #byNode = new Map<string, Failures>();

  /**
   * Returns 0 and records the attempt if the node's failed pod may be replaced now. Otherwise returns the remaining
   * back-off in milliseconds.
   */
  replace(set: DaemonSet, node: string, nowMs: number): number {
    for (const [id, { failedAtMs }] of this.#byNode) if (nowMs - failedAtMs > forgottenAfterMs) this.#byNode.delete(id);
    const id = `${keyOf(set)} ${node}`;
    const { generation } = set.metadata;
    let failures = this.#byNode.get(id);
    if (failures === undefined || failures.generation !== generation)
      failures = { generation, backoff: new Backoff(backoffOptions), failedAtMs: nowMs, notBeforeMs: 0 };
    this.#byNode.set(id, failures);
    if (nowMs < failures.notBeforeMs) return failures.notBeforeMs - nowMs;
    failures.failedAtMs = nowMs;
    failures.notBeforeMs = nowMs + failures.backoff.nextMs();
    return 0;
  }

  /** Call when the set is gone. */
  forget(key: string): void {
    for (const id of this.#byNode.keys()) if (id.startsWith(`${key} `)) this.#byNode.delete(id);
  }
}
