import { jsonText } from '../../base/json-text.ts';
import { sha512Hex } from '../../base/digest.ts';
import type { CustomDocument } from '../../api/openapi/documents.ts';
import type { CustomDefinition, CustomKindRow } from '../../api/openapi/custom-kinds.ts';
import { must } from '../../base/assert.ts';
import type { ServedResource } from '../resources/served-resource.ts';

const hashes = new WeakMap<ServedResource, string>();

/** Returns a hash that changes with the OpenAPI document of the resource. */
function hashOf(served: ServedResource): string {
  const known = hashes.get(served);
  if (known !== undefined) return known;
  const made = sha512Hex(jsonText([served.row, served.custom?.source]));
  hashes.set(served, made);
  return made;
}

const documentPath = ({ apiVersion }: ServedResource): string => `apis/${apiVersion}`;

/** Returns the hash of every OpenAPI v3 document with custom kinds, by path. */
export function customHashes(resources: readonly ServedResource[]): ReadonlyMap<string, string> {
  return new Map(
    [...Map.groupBy(resources, documentPath)].map(([path, own]) => [
      path,
      own.length === 1 ? hashOf(own[0] as ServedResource) : sha512Hex(own.map(hashOf).join()),
    ]),
  );
}

/** Builds the parts of the OpenAPI documents for these kinds. The builders are imported on demand. */
export async function customDocument(
  resources: readonly ServedResource[],
  pause?: () => Promise<void> | undefined,
): Promise<CustomDocument> {
  const { customDefinitions, customOperations } = await import('../../api/openapi/custom-kinds.ts');
  const kinds = resources.map(({ row, custom }): CustomKindRow => {
    const { listKind, source } = must(custom, 'the resource is custom');
    return { row, listKind, schema: source };
  });
  const definitions = new Map<string, CustomDefinition>();
  for (const kind of kinds) {
    await pause?.();
    for (const [name, definition] of customDefinitions(kind)) definitions.set(name, definition);
  }
  return { operations: kinds.flatMap(customOperations), definitions };
}

export function resourcesAt(resources: readonly ServedResource[], path: string): readonly ServedResource[] {
  return resources.filter((served) => documentPath(served) === path);
}
