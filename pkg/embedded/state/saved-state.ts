import { behaviorsWith } from '../../api/kinds/behaviors.ts';
import { definitionOf } from '../../api/kinds/apiextensions/definition.ts';
import { rawResource } from '../../apiserver/custom/served-versions.ts';
import { ResourceTable } from '../../apiserver/resources/served-resource.ts';
import { storeKey } from '../../apiserver/storage/keys.ts';
import type { ObjectKey, StorageResource } from '../../apiserver/storage/storage.ts';
import { isJsonObject, jsonObjects, type JsonObject } from '../../base/json.ts';
import { keyPairErrors } from '../../base/key-pair.ts';
import type { Snapshot } from '../core-types.ts';

/** The objects of a file, and what was left out of them: one line each, with the reason. */
export interface SavedState {
  readonly snapshot: Snapshot;
  readonly leftOut: readonly string[];
}

/** What this server serves without definitions of others. */
export const builtInResources = (): ResourceTable => new ResourceTable(behaviorsWith(keyPairErrors));

/** Where the objects of a CustomResourceDefinition are stored; it may not have been accepted yet. */
export function customResource(object: JsonObject): StorageResource {
  const definition = definitionOf(object);
  const resource = rawResource(definition);
  return resource.kind === '' ? { ...resource, kind: definition.requested.kind } : resource;
}

const isLocal = (url: unknown): boolean =>
  typeof url === 'string' && /^https:\/\/(127\.|localhost\b|\[::1\])/.test(url);

/**
 * Tells whether an object makes the API server call a server of the former cluster, for each command or each write. None
 * answers any more.
 */
function callsOthers(resource: StorageResource, object: JsonObject): boolean {
  const { spec, webhooks } = object;
  if (resource.name === 'apiservices.apiregistration.k8s.io')
    return isJsonObject(spec) && isJsonObject(spec['service']);
  if (!/^(validating|mutating)webhookconfigurations\./.test(resource.name)) return false;
  return jsonObjects(webhooks).some(({ clientConfig }) => !isJsonObject(clientConfig) || !isLocal(clientConfig['url']));
}

/** Collects objects in the form in which they are stored. */
export class StateBuilder {
  readonly #hasOthers: boolean;
  readonly #rows = new Map<string, { readonly resource: StorageResource; readonly items: Map<string, StateItem> }>();
  readonly #leftOut: string[] = [];
  /** `hasOthers`: the servers that the objects make the API server call run here, too. */
  constructor(hasOthers = false) {
    this.#hasOthers = hasOthers;
  }

  add(resource: StorageResource, key: ObjectKey, object: JsonObject): void {
    if (!this.#hasOthers && callsOthers(resource, object)) {
      this.leaveOut(`${resource.name} ${key.name}`, 'what it makes the API server call is not here');
      return;
    }
    const row = this.#rows.get(resource.prefix) ?? { resource, items: new Map<string, StateItem>() };
    this.#rows.set(resource.prefix, row);
    row.items.set(storeKey(resource, key), { key, object });
  }

  leaveOut(what: string, why: string): void {
    this.#leftOut.push(`${what}: ${why}`);
  }

  has(resource: StorageResource, key: ObjectKey): boolean {
    return this.#rows.get(resource.prefix)?.items.has(storeKey(resource, key)) ?? false;
  }

  /** Every namespace that objects are in. */
  namespaces(): ReadonlySet<string> {
    return new Set(
      [...this.#rows.values()].flatMap(({ items }) => [...items.values()].map(({ key }) => key.namespace)),
    );
  }

  build(): SavedState {
    return { snapshot: this.#rows, leftOut: this.#leftOut };
  }
}

interface StateItem {
  readonly key: ObjectKey;
  readonly object: JsonObject;
}
