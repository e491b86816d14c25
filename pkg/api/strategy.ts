/** Rules that most kinds share for what a client may set on create, on update and through /status. */
import { isJsonObject, type JsonObject, type JsonValue } from '../base/json.ts';
import type { KindBehavior } from './behavior.ts';
import { metadataOf } from './meta/accessors.ts';
import { sameTyped } from '../base/same-json.ts';
import { sameMeaning } from './same-meaning.ts';

type Strategy = Pick<KindBehavior, 'prepareForCreate' | 'prepareForUpdate' | 'prepareForStatusUpdate'>;

export interface StrategyOptions {
  /** Sets metadata.generation to 1 on create, and adds one with every change outside metadata and status. */
  readonly generation?: boolean;
  /** The part of the metadata whose changes add to the generation as well. */
  readonly alsoCounts?: 'annotations' | 'labels';
  /** The kind has a status that only /status writes. */
  readonly status?: boolean;
  /** A write to /status cannot change the labels, as for most workloads. */
  readonly keepLabels?: boolean;
  /** A write to /status changes nothing but the status. */
  readonly keepMetadata?: boolean;
  /** The status of a new object. When absent, the object has none, or what the schema writes for an empty one. */
  readonly initialStatus?: JsonObject;
}

export function withMetadata(object: JsonObject, changes: JsonObject): JsonObject {
  return { ...object, metadata: { ...metadataOf(object), ...changes } };
}

/** Returns the object with these fields set or, where the value is undefined, removed. */
export function withMembers(object: JsonObject, members: Readonly<Record<string, JsonValue | undefined>>): JsonObject {
  const next = { ...object, ...members };
  for (const key in next)
    if (next[key] === undefined)
      return Object.fromEntries(Object.entries(next).filter(([, value]) => value !== undefined));
  return next;
}

/** Returns the object with these fields of its spec set or, where the value is undefined, removed. */
export function withSpec(object: JsonObject, changes: Readonly<Record<string, unknown>>): JsonObject {
  const spec = isJsonObject(object['spec']) ? object['spec'] : {};
  return { ...object, spec: withMembers(spec, changes as Readonly<Record<string, JsonValue | undefined>>) };
}

/** Sets the fields that are absent or null. */
export function setAbsent(object: JsonObject | undefined, members: Readonly<Record<string, JsonValue>>): JsonObject {
  let next: Record<string, JsonValue | undefined> | undefined;
  for (const key in members) {
    if (object !== undefined && Object.hasOwn(object, key) && (object[key] ?? null) !== null) continue;
    next ??= { ...object };
    next[key] = members[key];
  }
  return next ?? object ?? {};
}

/** Applies a change to a field that is an object. An absent field stays absent. */
export function mapMember(object: JsonObject, key: string, change: (member: JsonObject) => JsonObject): JsonObject {
  const member = Object.hasOwn(object, key) ? object[key] : undefined;
  if (typeof member !== 'object' || member === null || Array.isArray(member)) return object;
  const next = change(member as JsonObject);
  return next === member ? object : { ...object, [key]: next };
}

/** Applies a change to every object in a field that is a list. */
export function mapItems(object: JsonObject, key: string, change: (item: JsonObject) => JsonObject): JsonObject {
  const list = Object.hasOwn(object, key) ? object[key] : undefined;
  if (!Array.isArray(list)) return object;
  return {
    ...object,
    [key]: (list as readonly JsonValue[]).map((item) =>
      typeof item === 'object' && item !== null && !Array.isArray(item) ? change(item as JsonObject) : item,
    ),
  };
}

export function generationOf(object: JsonObject): number {
  const generation = metadataOf(object)['generation'];
  return typeof generation === 'number' ? generation : 0;
}

/** Reports whether anything but metadata and status differs. */
export function specChanged(object: JsonObject, old: JsonObject): boolean {
  const bare = (value: JsonObject): JsonObject =>
    withMembers(value, { metadata: undefined, status: undefined, kind: undefined, apiVersion: undefined });
  return !sameMeaning(bare(object), bare(old));
}

/** Returns the metadata after a write to a subresource that cannot change it. Validation still sees the other fields. */
export function keptMetadata(object: JsonObject, old: JsonObject): JsonObject {
  const { generateName, deletionGracePeriodSeconds, uid = metadataOf(old)['uid'] } = metadataOf(object);
  return withMembers(metadataOf(old), { generateName, deletionGracePeriodSeconds, uid });
}

export function strategy(options: StrategyOptions): Strategy {
  const {
    generation = false,
    alsoCounts,
    status = false,
    keepLabels = false,
    keepMetadata = false,
    initialStatus,
  } = options;
  return {
    prepareForCreate: (object) => {
      let result = status ? withMembers(object, { status: initialStatus }) : object;
      if (generation) result = withMetadata(result, { generation: 1 });
      return result;
    },
    prepareForUpdate: (object, old) => {
      const result = status ? withMembers(object, { status: old['status'] }) : object;
      if (!generation) return result;
      const current = generationOf(old);
      const isChanged =
        specChanged(result, old) ||
        (alsoCounts !== undefined &&
          !sameTyped(metadataOf(result)[alsoCounts] ?? {}, metadataOf(old)[alsoCounts] ?? {}));
      return withMetadata(result, { generation: isChanged ? current + 1 : current });
    },
    ...(status
      ? {
          prepareForStatusUpdate: (object: JsonObject, old: JsonObject) => {
            if (keepMetadata)
              return withMembers(old, { metadata: keptMetadata(object, old), status: object['status'] });
            const metadata = metadataOf(object);
            const oldMetadata = metadataOf(old);
            const kept = withMembers(
              metadata,
              keepLabels
                ? { labels: oldMetadata['labels'], generation: oldMetadata['generation'] }
                : { generation: oldMetadata['generation'] },
            );
            return withMembers({ ...old, metadata: kept }, { status: object['status'] });
          },
        }
      : {}),
  };
}
