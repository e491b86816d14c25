import { keyOf } from '../client/resource.ts';
import type { Pod } from '../generated/types/core-v1.ts';

const none: readonly Pod[] = [];

/**
 * Tracks pods that preemption has nominated to a node, until they are bound, deleted or nominated elsewhere. A
 * nomination takes effect immediately. It is then written to status.nominatedNodeName, which restores it after a
 * restart.
 */
export class Nominations {
  readonly #nodeOf = new Map<string, string>();
  readonly #byNode = new Map<string, Map<string, Pod>>();

  readonly on = (nodeName: string): readonly Pod[] => {
    const pods = this.#byNode.get(nodeName);
    return pods === undefined ? none : [...pods.values()];
  };

  readonly nodeOf = (pod: Pod): string | undefined => this.#nodeOf.get(keyOf(pod));

  set(pod: Pod, nodeName: string): void {
    const key = keyOf(pod);
    this.remove(pod);
    this.#nodeOf.set(key, nodeName);
    const there = this.#byNode.get(nodeName) ?? new Map<string, Pod>();
    this.#byNode.set(nodeName, there.set(key, pod));
  }

  /** Returns whether the pod had a nomination. */
  remove(pod: Pod): boolean {
    const key = keyOf(pod);
    const nodeName = this.#nodeOf.get(key);
    if (nodeName === undefined) return false;
    this.#nodeOf.delete(key);
    const there = this.#byNode.get(nodeName);
    there?.delete(key);
    if (there?.size === 0) this.#byNode.delete(nodeName);
    return true;
  }

  /**
   * Updates the nomination from an unscheduled pod. Its status may be stale, so a nomination is withdrawn only when it
   * disappears from the status.
   */
  seen(pod: Pod, previous: Pod | undefined): void {
    const named = pod.status?.nominatedNodeName ?? '';
    const kept = this.nodeOf(pod);
    if (named !== '') this.set(pod, named);
    else if ((previous?.status?.nominatedNodeName ?? '') !== '') this.remove(pod);
    else if (kept !== undefined) this.set(pod, kept);
  }
}
