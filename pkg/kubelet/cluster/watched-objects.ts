import { type Timer, sleep } from '../../base/clock.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { Informer } from '../../client/informer.ts';
import { configMaps, secrets } from '../../client/resources.ts';
import type { ConfigMap, Secret } from '../../generated/types/core-v1.ts';

/** Longer than the time between two readings of a running pod. */
const unreadMsMax = 300_000;
/** Afterwards, the object is fetched without a watch. */
const syncMsMax = 3000;

const resources = { configMaps, secrets };
export type WatchedKind = keyof typeof resources;
type Followed = ConfigMap | Secret;

interface Watch {
  readonly informer: Informer<Followed>;
  /** Settled when the watch has begun, or has taken too long to: then nobody else waits for it. */
  readonly begun: Promise<void>;
  readonly stop: AbortController;
  expiry: Timer;
}

/**
 * The ConfigMaps and Secrets that running pods show as files, each with a watch of its own: a node may not read the others.
 * A watch ends when its object was not read for five minutes.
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

  /** Returns undefined if the object's watch cannot begin now. */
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
      // The reader who began the watch waits for the first list.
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
