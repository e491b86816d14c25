/**
 * Upstream stores the parts that all versions share once, at the top of the spec, and its messages name them there:
 * spec.validation for spec.versions[0].schema of v1.
 */
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../base/json.ts';
import { at } from '../../behavior.ts';
import { displaySchema } from './display-schema.ts';
import { sameTyped } from '../../../base/same-json.ts';

const parts = ['schema', 'subresources', 'additionalPrinterColumns', 'selectableFields'] as const;

function isShared(versions: readonly JsonObject[], part: string): boolean {
  return versions.every((version) => sameTyped(version[part], versions[0]?.[part]));
}

export function sharedParts(versions: readonly JsonObject[]): JsonObject {
  return pick(
    versions[0] ?? {},
    parts.filter((part) => isShared(versions, part)),
  );
}

/** Returns the parts of each version that are not shared. */
export function ownParts(versions: readonly JsonObject[]): readonly JsonObject[] {
  const own = parts.filter((part) => !isShared(versions, part));
  return versions.map((version) => pick(version, own));
}

function pick(version: JsonObject, keys: readonly string[]): JsonObject {
  return Object.fromEntries(keys.map((key) => [key, version[key]]));
}

/** Formats versions for messages: every field under its Go name, without the shared parts. */
export function displayVersions(versions: readonly JsonObject[]): readonly JsonObject[] {
  const own = ownParts(versions);
  return versions.map((version, index) => ({
    Name: version['name'] ?? '',
    Served: version['served'] === true,
    Storage: version['storage'] === true,
    Deprecated: version['deprecated'] === true,
    DeprecationWarning: version['deprecationWarning'] ?? null,
    ...displayParts(own[index] ?? {}),
  }));
}

function displayParts({ schema, subresources, additionalPrinterColumns, selectableFields }: JsonObject): JsonObject {
  const root = at(schema, 'openAPIV3Schema');
  return {
    Schema: isJsonObject(schema) ? { OpenAPIV3Schema: isJsonObject(root) ? displaySchema(root) : null } : null,
    Subresources: isJsonObject(subresources)
      ? { Status: subresources['status'] ?? null, Scale: displayScale(subresources['scale']) }
      : null,
    AdditionalPrinterColumns: Array.isArray(additionalPrinterColumns)
      ? jsonObjects(additionalPrinterColumns).map(displayColumn)
      : null,
    SelectableFields: Array.isArray(selectableFields)
      ? jsonObjects(selectableFields).map(({ jsonPath }) => ({ JSONPath: jsonPath ?? '' }))
      : null,
  };
}

function displayScale(scale: JsonValue | undefined): JsonValue {
  if (!isJsonObject(scale)) return null;
  return {
    SpecReplicasPath: scale['specReplicasPath'] ?? '',
    StatusReplicasPath: scale['statusReplicasPath'] ?? '',
    LabelSelectorPath: scale['labelSelectorPath'] ?? null,
  };
}

function displayColumn(column: JsonObject): JsonObject {
  return {
    Name: column['name'] ?? '',
    Type: column['type'] ?? '',
    Format: column['format'] ?? '',
    Description: column['description'] ?? '',
    Priority: column['priority'] ?? 0,
    JSONPath: column['jsonPath'] ?? '',
  };
}
