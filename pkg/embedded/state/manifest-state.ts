import { YamlError } from '../../../pkg/api/yaml/errors.ts';
import { readYamlDocuments } from '../../../pkg/api/yaml/read-yaml.ts';
import { isJsonObject, jsonObjects, type JsonObject } from '../../../pkg/base/json.ts';
import type { SavedState } from '../../../pkg/embedded/state/saved-state.ts';
import { stateOfObjects } from '../../../pkg/embedded/state/state-of-objects.ts';

/** The size of one file after decompression. */
export const stateBytesMax = 500 * 2 ** 20;

export interface StateFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** A dump of a whole cluster is one document, and far larger than a manifest. */
const limits = { bytesMax: stateBytesMax, tokensMax: 10_000_000, valuesMax: 20_000_000 };

/** Objects in lists, at any depth. The items of `kubectl cluster-info dump` have their kind from their list alone. */
function* objectsIn(value: unknown, inherited: JsonObject = {}): Generator<JsonObject> {
  if (!isJsonObject(value)) return;
  const { kind = '', items, apiVersion } = value;
  if (!String(kind).endsWith('List') || !(Array.isArray(items) || items === null)) {
    yield { ...inherited, ...value };
    return;
  }
  const itemKind = String(kind).slice(0, -'List'.length);
  const own = itemKind === '' || apiVersion === undefined ? {} : { apiVersion, kind: itemKind };
  for (const item of jsonObjects(items)) yield* objectsIn(item, own);
}

/**
 * Reads the output of `kubectl get -o yaml` or `-o json`: objects, lists, several documents. Of several files, one that
 * cannot be read is left out as a whole. Throws if the only file cannot be read.
 */
export function readManifestState(files: readonly StateFile[], nowMs: number): SavedState {
  const unread: string[] = [];
  const objects = files.flatMap(({ name, bytes }) => {
    try {
      let repeated: string | undefined;
      const documents = [...readYamlDocuments(bytes, { limits, onRepeatedKey: (message) => (repeated ??= message) })];
      if (repeated !== undefined) unread.push(`${name}: earlier values of repeated keys (${repeated})`);
      return documents.flatMap((document) => [...objectsIn(document)]);
    } catch (err) {
      if (!(err instanceof YamlError)) throw err;
      const problem = `${name} ${err.code === 'syntax' ? 'is neither JSON nor YAML' : 'cannot be read'}: ${err.message}`;
      if (files.length === 1) throw new Error(problem);
      unread.push(problem);
      return [];
    }
  });
  const state = stateOfObjects(objects, nowMs);
  return { ...state, leftOut: [...unread, ...state.leftOut] };
}
