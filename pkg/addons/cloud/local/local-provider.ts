import type { Logger } from '../../../base/log.ts';
import { sameJson } from '../../../base/same-json.ts';
import type { Informer } from '../../../client/informer.ts';
import { keyOf } from '../../../client/resource.ts';
import type { ConfigMap, LoadBalancerStatus, Service } from '../../../generated/types/core-v1.ts';
import { BalancerError, type Balancers } from '../provider.ts';
import { allocateAddresses, parsePool, type PoolRange } from './address-pool.ts';

/** The ConfigMap in kube-system whose key `addresses` is the pool. Without it, Services without a class are left alone. */
export const poolName = 'load-balancer-addresses';
/** The load balancer class that always selects this provider. */
const localClass = 'coxswain.io/local';
export const localName = 'local';

/** Both the manifests and the chart of MetalLB create this Service. It had no prefix before version 0.14. */
function isOfMetalLb({ metadata: { name, namespace } }: Service): boolean {
  return name === 'metallb-webhook-service' || (name === 'webhook-service' && namespace === 'metallb-system');
}

/**
 * A provider for networks without a load balancer. Services get addresses from a pool, and one node announces each (see
 * AddressAnnouncer).
 */
export class LocalProvider implements Balancers {
  readonly name = localName;

  readonly #services: Informer<Service>;
  readonly #logger: Logger;
  readonly #listeners: (() => void)[] = [];
  /** Allocated addresses that the informer may not show yet, by Service key. */
  readonly #given = new Map<string, readonly string[]>();
  /** Undefined: no pool is configured, and only Services with this provider's class are served. */
  #pool: readonly PoolRange[] | undefined;
  /** Why the pool configuration is invalid. The previous pool stays in `#pool`. */
  #fault: BalancerError | undefined;
  #configMaps: Informer<ConfigMap> | undefined;
  /** While MetalLB is installed, it gets the Services without a class, because it would clear our addresses. */
  #hasMetalLb = false;
  constructor(services: Informer<Service>, logger: Logger) {
    this.#services = services;
    this.#logger = logger;
    this.#hasMetalLb = services.list().some(isOfMetalLb);
    services.onChange(({ object }) => {
      if (!isOfMetalLb(object) || services.list().some(isOfMetalLb) === this.#hasMetalLb) return;
      this.#hasMetalLb = !this.#hasMetalLb;
      logger.info({ provider: this.#hasMetalLb ? 'MetalLB' : this.name }, 'changed the default load balancer');
      for (const listener of this.#listeners) listener();
    });
    // A rollback deletes Services without their finalizers, and restores earlier addresses.
    this.#services.onChange(({ object, previous }) => {
      const hasSameAddresses =
        previous !== undefined && sameJson(balancerAddresses(previous), balancerAddresses(object));
      if (!hasSameAddresses) this.#given.delete(keyOf(object));
    });
  }

  /** Reads the pool again whenever its ConfigMap changes. */
  follow(configMaps: Informer<ConfigMap>): void {
    this.#configMaps = configMaps;
    configMaps.onChange(({ kind, object }) => {
      if (object.metadata.name === poolName && object.metadata.namespace === 'kube-system')
        this.setPool(kind === 'deleted' ? undefined : (object.data?.['addresses'] ?? ''));
    });
  }

  setPool(text: string | undefined): void {
    this.#fault = undefined;
    try {
      this.#pool = text === undefined ? undefined : parsePool(text);
    } catch (err) {
      if (!(err instanceof BalancerError)) throw err;
      // Services keep their addresses until the pool is valid again.
      this.#fault = err;
    }
    this.#logger.info({ pool: text, cause: this.#fault?.message }, 'pool of load-balancer addresses');
    for (const listener of this.#listeners) listener();
  }

  async waitUntilReady(signal: AbortSignal): Promise<void> {
    await this.#configMaps?.waitForSync({ signal });
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  serves(loadBalancerClass: string | undefined): boolean {
    if (loadBalancerClass !== undefined) return loadBalancerClass === localClass;
    return this.#pool !== undefined && !this.#hasMetalLb;
  }

  ensure(service: Service): Promise<LoadBalancerStatus> {
    const key = keyOf(service);
    if (this.#fault !== undefined) return Promise.reject(this.#fault);
    if (this.#pool === undefined)
      return Promise.reject(
        new BalancerError(`no address pool is configured: ConfigMap ${poolName} does not exist in kube-system`),
      );
    const taken = new Set<string>();
    for (const other of this.#services.list()) {
      const id = keyOf(other);
      if (id !== key) for (const address of this.#given.get(id) ?? balancerAddresses(other)) taken.add(address);
    }
    try {
      const current = this.#given.get(key) ?? balancerAddresses(service);
      const { loadBalancerIP } = service.spec;
      const families = (service.spec.ipFamilies ?? ['IPv4']).flatMap((family) => (family === '' ? [] : [family]));
      const requestedAddress = loadBalancerIP === '' ? undefined : loadBalancerIP;
      const addresses = allocateAddresses(this.#pool, { families, current, requestedAddress }, taken);
      this.#given.set(key, addresses);
      return Promise.resolve({ ingress: addresses.map((ip) => ({ ip, ipMode: 'VIP' })) });
    } catch (err) {
      return Promise.reject(err as Error);
    }
  }

  release(service: Service): Promise<void> {
    this.#given.delete(keyOf(service));
    // A Service may be waiting for a free address.
    for (const listener of this.#listeners) listener();
    return Promise.resolve();
  }
}

/** The addresses in the status of a Service. */
export function balancerAddresses({ status }: Service): readonly string[] {
  return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => (ip === undefined || ip === '' ? [] : [ip]));
}
