import { sleep, type Clock } from '../../../base/clock.ts';
import type { ControlPlane, Snapshot } from '../../../embedded/control-plane.ts';
import { podGroups, type PodProcesses } from './pod-processes.ts';

/** The state that a reset brings back. */
export const initialState = 'initial';

const lookEveryMs = 2;
const lateEveryMs = 100;
/** The kubelet has seen the end of its pods by then, and makes no more cgroups for them. */
const lateMs = 3_000;

export interface SnapshotStoreDependencies {
  readonly controlPlane: Pick<ControlPlane, 'snapshot' | 'restore'>;
  readonly processes: PodProcesses;
  readonly clock: Clock;
}

/** Named states of the cluster. A restore changes the objects and ends the processes of pods that are gone. */
export class SnapshotStore {
  readonly #deps: SnapshotStoreDependencies;
  readonly #kept = new Map<string, Snapshot>();
  #count = 0;
  /** The cgroups of pods in the state that was restored last. */
  #stays: ReadonlySet<string> = new Set();
  #last: Promise<unknown> = Promise.resolve();
  constructor(deps: SnapshotStoreDependencies) {
    this.#deps = deps;
    this.#kept.set(initialState, deps.controlPlane.snapshot());
  }

  take(): string {
    const name = String(++this.#count);
    this.#kept.set(name, this.#deps.controlPlane.snapshot());
    return name;
  }

  /** Resolves when no process of a pod is left that the state does not have; false when there is no such state. */
  async restore(name: string): Promise<boolean> {
    const state = this.#kept.get(name);
    if (state === undefined) return false;
    const turn = this.#last.then(() => this.#restore(state));
    this.#last = turn.catch(() => undefined);
    await turn;
    return true;
  }

  forget(name: string): boolean {
    return name !== initialState && this.#kept.delete(name);
  }

  async #restore(state: Snapshot): Promise<void> {
    const { controlPlane, processes, clock } = this.#deps;
    const stays = podGroups(state);
    const gone = [...podGroups(controlPlane.snapshot())].filter(([uid]) => !stays.has(uid)).map(([, group]) => group);
    this.#stays = new Set(stays.values());
    await controlPlane.restore(state);
    // Before the kubelet learns of it: it would grant the grace period that each pod asks for. It cleans up behind us.
    let running = gone.flatMap((group) => processes.list(group));
    running.forEach(processes.kill);
    for (;;) {
      running = running.filter(processes.lives);
      if (running.length === 0) break;
      await sleep(clock, lookEveryMs);
    }
    if (gone.length > 0) void this.#endLate(gone);
  }

  /** Containers whose creation was under way may still start. */
  async #endLate(groups: readonly string[]): Promise<void> {
    const { processes, clock } = this.#deps;
    // A later restore may have brought some of these pods back.
    const left = (): readonly string[] => groups.filter((group) => !this.#stays.has(group));
    for (let waitedMs = 0; waitedMs < lateMs || left().some(processes.exists); waitedMs += lateEveryMs) {
      await sleep(clock, lateEveryMs);
      left()
        .flatMap((group) => processes.list(group))
        .forEach(processes.kill);
    }
  }
}
