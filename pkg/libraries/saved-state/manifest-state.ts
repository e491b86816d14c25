import type { Features } from '../../api/features/features.ts';
import { YamlError } from '../../api/yaml/errors.ts';
import { readYamlDocuments } from '../../api/yaml/read-yaml.ts';
import { isJsonObject, jsonObjects, type JsonObject } from '../../base/json.ts';
import type { SavedState } from './saved-state.ts';
import { stateOfObjects } from './state-of-objects.ts';

/** The maximum size of one file after decompression. */
export const stateBytesMax = 500 * 2 ** 20;

export interface StateFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** The limits are far above those for manifests, because a dump of a whole cluster is one document. */
const limits = { bytesMax: stateBytesMax, tokensMax: 10_000_000, valuesMax: 20_000_000 };

/** Flattens nested lists. Items in `kubectl cluster-info dump` have no kind, so they inherit it from their list. */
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
 * Reads the output of `kubectl get -o yaml` or `-o json`: objects, lists or several documents. An unreadable file is
 * skipped, unless it is the only one; then this throws.
 */
export function readManifestState(files: readonly StateFile[], nowMs: number, features?: Features): SavedState {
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
  const state = stateOfObjects(objects, nowMs, false, features);
  return { ...state, leftOut: [...unread, ...state.leftOut] };
}
