import type { Event } from '../../../pkg/generated/grpc/etcd.ts';
import { differs } from './client-checks.ts';
import type { Model, ModelEvent } from './model.ts';
import type { World } from './world.ts';

export interface WatchedRange {
  readonly from: string;
  readonly to: string;
  readonly withPrevious: boolean;
  readonly noPut: boolean;
  readonly noDelete: boolean;
}

/**
 * Checks one watcher across all its connections: it must get the complete history of its range, in order, each event
 * once, without gaps.
 */
export class WatchChecks {
  readonly #world: World;
  readonly #model: Model;
  readonly #range: WatchedRange;
  readonly #name: string;
  /** The next expected revision; undefined before the first response. */
  next: number | undefined;
  events = 0;
  constructor(world: World, model: Model, range: WatchedRange, name: string) {
    this.#world = world;
    this.#model = model;
    this.#range = range;
    this.#name = name;
  }

  delivered(events: readonly Event[]): void {
    for (let at = 0; at < events.length;) {
      const revision = modRevisionOf(events[at]);
      let end = at;
      while (end < events.length && modRevisionOf(events[end]) === revision) end++;
      this.#revision(revision, events.slice(at, end));
      at = end;
    }
  }
  /** Handles a progress notification: all events up to `revision` must have been delivered. */
  progress(revision: number): void {
    this.#nothingMissing(revision + 1, 'watch-bookmark', `a progress notification has revision ${revision}`);
    if (this.next !== undefined) this.next = Math.max(this.next, revision + 1);
  }
  /** Handles the end of a watch whose next revision is compacted. */
  compacted(revision: number): void {
    if (revision > this.#model.compactRevision || (this.next ?? 0) >= revision) {
      this.#fail(
        'watch-compacted',
        `it wanted ${this.next} and was cut off by a compaction at ${revision}; the log has compacted to ${this.#model.compactRevision}`,
      );
    }
    this.next = revision;
  }
  /** True when all events have been delivered, or when the watch never started. */
  get isCurrent(): boolean {
    for (let revision = this.next ?? Infinity; revision <= this.#model.revision; revision++)
      if (this.#matching(revision).length > 0) return false;
    return true;
  }
  finish(): void {
    this.#nothingMissing(this.#model.revision + 1, 'watch-reliable', 'the run has ended');
  }

  #revision(revision: number, events: readonly Event[]): void {
    const next = this.next ?? revision;
    if (revision > this.#model.revision)
      this.#fail('watch-exact', `it received revision ${revision}, which no log entry created`);
    if (revision < next) {
      const wanted = this.#matching(revision).length;
      this.#fail(
        events.length < wanted ? 'watch-atomic' : 'watch-unique',
        `it received ${events.length} events of revision ${revision} after receiving everything before ${next}`,
      );
      return;
    }
    this.#nothingMissing(revision, 'watch-gap', `it received revision ${revision} next`);
    const wanted = this.#matching(revision);
    if (events.length < wanted.length)
      this.#fail('watch-atomic', `it received ${events.length} of ${wanted.length} events of revision ${revision}`);
    else if (events.length > wanted.length)
      this.#fail(
        'watch-unique',
        `it received ${events.length} events of revision ${revision}, which has ${wanted.length} for it`,
      );
    else events.forEach((event, i) => this.#event(event, wanted[i] as ModelEvent));
    this.events += events.length;
    this.next = revision + 1;
  }
  #event(event: Event, { version, previous }: ModelEvent): void {
    const deletion = version.version === 0;
    if (((event.type ?? 'PUT') === 'DELETE') !== deletion)
      this.#fail('watch-exact', `the event of ${version.key} at revision ${version.mod} has the wrong type`);
    const wrong = differs(event.kv, version);
    if (wrong !== undefined) this.#fail('watch-exact', wrong);
    // The previous version may be compacted by now.
    if (event.prev_kv === undefined && (!this.#range.withPrevious || version.mod - 1 < this.#model.compactRevision))
      return;
    const wrongBefore = this.#range.withPrevious ? differs(event.prev_kv, previous) : 'it was not requested';
    if (wrongBefore !== undefined)
      this.#fail(
        'prev-kv',
        `the event of ${version.key} at revision ${version.mod} has a wrong previous value: ${wrongBefore}`,
      );
  }
  #nothingMissing(before: number, rule: string, why: string): void {
    if (this.next === undefined) return;
    for (let revision = this.next; revision < before; revision++) {
      const missing = this.#matching(revision)[0];
      if (missing !== undefined)
        this.#fail(rule, `${why}, but it has not received ${missing.version.key} at revision ${revision}`);
    }
  }
  #matching(revision: number): ModelEvent[] {
    const { from, to, noPut, noDelete } = this.#range;
    return (this.#model.revisions[revision] ?? []).filter(
      ({ version }) => version.key >= from && version.key < to && !(version.version === 0 ? noDelete : noPut),
    );
  }
  #fail(rule: string, message: string): void {
    this.#world.fail(rule, `watcher ${this.#name} of [${this.#range.from}, ${this.#range.to}): ${message}`);
  }
}

function modRevisionOf(event: Event | undefined): number {
  return Number(event?.kv?.mod_revision ?? 0);
}
