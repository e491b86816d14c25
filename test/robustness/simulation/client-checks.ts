import type { KeyValue, RangeResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { textOf, type Model, type ModelVersion } from './model.ts';
import type { World } from './world.ts';

/** Checks every response against the model at its revision, and against what any client had seen before the call. */
export class ClientChecks {
  readonly #world: World;
  readonly #model: Model;
  /** The newest revision that any client has seen. */
  floor = 1;
  /** The newest acknowledged compaction. */
  compactedFloor = -1;
  constructor(world: World, model: Model) {
    this.#world = world;
    this.#model = model;
  }

  /**
   * Checks the revision of a response. `floor` is the newest revision that any client had seen at the time of the call.
   */
  answered(kind: string, revision: number, floor: number): void {
    if (revision < floor)
      this.#world.fail(
        'fresh',
        `a ${kind} returned revision ${revision}, but revision ${floor} was observed before the call`,
      );
    if (revision > this.#model.revision)
      this.#world.fail(
        'acknowledged-is-committed',
        `a ${kind} returned revision ${revision}, which no log entry created`,
      );
    this.floor = Math.max(this.floor, revision);
  }
  wrote(revision: number, key: string, value: string): void {
    const made = (this.#model.revisions[revision] ?? []).some(
      ({ version }) => version.key === key && version.value === value,
    );
    if (!made)
      this.#world.fail(
        'acknowledged-is-committed',
        `${key}=${value} was acknowledged at revision ${revision}, which does not contain it`,
      );
  }
  sawPrevious(revision: number, key: string, shown: KeyValue | undefined): void {
    const event = (this.#model.revisions[revision] ?? []).find(({ version }) => version.key === key);
    const wrong = differs(shown, event?.previous);
    if (wrong !== undefined)
      this.#world.fail('prev-kv', `a put of ${key} at revision ${revision} returned a wrong previous value: ${wrong}`);
  }
  deleted(revision: number, shown: readonly KeyValue[]): void {
    const events = shown.length === 0 ? [] : (this.#model.revisions[revision] ?? []);
    if (events.length !== shown.length)
      this.#world.fail(
        'acknowledged-is-committed',
        `a delete returned ${shown.length} keys at revision ${revision}, which deletes ${events.length}`,
      );
    shown.forEach((kv, i) => {
      const wrong = differs(kv, events[i]?.previous);
      if (wrong !== undefined)
        this.#world.fail('prev-kv', `a delete at revision ${revision} returned a wrong previous value: ${wrong}`);
    });
  }
  read(response: RangeResponse, from: string, to: string, revision: number): void {
    const wanted = this.#model.rangeAt(from, to, revision);
    const shown = response.kvs ?? [];
    if (shown.length !== wanted.length)
      this.#world.fail(
        'exact',
        `a range [${from}, ${to}) at revision ${revision} returned ${shown.length} keys instead of ${wanted.length}`,
      );
    shown.forEach((kv, i) => {
      const wrong = differs(kv, wanted[i]);
      if (wrong !== undefined)
        this.#world.fail('exact', `a range [${from}, ${to}) at revision ${revision} returned a wrong key: ${wrong}`);
    });
  }
  readPast(response: RangeResponse, from: string, to: string, revision: number, compacted: number): void {
    if (revision < compacted)
      this.#world.fail(
        'compacted-read',
        `a read at revision ${revision} was served, but revision ${compacted} had been compacted before`,
      );
    this.read(response, from, to, revision);
  }
  compacted(revision: number): void {
    if (this.#model.compactRevision < revision)
      this.#world.fail(
        'acknowledged-is-committed',
        `compaction to ${revision} was acknowledged, but the log has compacted only to ${this.#model.compactRevision}`,
      );
    this.compactedFloor = Math.max(this.compactedFloor, revision);
  }
}

/** Returns the difference between a key in a response and the model; undefined when they are equal. */
export function differs(shown: KeyValue | undefined, wanted: ModelVersion | undefined): string | undefined {
  if (shown === undefined && wanted === undefined) return undefined;
  if (shown === undefined || wanted === undefined)
    return `${shown === undefined ? 'nothing' : textOf(shown.key)} instead of ${wanted?.key ?? 'nothing'}`;
  const line = (parts: readonly unknown[]): string => parts.join('/');
  const actual = line([
    textOf(shown.key),
    textOf(shown.value),
    Number(shown.create_revision ?? 0),
    Number(shown.mod_revision ?? 0),
    Number(shown.version ?? 0),
    BigInt(shown.lease ?? 0),
  ]);
  const expected = line([wanted.key, wanted.value, wanted.create, wanted.mod, wanted.version, wanted.lease]);
  return actual === expected ? undefined : `${actual} instead of ${expected}`;
}
