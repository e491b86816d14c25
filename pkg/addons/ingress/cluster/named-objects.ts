import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { Informer } from '../../../client/informer.ts';
import type { ApiObject, Resource } from '../../../client/resource.ts';
import { trimObject } from './trim-object.ts';

interface Watched<T extends ApiObject> {
  readonly informer: Informer<T>;
  readonly stop: AbortController;
  readonly running: Promise<void>;
}

/** Watches single objects, so that the controller does not hold all Secrets and ConfigMaps of the cluster. */
export class NamedObjects<T extends ApiObject> {
  readonly #resource: Resource<T>;
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  readonly #onChange: () => void;
  readonly #watched = new Map<string, Watched<T>>();
  constructor(client: ApiClient, resource: Resource<T>, onChange: () => void, deps: ClientDependencies) {
    this.#client = client;
    this.#resource = resource;
    this.#onChange = onChange;
    this.#deps = deps;
  }

  get(key: string): T | undefined {
    return this.#watched.get(key)?.informer.get(key);
  }

  /** Watches exactly these `NAMESPACE/NAME` keys from now on, and resolves when they have been read. */
  async watch(keys: ReadonlySet<string>, signal?: AbortSignal): Promise<void> {
    for (const [key, { stop, running }] of this.#watched) {
      if (keys.has(key)) continue;
      this.#watched.delete(key);
      stop.abort(new Error('the object is no longer used'));
      await running;
    }
    for (const key of keys) if (!this.#watched.has(key)) this.#watched.set(key, this.#start(key));
    for (const { informer } of this.#watched.values()) await informer.waitForSync(signal && { signal });
  }

  #start(key: string): Watched<T> {
    const [namespace = '', name = ''] = key.split('/');
    const options = { namespace, fieldSelector: `metadata.name=${name}`, transform: trimObject };
    const [informer, stop] = [
      new Informer<T>(this.#client, this.#resource, options, this.#deps),
      new AbortController(),
    ];
    informer.onChange(this.#onChange);
    return { informer, stop, running: informer.run(stop.signal) };
  }
}
