import type { ApiObject } from '../../client/resource.ts';
import type { Change, ObjectId, Writer } from './change.ts';
import { authorOf } from './author.ts';
import { estimateTimes, managedFieldsTime } from './estimate-times.ts';
import { ClusterState } from './cluster-state.ts';

export interface NewChange {
  readonly revision: number;
  /** Absent for a change that was made before the page listened: its time is told by the objects, or by its neighbours. */
  readonly at?: number | undefined;
  readonly id: ObjectId;
  /** Absent for a deletion. */
  readonly after?: ApiObject;
}

/** The number of changes that are kept; the oldest go first. */
const changesMax = 200_000;
/** Authors that were told and whose changes may still come. */
const writersMax = 50_000;

/**
 * The changes of a cluster in the order of their revisions, and the cluster after any number of them.
 *
 *     start   {a, b}                     worldAfter(0)
 *     101     a changed                  worldAfter(1)
 *     105     b deleted                  worldAfter(2)
 */
export class History {
  #changes: Change[] = [];
  #start = new ClusterState();
  readonly #latest = new Map<ObjectId, ApiObject>();
  readonly #writers = new Map<number, Writer>();
  /** Revisions whose time was told by objects, in whole seconds, or by nobody. */
  readonly #roughlyTimed = new Set<number>();
  /** The world that was asked for last, and how many changes are in it. */
  #current = new ClusterState();
  #currentCount = 0;
  /** Grows with everything that may change an answer. */
  version = 0;
  /** How often `begin` gave it objects. */
  generation = 0;

  get changes(): readonly Change[] {
    return this.#changes;
  }

  /** The cluster before the first change. */
  get start(): ClusterState {
    return this.#start;
  }

  /** The objects of one resource as the history begins. All come before the first change. */
  addInitial(objects: Iterable<readonly [ObjectId, ApiObject]>): void {
    const first = [...objects];
    this.generation += 1;
    this.#start = this.#start.with(first);
    for (const [id, object] of first) this.#latest.set(id, object);
    this.#restart();
  }

  /** Changes of one object come in order, those of several in any. A revision that is known already is ignored. */
  add(change: NewChange): void {
    const before = this.#latest.get(change.id);
    const { id, revision, after } = change;
    if (before === undefined && after === undefined) return;
    if (before !== undefined && Number(before.metadata.resourceVersion) >= revision) return;
    if (after === undefined) this.#latest.delete(id);
    else this.#latest.set(id, after);

    const place = this.#placeOf(revision);
    // Watches of several resources do not wait for one another: a few steps back, and the change has its place.
    if (place < this.#currentCount) this.stateAfter(place);
    const writer = this.#writers.get(revision);
    const earliest = this.#changes[place - 1]?.at ?? 0;
    if (writer === undefined && change.at === undefined) this.#roughlyTimed.add(revision);
    const verb = after === undefined ? 'delete' : before === undefined ? 'create' : 'update';
    this.#changes.splice(place, 0, {
      revision,
      at: Math.max(earliest, writer?.at ?? change.at ?? managedFieldsTime(after)),
      id,
      verb,
      ...(before !== undefined && { before }),
      ...(after !== undefined && { after }),
      author: authorOf(id, before, after, writer),
    });
    if (this.#changes.length > changesMax) this.#forget(changesMax / 10);
    this.version += 1;
  }

  /** Who made a change, from a server that tells it. May come before or after the change itself. */
  addWriter(writer: Writer): void {
    this.#writers.set(writer.revision, writer);
    // Most are of writes that the page does not follow, such as heartbeats.
    const [oldest] = this.#writers.size > writersMax ? this.#writers.keys() : [];
    if (oldest !== undefined) this.#writers.delete(oldest);
    const place = this.#placeOf(writer.revision) - 1;
    const change = this.#changes[place];
    if (change?.revision !== writer.revision) return;
    const { id, before, after } = change;
    const [earliest, latest] = [this.#changes[place - 1]?.at ?? 0, this.#changes[place + 1]?.at ?? Infinity];
    const at = Math.max(earliest, Math.min(latest, writer.at));
    this.#roughlyTimed.delete(writer.revision);
    this.#changes[place] = { ...change, at, author: authorOf(id, before, after, writer) };
    this.version += 1;
  }

  /** Gives the changes of the past their places in time. To be called when the past was read. */
  estimateTimes(): void {
    this.#changes = estimateTimes(this.#changes, ({ revision }) => this.#roughlyTimed.has(revision));
    this.version += 1;
  }

  /** What a server told of a change. */
  writerOf(revision: number): Writer | undefined {
    return this.#writers.get(revision);
  }

  /** How many changes had happened at this time. */
  countAt(time: number): number {
    return this.#firstWhere((change) => change.at > time);
  }

  /** Whether the time of a change is known better than to a second. */
  isExact({ revision }: Change): boolean {
    return !this.#roughlyTimed.has(revision);
  }

  /** How many changes have this revision or an earlier one. */
  countOfRevision(revision: number): number {
    return this.#placeOf(revision);
  }

  stateAfter(count: number): ClusterState {
    if (count === this.#currentCount) return this.#current;
    const forth = this.#changes.slice(this.#currentCount, count).map(({ id, after }) => [id, after] as const);
    const back = this.#changes.slice(count, this.#currentCount).map(({ id, before }) => [id, before] as const);
    this.#current = this.#current.with([...forth, ...back.reverse()]);
    this.#currentCount = count;
    return this.#current;
  }

  #restart(): void {
    this.#current = this.#start;
    this.#currentCount = 0;
    this.version += 1;
  }

  #forget(count: number): void {
    this.#start = this.stateAfter(count);
    for (const { revision } of this.#changes.splice(0, count)) {
      this.#writers.delete(revision);
      this.#roughlyTimed.delete(revision);
    }
    this.#restart();
  }

  #placeOf(revision: number): number {
    return this.#firstWhere((change) => change.revision > revision);
  }

  /** `later` is false for all changes up to a place, and true from there on. */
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
