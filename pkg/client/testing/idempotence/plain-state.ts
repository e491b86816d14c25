import { canonicalJson } from '../../../api/hash.ts';
import type { JsonObject } from '../../../base/json.ts';
import { jsonText } from '../../../base/json-text.ts';
import type { FakeCollection, StoredObject } from '../fake-store.ts';

const ignoredKinds = new Set(['Event']);
const time = /\b20\d\d-\d\d-\d\d(T\d\d:\d\d:\d\d(\.\d+)?Z)?\b/g;
/** Written for monitoring only, and missing after a failure. */
const dropped = new Set(['endpoints.kubernetes.io/last-change-trigger-time', 'lastScaleTime']);
/** Signatures are different each time. */
const regenerated = new Set(['resourceVersion', 'token', 'certificate']);

/** Like `lastScaleTime`, this one is written only right after a rescale. It is false, which is the same as absent. */
function isLastingCondition(condition: JsonObject): boolean {
  return condition['reason'] !== 'NotScaledToZero';
}

export interface PlainState {
  readonly objects: readonly unknown[];
  /** By kind. */
  readonly made: Readonly<Record<string, number>>;
  readonly deleted: Readonly<Record<string, number>>;
}

/**
 * Returns all objects without the fields that vary between runs: UIDs, versions, times and generated name suffixes. It
 * includes the number of creations and deletions, to detect duplicate work.
 *
 *   { objects: [{ kind: 'Pod', metadata: { name: 'web-*' } }, ...], made: { Pod: 2 }, deleted: {} }
 */
export function plainState(collections: readonly FakeCollection[]): PlainState {
  const kept = collections.filter(({ row }) => !ignoredKinds.has(row.kind));
  const aliases = aliasesOf(
    kept.flatMap(({ objects, events }) => [...events.map(({ object }) => object), ...objects.values()]),
  );
  return {
    objects: kept
      .flatMap(({ objects }) => [...objects.values()])
      .map((object) => plainObject(object, aliases))
      .sort((a, b) => (canonicalJson(a as JsonObject) < canonicalJson(b as JsonObject) ? -1 : 1)),
    made: countEvents(kept, 'ADDED'),
    deleted: countEvents(kept, 'DELETED'),
  };
}

function countEvents(collections: readonly FakeCollection[], type: 'ADDED' | 'DELETED'): Record<string, number> {
  const counts = collections.map(
    ({ row, events }) => [row.kind, events.filter((event) => event.type === type).length] as const,
  );
  return Object.fromEntries(counts.filter(([, count]) => count > 0));
}

/** Maps UIDs, generated names and pod IPs to stable placeholders. */
function aliasesOf(objects: readonly StoredObject[]): ReadonlyMap<string, string> {
  const aliases = new Map<string, string>();
  for (const { kind, metadata, status } of objects) {
    const { name = '', generateName = '', uid = '' } = metadata;
    const isGenerated = generateName !== '' && name.startsWith(generateName) && !/-\d+$/.test(name);
    const alias = isGenerated ? `${generateName}*` : name;
    if (isGenerated) aliases.set(name, alias);
    aliases.set(uid, `uid of ${kind} ${alias}`);
    const { podIP } = (status ?? {}) as { readonly podIP?: string };
    if (podIP !== undefined) aliases.set(podIP, `address of ${alias}`);
  }
  return aliases;
}

function plainObject(object: StoredObject, aliases: ReadonlyMap<string, string>): unknown {
  const { resourceVersion: _, managedFields: __, generation, ...metadata } = object.metadata;
  let text = jsonText({ ...object, metadata }).replace(time, 'T');
  for (const [id, alias] of aliases) text = text.replaceAll(id, alias);
  return JSON.parse(text, (key, value: unknown) => {
    if (dropped.has(key)) return undefined;
    if (key === 'conditions' && Array.isArray(value)) return (value as JsonObject[]).filter(isLastingCondition);
    if (regenerated.has(key)) return 'any';
    if (key === 'observedGeneration' && value === generation) return 'current';
    return key === 'annotations' && Object.keys(value as object).length === 0 ? undefined : value;
  });
}
