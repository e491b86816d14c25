import type { TableRow } from '../../api/behavior.ts';
import { defaultColumns, defaultRow } from '../../api/columns.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { badRequest } from '../contracts/api-error.ts';
import type { ServedResource } from '../resources/served-resource.ts';

export type IncludeObject = 'None' | 'Metadata' | 'Object';

export interface TableOptions {
  readonly version: 'v1' | 'v1beta1';
  readonly includeObject: IncludeObject;
  readonly nowMs: number;
}

export function readIncludeObject(query: URLSearchParams): IncludeObject {
  const requested = query.get('includeObject') ?? '';
  if (!['', 'None', 'Metadata', 'Object'].includes(requested))
    throw badRequest(
      `Unable to convert to Table as requested: includeObject: Invalid value: ${JSON.stringify(requested)}: must be 'Metadata', 'Object', 'None', or empty`,
    );
  return requested === 'None' || requested === 'Object' ? requested : 'Metadata';
}

/** An annotation that upstream shows on a whole DaemonSet, but not in its metadata alone. */
const templateGeneration = 'deprecated.daemonset.template.generation';

export function partialMetadata(object: JsonObject, version: 'v1' | 'v1beta1'): JsonObject {
  const isDaemonSet = object['kind'] === 'DaemonSet' && object['apiVersion'] === 'apps/v1';
  return {
    kind: 'PartialObjectMetadata',
    apiVersion: `meta.k8s.io/${version}`,
    metadata: isDaemonSet ? withoutTemplateGeneration(metadataOf(object)) : metadataOf(object),
  };
}

function withoutTemplateGeneration({ annotations, ...metadata }: JsonObject): JsonObject {
  const shown = Object.entries((annotations ?? {}) as JsonObject).filter(([key]) => key !== templateGeneration);
  return shown.length === 0 ? metadata : { ...metadata, annotations: Object.fromEntries(shown) };
}

/**
 * Returns the rows of the Table that `kubectl get` prints: one per object (in the stored version), with the columns of
 * the kind.
 */
export function tableRows(
  served: ServedResource,
  objects: readonly JsonObject[],
  { includeObject, version, nowMs }: TableOptions,
  toServed: (object: JsonObject) => JsonObject,
): readonly JsonObject[] {
  const row =
    served.behavior.columns === undefined || served.behavior.row === undefined ? defaultRow : served.behavior.row;
  return objects.map((object) => {
    const { cells, conditions = [] }: TableRow = row(object, nowMs);
    const shown: JsonValue =
      includeObject === 'None'
        ? null
        : includeObject === 'Object'
          ? toServed(object)
          : partialMetadata(object, version);
    return conditions.length === 0 ? { cells, object: shown } : { cells, conditions, object: shown };
  });
}

export function columnDefinitions(served: ServedResource): readonly JsonObject[] {
  const columns =
    served.behavior.columns === undefined || served.behavior.row === undefined
      ? defaultColumns
      : served.behavior.columns;
  return columns.map(({ name, type, format, description, priority }) => ({
    name,
    type,
    format,
    description,
    priority,
  }));
}

export function table(
  version: 'v1' | 'v1beta1',
  metadata: JsonObject,
  columns: readonly JsonObject[] | null,
  rows: readonly JsonObject[],
): JsonObject {
  return { kind: 'Table', apiVersion: `meta.k8s.io/${version}`, metadata, columnDefinitions: columns, rows };
}
