import { type Timer, sleep } from '../../base/clock.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { Informer } from '../../client/informer.ts';
import { configMaps, secrets } from '../../client/resources.ts';
import type { ConfigMap, Secret } from '../../generated/types/core-v1.ts';

/** Longer than the interval at which a running pod reads its objects. */
const unreadMsMax = 300_000;
/** After this timeout, the object is fetched without a watch. */
const syncMsMax = 3000;

const resources = { configMaps, secrets };
export type WatchedKind = keyof typeof resources;
type Followed = ConfigMap | Secret;

interface Watch {
  readonly informer: Informer<Followed>;
  /** Settles when the watch has synced or timed out. Later readers do not wait. */
  readonly begun: Promise<void>;
  readonly stop: AbortController;
  expiry: Timer;
}

/**
 * Caches the ConfigMaps and Secrets that running pods mount. Each has its own watch, because a node may not read the
 * others. A watch stops when its object has not been read for five minutes.
 */
export class WatchedObjects {
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  readonly #onChange: (kind: WatchedKind, namespace: string, name: string) => void;
  readonly #watches = new Map<string, Watch>();
  constructor(
    client: ApiClient,
    onChange: (kind: WatchedKind, namespace: string, name: string) => void,
    deps: ClientDependencies,
  ) {
    this.#client = client;
    this.#onChange = onChange;
    this.#deps = deps;
  }

  /** Returns undefined if the watch cannot be started now. */
  async read(
    kind: WatchedKind,
    namespace: string,
    name: string,
  ): Promise<{ readonly object: Followed | undefined } | undefined> {
    const key = `${kind}/${namespace}/${name}`;
    const watch = this.#watches.get(key) ?? this.#follow(key, kind, namespace, name);
    watch.expiry.cancel();
    watch.expiry = this.#expiry(key);
    const { informer } = watch;
    await watch.begun;
    return informer.synced ? { object: informer.get(`${namespace}/${name}`) } : undefined;
  }

  #follow(key: string, kind: WatchedKind, namespace: string, name: string): Watch {
    const selection = { namespace, fieldSelector: `metadata.name=${name}` };
    const informer = new Informer<Followed>(this.#client, resources[kind], selection, this.#deps);
    const begun = Promise.race([informer.waitForSync(), sleep(this.#deps.clock, syncMsMax)]);
    const watch = { informer, begun, stop: new AbortController(), expiry: this.#expiry(key) };
    this.#watches.set(key, watch);
    informer.onChange(() => {
      // The reader that started the watch waits for the initial list.
      if (informer.synced) this.#onChange(kind, namespace, name);
    });
    void informer.run(watch.stop.signal);
    return watch;
  }

  #expiry(key: string): Timer {
    return this.#deps.clock.after(unreadMsMax, () => {
      this.#watches.get(key)?.stop.abort();
      this.#watches.delete(key);
    });
  }

  close(): void {
    for (const { stop, expiry } of this.#watches.values()) {
      expiry.cancel();
      stop.abort();
    }
    this.#watches.clear();
  }
}
