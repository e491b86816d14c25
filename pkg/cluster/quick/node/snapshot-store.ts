import { sleep, type Clock } from '../../../base/clock.ts';
import type { ControlPlane, Snapshot } from '../../../embedded/control-plane.ts';
import { podGroups, type PodProcesses } from './pod-processes.ts';

/** The snapshot that a reset restores. */
export const initialState = 'initial';

const pollMs = 2;
const latePollMs = 100;
/** After this time, the kubelet has seen the pods' deletion and creates no more cgroups for them. */
const lateMs = 3_000;

export interface SnapshotStoreDependencies {
  readonly controlPlane: Pick<ControlPlane, 'snapshot' | 'restore'>;
  readonly processes: PodProcesses;
  readonly clock: Clock;
}

/** Named in-memory snapshots. A restore replaces the objects and kills the processes of pods that no longer exist. */
export class SnapshotStore {
  readonly #deps: SnapshotStoreDependencies;
  readonly #snapshots = new Map<string, Snapshot>();
  #count = 0;
  /** The cgroups of the pods in the most recently restored snapshot. */
  #keptGroups: ReadonlySet<string> = new Set();
  #last: Promise<unknown> = Promise.resolve();
  constructor(deps: SnapshotStoreDependencies) {
    this.#deps = deps;
    this.#snapshots.set(initialState, deps.controlPlane.snapshot());
  }

  take(): string {
    const name = String(++this.#count);
    this.#snapshots.set(name, this.#deps.controlPlane.snapshot());
    return name;
  }

  /**
   * Resolves when the processes of all pods outside the snapshot have exited. Returns false for an unknown snapshot.
   */
  async restore(name: string): Promise<boolean> {
    const state = this.#snapshots.get(name);
    if (state === undefined) return false;
    const turn = this.#last.then(() => this.#restore(state));
    this.#last = turn.catch(() => undefined);
    await turn;
    return true;
  }

  forget(name: string): boolean {
    return name !== initialState && this.#snapshots.delete(name);
  }

  async #restore(state: Snapshot): Promise<void> {
    const { controlPlane, processes, clock } = this.#deps;
    const stays = podGroups(state);
    const gone = [...podGroups(controlPlane.snapshot())].filter(([uid]) => !stays.has(uid)).map(([, group]) => group);
    this.#keptGroups = new Set(stays.values());
    await controlPlane.restore(state);
    // Kill them before the kubelet reacts, because it would wait for each pod's grace period. It still cleans up.
    let running = gone.flatMap((group) => processes.list(group));
    running.forEach(processes.kill);
    for (;;) {
      running = running.filter(processes.isRunning);
      if (running.length === 0) break;
      await sleep(clock, pollMs);
    }
    if (gone.length > 0) void this.#killLateProcesses(gone);
  }

  /** Kills containers that were being created during the restore and start afterwards. */
  async #killLateProcesses(groups: readonly string[]): Promise<void> {
    const { processes, clock } = this.#deps;
    // A later restore may have brought some of these pods back.
    const left = (): readonly string[] => groups.filter((group) => !this.#keptGroups.has(group));
    for (let waitedMs = 0; waitedMs < lateMs || left().some(processes.exists); waitedMs += latePollMs) {
      await sleep(clock, latePollMs);
      left()
        .flatMap((group) => processes.list(group))
        .forEach(processes.kill);
    }
  }
}
