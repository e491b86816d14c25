import { isJsonObject, type JsonObject, type JsonValue, objectOrEmpty } from '../../../base/json.ts';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';
import type { CelSchema } from '../../../cel/schema/cel-schema.ts';
import { celTypeOfSchema } from '../../../cel/schema/schema-type.ts';
import type { CelType } from '../../../cel/types.ts';

export interface PublishedKind {
  /** The plural name. */
  readonly resource: string;
  readonly kind: string;
  /** Undefined if the schema refers to itself: expressions on such kinds are not checked. */
  readonly type: CelType | undefined;
}

/** Returns the kinds of a group version as its OpenAPI v3 document describes them: /openapi/v3/apis/GROUP/VERSION. */
export function publishedKinds(document: JsonObject, version: KubernetesVersion): readonly PublishedKind[] {
  const schemas = objectOrEmpty(objectOrEmpty(document['components'])['schemas']);
  const found: PublishedKind[] = [];
  for (const [path, item] of Object.entries(objectOrEmpty(document['paths']))) {
    // The path that lists the objects of all namespaces: /apis/GROUP/VERSION/RESOURCE.
    const resource = /^\/apis\/[^/]+\/[^/]+\/([^/]+)$/.exec(path)?.[1];
    const kind = isJsonObject(item) ? objectOrEmpty(objectOrEmpty(item['get'])[groupVersionKind])['kind'] : undefined;
    if (resource === undefined || typeof kind !== 'string') continue;
    const schema = Object.values(schemas).find(
      (one) =>
        isJsonObject(one) &&
        Array.isArray(one[groupVersionKind]) &&
        one[groupVersionKind].some((name) => isJsonObject(name) && name['kind'] === kind),
    );
    if (schema === undefined) continue;
    const whole = resolve(schema, schemas, []) as CelSchema | undefined;
    found.push({ resource, kind, type: whole === undefined ? undefined : celTypeOfSchema(whole, version, true, kind) });
  }
  return found;
}

const groupVersionKind = 'x-kubernetes-group-version-kind';

/** Inlines referenced schemas. Returns undefined if a schema is recursive. */
function resolve(value: JsonValue, schemas: JsonObject, within: readonly string[]): JsonValue | undefined {
  if (Array.isArray(value)) {
    const items = (value as readonly JsonValue[]).map((item) => resolve(item, schemas, within));
    return items.includes(undefined) ? undefined : (items as readonly JsonValue[]);
  }
  if (!isJsonObject(value)) return value;
  const { $ref, allOf, ...own } = value;
  if (typeof $ref === 'string') {
    const name = $ref.slice($ref.lastIndexOf('/') + 1);
    return within.includes(name) ? undefined : resolve(schemas[name] ?? {}, schemas, [...within, name]);
  }
  const entries = Object.entries(own).map(([key, inner]) => [key, resolve(inner ?? null, schemas, within)] as const);
  if (entries.some(([, inner]) => inner === undefined)) return undefined;
  const resolved = Object.fromEntries(entries) as JsonObject;
  // A reference with a default or description is wrapped in a single-element allOf.
  if (!Array.isArray(allOf) || own['type'] !== undefined) return resolved;
  const base = resolve((allOf as readonly JsonValue[])[0] ?? {}, schemas, within);
  return isJsonObject(base) ? { ...base, ...resolved } : undefined;
}
