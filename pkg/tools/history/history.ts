import type { ApiObject } from '../../client/resource.ts';
import type { Change, ObjectId, Writer } from './change.ts';
import { authorOf, rollback } from './author.ts';
import { estimateTimes, managedFieldsTime } from './estimate-times.ts';
import { ClusterState } from './cluster-state.ts';

export interface NewChange {
  readonly revision: number;
  /** Absent for a replayed change, whose time is estimated from the object and from adjacent changes. */
  readonly at?: number | undefined;
  readonly id: ObjectId;
  /** Absent for a deletion. */
  readonly after?: ApiObject;
}

/** The maximum number of changes. The oldest are dropped first. */
const changesMax = 200_000;
/** The maximum number of reported writers, whose changes may not have arrived yet. */
const writersMax = 50_000;

/**
 * The changes of a cluster in revision order, and the cluster state after any number of them.
 *
 *     start   {a, b}                     stateAfter(0)
 *     101     a changed                  stateAfter(1)
 *     105     b deleted                  stateAfter(2)
 */
export class History {
  #changes: Change[] = [];
  #start = new ClusterState();
  readonly #latest = new Map<ObjectId, ApiObject>();
  readonly #writers = new Map<number, Writer>();
  /** The UIDs of deleted objects. Only a rollback brings one back. */
  readonly #deletedUids = new Set<string | undefined>();
  /** Revisions whose time is an estimate. */
  readonly #estimated = new Set<number>();
  /** The most recently requested state, and the number of changes applied to it. */
  #current = new ClusterState();
  #currentCount = 0;
  #hasDropped = false;
  /** Incremented on every modification. Use it as a cache key. */
  version = 0;
  /** Incremented when the initial state changes. */
  generation = 0;

  get changes(): readonly Change[] {
    return this.#changes;
  }

  /** The state before the first change. */
  get start(): ClusterState {
    return this.#start;
  }

  /** Adds objects to the initial state. */
  addInitial(objects: Iterable<readonly [ObjectId, ApiObject]>): void {
    const first = [...objects];
    this.generation += 1;
    this.#start = this.#start.with(first);
    for (const [id, object] of first) this.#latest.set(id, object);
    this.#resetCache();
  }

  /**
   * Extends the history into the past. `changes` must lead from `initial` to the current initial state. Does nothing if
   * changes have already been dropped, because the result would have a hole.
   */
  prepend(initial: Iterable<readonly [ObjectId, ApiObject]>, changes: readonly NewChange[]): void {
    if (this.#hasDropped) return;
    const all = [...changes, ...this.#changes].sort((a, b) => a.revision - b.revision);
    this.#changes = [];
    this.#start = new ClusterState();
    this.#latest.clear();
    this.#deletedUids.clear();
    this.addInitial(initial);
    for (const change of all) this.add(change);
    this.estimateTimes();
  }

  /** Adds a change. Changes to one object must arrive in order. Known revisions are ignored. */
  add(change: NewChange): void {
    const before = this.#latest.get(change.id);
    const { id, revision, after } = change;
    if (before === undefined && after === undefined) return;
    if (before !== undefined && Number(before.metadata.resourceVersion) >= revision) return;
    if (after === undefined) this.#latest.delete(id);
    else this.#latest.set(id, after);

    const index = this.#indexAfter(revision);
    // Watches are not synchronized with each other, so rewind the cached state to before the insertion point.
    if (index < this.#currentCount) this.stateAfter(index);
    const writer = this.#writers.get(revision);
    const earliest = this.#changes[index - 1]?.at ?? 0;
    const latest = this.#changes[index]?.at ?? Infinity;
    if (writer === undefined && change.at === undefined) this.#estimated.add(revision);
    const verb = after === undefined ? 'delete' : before === undefined ? 'create' : 'update';
    if (verb === 'delete' && before?.metadata.uid !== undefined) this.#deletedUids.add(before.metadata.uid);
    const isRestored = after !== undefined && this.#deletedUids.delete(after.metadata.uid);
    this.#changes.splice(index, 0, {
      revision,
      at: Math.max(earliest, Math.min(latest, writer?.at ?? change.at ?? managedFieldsTime(after))),
      id,
      verb,
      ...(before !== undefined && { before }),
      ...(after !== undefined && { after }),
      author: isRestored ? rollback : authorOf(id, before, after, writer),
    });
    if (this.#changes.length > changesMax) this.#dropOldest(changesMax / 10);
    this.version += 1;
  }

  /** Records the writer of a revision. It may arrive before or after the change itself. */
  addWriter(writer: Writer): void {
    this.#writers.set(writer.revision, writer);
    // Most writers belong to resources that are not watched, such as Leases, and never get a change.
    const [oldest] = this.#writers.size > writersMax ? this.#writers.keys() : [];
    if (oldest !== undefined) this.#writers.delete(oldest);
    const index = this.#indexAfter(writer.revision) - 1;
    const change = this.#changes[index];
    if (change?.revision !== writer.revision) return;
    const { id, before, after } = change;
    const [earliest, latest] = [this.#changes[index - 1]?.at ?? 0, this.#changes[index + 1]?.at ?? Infinity];
    const at = Math.max(earliest, Math.min(latest, writer.at));
    this.#estimated.delete(writer.revision);
    this.#changes[index] = { ...change, at, author: authorOf(id, before, after, writer) };
    this.version += 1;
  }

  /** Estimates the times of replayed changes. Call it when the replay has finished. */
  estimateTimes(): void {
    this.#changes = estimateTimes(this.#changes, ({ revision }) => this.#estimated.has(revision));
    this.version += 1;
  }

  writerOf(revision: number): Writer | undefined {
    return this.#writers.get(revision);
  }

  /** Returns the number of changes up to and including `time`. */
  countAt(time: number): number {
    return this.#firstWhere((change) => change.at > time);
  }

  /** Reports whether the time of a change was measured rather than estimated. */
  isExact({ revision }: Change): boolean {
    return !this.#estimated.has(revision);
  }

  /** Returns the number of changes up to and including `revision`. */
  countOfRevision(revision: number): number {
    return this.#indexAfter(revision);
  }

  stateAfter(count: number): ClusterState {
    if (count === this.#currentCount) return this.#current;
    const forth = this.#changes.slice(this.#currentCount, count).map(({ id, after }) => [id, after] as const);
    const back = this.#changes.slice(count, this.#currentCount).map(({ id, before }) => [id, before] as const);
    this.#current = this.#current.with([...forth, ...back.reverse()]);
    this.#currentCount = count;
    return this.#current;
  }

  #resetCache(): void {
    this.#current = this.#start;
    this.#currentCount = 0;
    this.version += 1;
  }

  #dropOldest(count: number): void {
    this.#hasDropped = true;
    this.#start = this.stateAfter(count);
    for (const { revision, verb, before } of this.#changes.splice(0, count)) {
      if (verb === 'delete') this.#deletedUids.delete(before?.metadata.uid);
      this.#writers.delete(revision);
      this.#estimated.delete(revision);
    }
    this.#resetCache();
  }

  #indexAfter(revision: number): number {
    return this.#firstWhere((change) => change.revision > revision);
  }

  /** Binary search for the first change for which `later` is true. */
  #firstWhere(later: (change: Change) => boolean): number {
    let [low, high] = [0, this.#changes.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (later(this.#changes[middle] as Change)) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
