import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { StorageError, type StorageResource } from '../storage/storage.ts';
import {
  kubernetesEndpoints,
  kubernetesEndpointSlice,
  kubernetesService,
  type ClusterObjectsConfig,
} from './cluster-objects.ts';
import { ensureObject, newObject, objectKeyOf, type ReconcileObject } from '../objects/object-writer.ts';
import { reconcileFields, reconcileServicePorts } from './reconcile.ts';

/** Must run on time: other API servers remove the address when its lease expires. */
const intervalMs = 10_000;
const leaseSeconds = 15;

/**
 * The registry of running API servers: one Endpoints object per address, with a lease, in upstream's format. It is not
 * served by the API.
 */
const masterLeases: StorageResource = {
  name: 'masterleases',
  prefix: '/registry/masterleases',
  group: '',
  kind: 'Endpoints',
  namespaced: false,
  storageVersion: 'v1',
};

/**
 * Keeps the Service `kubernetes`, its Endpoints and its EndpointSlice up to date with the running API servers. Each
 * server renews its own lease and writes the addresses of all leases. At shutdown a server removes its address.
 */
export class EndpointsReconciler implements Runnable {
  readonly name = 'endpoints of the API servers';
  readonly #config: ClusterObjectsConfig;
  readonly #deps: ServerDeps;
  /** Whether this server was in the list of API servers when it was last read. */
  #isListed = false;
  constructor(config: ClusterObjectsConfig, deps: ServerDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await sleep(this.#deps.clock, intervalMs, { signal }).catch(() => undefined);
      if (!signal.aborted) await this.#attempt(() => this.sync());
    }
    await this.#attempt(() => this.#leave());
  }

  /** Issues reads and writes concurrently where possible, because each etcd round trip wakes all members. */
  async sync(): Promise<void> {
    await Promise.all([
      this.#renew(),
      this.#ensure('', 'services', kubernetesService(this.#config), reconcileServicePorts),
    ]);
    await this.#writeAddresses();
  }

  async #renew(): Promise<void> {
    if (this.#isListed && (await this.#deps.storage.prolong(leaseSeconds))) return;
    const address = this.#config.advertiseAddress;
    await this.#deps.storage.update(
      masterLeases,
      { namespace: '', name: address },
      (current) => {
        const base =
          current?.object ??
          newObject({ kind: 'Endpoints', apiVersion: 'v1', metadata: { name: address } }, this.#deps);
        return {
          ...base,
          subsets: [{ addresses: [{ ip: address }] }],
          metadata: { ...(base['metadata'] as object), annotations: { renewed: String(this.#deps.clock.nowMs()) } },
        };
      },
      { ttlSeconds: leaseSeconds },
    );
  }

  async #writeAddresses(): Promise<void> {
    if (this.#config.writesEndpoints === false) return;
    const { items } = await this.#deps.storage.list(masterLeases, { match: 'latest' });
    const addresses = items.map((item) => item.key.name).sort();
    const { port, advertiseAddress } = this.#config;
    this.#isListed = addresses.includes(advertiseAddress);
    await Promise.all([
      this.#ensure('', 'endpoints', kubernetesEndpoints(addresses, port), reconcileFields('subsets')),
      this.#ensure(
        'discovery.k8s.io',
        'endpointslices',
        kubernetesEndpointSlice(addresses, port),
        reconcileFields('endpoints', 'ports'),
      ),
    ]);
  }

  /** Checks the cache first. A change that has not reached the cache is handled by the next sync. */
  async #ensure(group: string, plural: string, wanted: JsonObject, reconcile: ReconcileObject): Promise<void> {
    const cached = await this.#deps.storage.get(storedAt(group, plural), objectKeyOf(wanted), { match: 'any' });
    if (cached !== undefined && reconcile(cached.object, wanted) === cached.object) return;
    await ensureObject(this.#deps, group, plural, wanted, reconcile);
  }

  async #leave(): Promise<void> {
    await this.#deps.storage
      .delete(masterLeases, { namespace: '', name: this.#config.advertiseAddress })
      .catch((err: unknown) => {
        if (!(err instanceof StorageError && err.code === 'notFound')) throw err;
      });
    await this.#writeAddresses();
  }

  async #attempt(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (err) {
      this.#deps.logger.warn({ cause: errorMessage(err) }, 'writing the kubernetes endpoints failed; will retry');
    }
  }
}
