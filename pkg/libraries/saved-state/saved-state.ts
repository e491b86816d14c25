import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import type { Features } from '../../api/features/features.ts';
import { behaviorsWith } from '../../api/kinds/behaviors.ts';
import { definitionOf } from '../../api/kinds/apiextensions/definition.ts';
import { rawResource } from '../../apiserver/custom/served-versions.ts';
import { ResourceTable } from '../../apiserver/resources/served-resource.ts';
import { withDataVersion } from '../../apiserver/storage/data-version.ts';
import { storeKey } from '../../apiserver/storage/keys.ts';
import type { ObjectKey, StorageResource } from '../../apiserver/storage/storage.ts';
import { isJsonObject, jsonObjects, type JsonObject } from '../../base/json.ts';
import { keyPairErrors } from '../../base/crypto/key-pair.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';

/** The objects read from a file. `leftOut` has one line for each skipped object, with the reason. */
export interface SavedState {
  readonly snapshot: MemorySnapshot;
  readonly leftOut: readonly string[];
}

/** Returns the table of built-in resources. */
export function builtInResources(features: Features, withOptionalApis = false): ResourceTable {
  return new ResourceTable(behaviorsWith(keyPairErrors), features, () => withOptionalApis);
}

/**
 * Returns the features to read a file with. A file of a later version is read whole, so that a loss can be detected.
 * Without a reader, the control plane takes the file's version.
 */
export function featuresForReading(saved: KubernetesVersion, reader: Features | undefined): Features {
  return reader?.atLeast(saved) === true ? reader : featuresOfVersion(saved);
}

/** Returns the storage of a CRD's objects, even if its names have not been accepted yet. */
export function customResource(object: JsonObject): StorageResource {
  const definition = definitionOf(object);
  const resource = rawResource(definition);
  return resource.kind === '' ? { ...resource, kind: definition.requested.kind } : resource;
}

const isLocal = (url: unknown): boolean =>
  typeof url === 'string' && /^https:\/\/(127\.|localhost\b|\[::1\])/.test(url);

/**
 * Returns true for a webhook or APIService of the original cluster. Its server is unreachable here, so keeping the
 * object would break discovery or writes.
 */
function hasRemoteBackend(resource: StorageResource, object: JsonObject): boolean {
  const { spec, webhooks } = object;
  if (resource.name === 'apiservices.apiregistration.k8s.io')
    return isJsonObject(spec) && isJsonObject(spec['service']);
  if (!/^(validating|mutating)webhookconfigurations\./.test(resource.name)) return false;
  return jsonObjects(webhooks).some(({ clientConfig }) => !isJsonObject(clientConfig) || !isLocal(clientConfig['url']));
}

/** Collects objects in their storage version. */
export class StateBuilder {
  readonly #keepsExtensions: boolean;
  readonly #rows = new Map<string, { readonly resource: StorageResource; readonly items: Map<string, StateItem> }>();
  readonly #leftOut: string[] = [];
  /** Set `keepsExtensions` if the servers of webhooks and APIServices run in this cluster too. */
  constructor(keepsExtensions = false) {
    this.#keepsExtensions = keepsExtensions;
  }

  add(resource: StorageResource, key: ObjectKey, object: JsonObject): void {
    if (!this.#keepsExtensions && hasRemoteBackend(resource, object)) {
      this.leaveOut(`${resource.name} ${key.name}`, 'its backend is not reachable from this control plane');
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

  /** Returns the namespaces of all collected objects. */
  namespaces(): ReadonlySet<string> {
    return new Set(
      [...this.#rows.values()].flatMap(({ items }) => [...items.values()].map(({ key }) => key.namespace)),
    );
  }

  build(version: KubernetesVersion): SavedState {
    return { snapshot: withDataVersion(this.#rows, version), leftOut: this.#leftOut };
  }
}

interface StateItem {
  readonly key: ObjectKey;
  readonly object: JsonObject;
}
