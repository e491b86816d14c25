import { at } from '../../api/behavior.ts';
import { onDemandAnnotation } from '../../api/on-demand.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { setMeta } from '../contracts/object-meta.ts';
import type { ServiceReference } from '../contracts/service-reference.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { type Storage, StorageError } from '../storage/storage.ts';

/**
 * Aggregated servers that start on their first request. Such a server is a Deployment with the name of its Service and
 * with `onDemandAnnotation`, which it keeps until it has responded once.
 */
export class OnDemandServers {
  readonly #storage: Storage;
  constructor(storage: Storage) {
    this.#storage = storage;
  }

  /** Returns the resources that the server will serve, or undefined if it does not start on demand. */
  async resourcesOf({ namespace, name }: ServiceReference): Promise<readonly JsonValue[] | undefined> {
    const found = await this.#storage.get(storedAt('apps', 'deployments'), { namespace, name }, { match: 'any' });
    return found === undefined ? undefined : announcedBy(found.object);
  }

  /** Scales the Deployment up, unless it has replicas already. */
  start(service: ServiceReference): Promise<void> {
    return this.#change(service, (deployment) =>
      at(deployment, 'spec', 'replicas') === 0
        ? { ...deployment, spec: { ...(deployment['spec'] as JsonObject), replicas: 1 } }
        : deployment,
    );
  }

  /** Makes the server an ordinary one, which is unavailable when it does not respond. */
  async settle(service: ServiceReference): Promise<void> {
    if ((await this.resourcesOf(service)) === undefined) return;
    await this.#change(service, (deployment) => {
      const { [onDemandAnnotation]: _, ...annotations } = at(deployment, 'metadata', 'annotations') as JsonObject;
      return setMeta(deployment, { annotations: Object.keys(annotations).length === 0 ? undefined : annotations });
    });
  }

  async #change({ namespace, name }: ServiceReference, change: (deployment: JsonObject) => JsonObject): Promise<void> {
    try {
      await this.#storage.update(storedAt('apps', 'deployments'), { namespace, name }, (current) => {
        if (current === undefined) throw new StorageError('notFound', `Deployment ${name} was deleted`);
        const next = announcedBy(current.object) === undefined ? current.object : change(current.object);
        // The generation of a Deployment counts the changes of its annotations too.
        const generation = Number(at(current.object, 'metadata', 'generation') ?? 0) + 1;
        return next === current.object ? next : setMeta(next, { generation });
      });
    } catch (err) {
      if (!(err instanceof StorageError && err.code === 'notFound')) throw err;
    }
  }
}

function announcedBy(deployment: JsonObject): readonly JsonValue[] | undefined {
  const text = at(deployment, 'metadata', 'annotations', onDemandAnnotation);
  if (typeof text !== 'string') return undefined;
  try {
    const resources: unknown = JSON.parse(text);
    return Array.isArray(resources) && resources.every(isJsonObject) ? resources : undefined;
  } catch {
    return undefined;
  }
}
