import { linkSignal, type LinkedSignal } from '../../base/signals.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { discoverResources } from '../../client/discovery.ts';
import { Informer } from '../../client/informer.ts';
import type { ApiObject } from '../../client/resource.ts';

const collectionsMax = 200;
/** Resources for which the full object is needed, not only its metadata. */
const whole = new Set(['resource.k8s.io/resourceclaims', 'resource.k8s.io/deviceclasses']);

/**
 * Informers for resources that are counted only because a quota names them (count/RESOURCE.GROUP). Each starts on first
 * use. They hold only metadata, except for ResourceClaims and DeviceClasses, which are needed to count devices. A
 * resource that is not served is looked up again on the next request.
 */
export class CountedCollections {
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  readonly #follow: (informer: Informer<ApiObject>) => void;
  readonly #open = new Map<
    string,
    { readonly informer: Informer<ApiObject>; readonly link: LinkedSignal; readonly done: Promise<void> }
  >();
  /** `follow` is called for each new informer, before it runs. */
  constructor(client: ApiClient, deps: ClientDependencies, follow: (informer: Informer<ApiObject>) => void) {
    this.#client = client;
    this.#deps = deps;
    this.#follow = follow;
  }

  /**
   * Returns the informer, which may not have synced yet; undefined when there is no such resource or too many
   * informers are running.
   */
  async find(group: string, plural: string, signal: AbortSignal): Promise<Informer<ApiObject> | undefined> {
    const id = `${group}/${plural}`;
    if (!this.#open.has(id)) {
      if (this.#open.size >= collectionsMax) return undefined;
      const { resources } = await discoverResources(this.#client, { signal });
      const row = resources.find(
        (resource) =>
          resource.preferred &&
          resource.group === group &&
          resource.plural === plural &&
          (resource.namespaced || whole.has(id)) &&
          resource.verbs.includes('watch'),
      );
      if (row === undefined) return undefined;
      if (!this.#open.has(id))
        this.#start(
          id,
          new Informer<ApiObject>(
            this.#client,
            {
              group,
              version: row.version,
              plural,
              kind: row.kind,
              namespaced: row.namespaced,
              metadataOnly: !whole.has(id),
            },
            {},
            this.#deps,
          ),
          signal,
        );
    }
    return this.#open.get(id)?.informer;
  }

  #start(id: string, informer: Informer<ApiObject>, signal: AbortSignal): void {
    this.#follow(informer);
    const link = linkSignal(signal);
    this.#open.set(id, { informer, link, done: informer.run(link.signal).finally(() => link.unlink()) });
  }

  async close(): Promise<void> {
    await Promise.all(
      [...this.#open.values()].map(async ({ link, done }) => {
        link.abort();
        await done;
      }),
    );
    this.#open.clear();
  }
}
