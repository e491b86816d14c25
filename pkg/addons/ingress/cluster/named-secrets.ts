import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { Informer } from '../../../client/informer.ts';
import { secrets } from '../../../client/resources.ts';
import type { Secret } from '../../../generated/types/core-v1.ts';
import { trimObject } from './trim-object.ts';

interface Watched {
  readonly informer: Informer<Secret>;
  readonly stop: AbortController;
  readonly running: Promise<void>;
}

/** Watches single Secrets of any type, so that the controller does not hold all Secrets of the cluster. */
export class NamedSecrets {
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  readonly #onChange: () => void;
  readonly #watched = new Map<string, Watched>();
  constructor(client: ApiClient, onChange: () => void, deps: ClientDependencies) {
    this.#client = client;
    this.#onChange = onChange;
    this.#deps = deps;
  }

  get(key: string): Secret | undefined {
    return this.#watched.get(key)?.informer.get(key);
  }

  /** Watches exactly these `NAMESPACE/NAME` keys from now on, and resolves when they have been read. */
  async watch(keys: ReadonlySet<string>, signal?: AbortSignal): Promise<void> {
    for (const [key, { stop, running }] of this.#watched) {
      if (keys.has(key)) continue;
      this.#watched.delete(key);
      stop.abort(new Error('the Secret is no longer used'));
      await running;
    }
    for (const key of keys) if (!this.#watched.has(key)) this.#watched.set(key, this.#start(key));
    for (const { informer } of this.#watched.values()) await informer.waitForSync(signal && { signal });
  }

  #start(key: string): Watched {
    const [namespace = '', name = ''] = key.split('/');
    const options = { namespace, fieldSelector: `metadata.name=${name}`, transform: trimObject };
    const [informer, stop] = [new Informer<Secret>(this.#client, secrets, options, this.#deps), new AbortController()];
    informer.onChange(this.#onChange);
    return { informer, stop, running: informer.run(stop.signal) };
  }
}
