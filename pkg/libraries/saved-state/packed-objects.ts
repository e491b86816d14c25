import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { isDeepStrictEqual } from 'node:util';
import { getHeapStatistics } from 'node:v8';
import { createGzip, gunzipSync, gzipSync } from 'node:zlib';
import { readJson } from '../../api/decode/json-text.ts';
import type { Features } from '../../api/features/features.ts';
import { jsonText } from '../../base/json-text.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';
import type { SavedState } from './saved-state.ts';
import { stateOfObjects } from './state-of-objects.ts';

/** API servers rebuild these records, which list allocated ports and running servers. */
export const isInternal = (prefix: string): boolean =>
  /^\/registry\/(ranges|masterleases|peerserverleases)\b/.test(prefix);

/**
 * `objects.json.gz` is a List in the format of `kubectl get -o json`, which every release can read. It has one object
 * per line and consists of several gzip members, so unchanged objects are not serialized or compressed again.
 */
const head = '{"apiVersion":"v1","kind":"List","items":[\n';
const [comma, tail] = [',', ']}'];
/** The average number of objects in one gzip member. */
const runLength = 16;

/** Consecutive objects of one resource. */
interface Run {
  readonly type: JsonObject;
  readonly objects: JsonObject[];
  readonly isLease: boolean;
}

/** Depends on the key alone, so that a new or deleted object changes only its own run. */
function startsRun(key: string): boolean {
  let hash = 0;
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193);
  return (hash >>> 8) % runLength === 0;
}

/** Returns the runs by their first keys. */
function runsOf(snapshot: MemorySnapshot): ReadonlyMap<string, Run> {
  const runs = new Map<string, Run>();
  for (const { resource, items } of snapshot.values()) {
    if (isInternal(resource.prefix)) continue;
    const type = { apiVersion: resource.storageVersion, kind: resource.kind };
    let run: Run | undefined;
    for (const [key, { object }] of items) {
      if (run === undefined || startsRun(key)) {
        run = { type, objects: [], isLease: resource.name === 'leases.coordination.k8s.io' };
        runs.set(`${resource.prefix} ${key}`, run);
      }
      run.objects.push(object);
    }
  }
  return runs;
}

/** Stored objects are never modified, and a snapshot copies only their top level and their metadata. */
function isSameObject(one: JsonValue | undefined, other: JsonValue | undefined, levels = 2): boolean {
  if (one === other) return true;
  if (levels === 0 || !isJsonObject(one) || !isJsonObject(other)) return false;
  const keys = Object.keys(one);
  return (
    keys.length === Object.keys(other).length && keys.every((key) => isSameObject(one[key], other[key], levels - 1))
  );
}

/** Returns a Lease without the fields that each renewal changes. */
function withoutRenewal({ metadata, spec }: JsonObject): JsonObject {
  return {
    metadata: { ...(metadata as JsonObject), resourceVersion: null, managedFields: null },
    spec: { ...(spec as JsonObject), renewTime: null },
  };
}

/** Renewals come every few seconds, and their holders repeat them after a restart. */
function isOnlyRenewed(run: Run, before: Run | undefined): boolean {
  return run.isLease && isDeepStrictEqual(run.objects.map(withoutRenewal), before?.objects.map(withoutRenewal));
}

function isSameRun(one: Run, other: Run | undefined): boolean {
  if (other?.objects.length !== one.objects.length || !isSameObject(one.type, other.type)) return false;
  return one.objects.every((object, index) => isSameObject(object, other.objects[index]));
}

function* linesOf({ type, objects }: Run): Generator<string> {
  for (const [index, object] of objects.entries())
    yield `${index === 0 ? '' : comma}${jsonText({ ...type, ...object })}\n`;
}

/** Adds the start, the separators and the end of the List to compressed runs. */
function listOf(runs: readonly Buffer[]): readonly Buffer[] {
  const separator = gzipSync(comma);
  return [gzipSync(head), ...runs.flatMap((run, index) => (index === 0 ? [run] : [separator, run])), gzipSync(tail)];
}

/** Packs a snapshot synchronously. A process that serves requests uses `ObjectPacker` instead. */
export const packObjects = (snapshot: MemorySnapshot): Buffer =>
  Buffer.concat(listOf([...runsOf(snapshot).values()].map((run) => gzipSync([...linesOf(run)].join('')))));

/** Serializes one object at a time, and compresses off the main thread. */
async function compress(run: Run): Promise<Buffer> {
  // Copy the result, because zlib returns slices of larger buffers.
  return Buffer.from(await pipeline(linesOf(run), createGzip({ level: 1 }), buffer));
}

/** Packs successive snapshots of one cluster. The work depends on what has changed, not on the cluster's size. */
export class ObjectPacker {
  #packed = new Map<string, Run & { readonly bytes: Buffer }>();

  /** Whether anything but the renewal of a Lease differs from the last packed snapshot. */
  hasChanged(snapshot: MemorySnapshot): boolean {
    const runs = runsOf(snapshot);
    if (runs.size !== this.#packed.size) return true;
    return [...runs].some(([key, run]) => {
      const before = this.#packed.get(key);
      return !isSameRun(run, before) && !isOnlyRenewed(run, before);
    });
  }

  /** Returns the parts of `objects.json.gz`. */
  async pack(snapshot: MemorySnapshot): Promise<readonly Buffer[]> {
    const packed = new Map<string, Run & { readonly bytes: Buffer }>();
    for (const [key, run] of runsOf(snapshot)) {
      const known = this.#packed.get(key);
      packed.set(key, known !== undefined && isSameRun(run, known) ? known : { ...run, bytes: await compress(run) });
    }
    this.#packed = packed;
    return listOf([...packed.values()].map(({ bytes }) => bytes));
  }
}

function itemsOf(list: Buffer): readonly JsonObject[] {
  if (list.toString('utf8', 0, head.length) !== head) {
    const whole = readJson(list.toString('utf8')) as JsonValue;
    return jsonObjects(isJsonObject(whole) ? whole['items'] : []);
  }
  // Parse line by line, because the whole list can exceed the maximum string length.
  const items: JsonValue[] = [];
  let at = head.length;
  for (let end = list.indexOf('\n', at); end >= 0; at = end + 1, end = list.indexOf('\n', at))
    items.push(readJson(list.toString('utf8', items.length === 0 ? at : at + comma.length, end)) as JsonValue);
  if (list.toString('utf8', at, at + 3) !== tail) throw new Error('the object list is truncated');
  return jsonObjects(items);
}

/** With `keepsWebhooks`, webhooks and APIServices are kept, because their pods are restored too. */
export function unpackObjects(packed: Buffer, nowMs: number, keepsWebhooks = true, features?: Features): SavedState {
  // Larger output would not fit in memory.
  const maxOutputLength = Math.min(getHeapStatistics().heap_size_limit, 2 ** 32);
  return stateOfObjects(itemsOf(gunzipSync(packed, { maxOutputLength })), nowMs, keepsWebhooks, features);
}
