import { at } from '../../api/behavior.ts';
import { onDemandAnnotation } from '../../api/on-demand.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { setMeta } from '../contracts/object-meta.ts';
import type { ServiceReference } from '../contracts/service-reference.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { type Storage, StorageError } from '../storage/storage.ts';

/** How long a started server may take for each step. A new node loses its taints within the first limit. */
const scheduledMs = 5000;
const readyMs = 50_000;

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

  /** Reports whether the server was started, but its pod is unschedulable or has not become ready in time. */
  async isStuck({ namespace, name }: ServiceReference, nowMs: number): Promise<boolean> {
    const found = await this.#storage.get(storedAt('apps', 'deployments'), { namespace, name }, { match: 'any' });
    if (found === undefined || at(found.object, 'spec', 'replicas') === 0) return false;
    if (falseForMs(found.object, 'Available', nowMs) > readyMs) return true;
    const labels = Object.entries((at(found.object, 'spec', 'selector', 'matchLabels') ?? {}) as JsonObject);
    const filter = (pod: JsonObject): boolean =>
      labels.every(([key, value]) => at(pod, 'metadata', 'labels', key) === value) &&
      falseForMs(pod, 'PodScheduled', nowMs) > scheduledMs;
    return (await this.#storage.list(storedAt('', 'pods'), { namespace, match: 'any', filter })).items.length > 0;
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

/** Returns for how long a condition has been false, or 0. */
function falseForMs(object: JsonObject, type: string, nowMs: number): number {
  const conditions = (at(object, 'status', 'conditions') ?? []) as readonly JsonObject[];
  const found = conditions.find((condition) => condition['type'] === type && condition['status'] === 'False');
  const since = found?.['lastTransitionTime'];
  return typeof since === 'string' ? nowMs - Date.parse(since) : 0;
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
