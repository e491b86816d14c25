import type { Runnable as LifecycleService } from '../../../base/lifecycle.ts';
import { runServices } from '../../../base/lifecycle.ts';
import { sameJson } from '../../../base/same-json.ts';
import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { Informer } from '../../../client/informer.ts';
import type { ApiObject, Resource } from '../../../client/resource.ts';
import {
  configMaps,
  endpointSlices,
  ingressClasses,
  ingresses,
  namespaces,
  secrets,
  services,
} from '../../../client/resources.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import type { Server, ServicePortKey } from '../model.ts';
import type { Watch } from '../route-source.ts';
import { serversOf, type ClusterView } from './cluster-view.ts';
import { trimObject } from './trim-object.ts';
import { NamedObjects } from './named-objects.ts';

const serviceLabel = 'kubernetes.io/service-name';
const byService = 'service';

/**
 * The controller's informer caches. The argument of `onChange` indicates whether anything other than endpoints changed.
 * Endpoints of Services without routes are not reported.
 */
export class ClusterState implements LifecycleService {
  readonly name = 'cluster state';
  readonly #ingresses;
  readonly #classes;
  readonly #services;
  readonly #slices;
  readonly #secrets;
  readonly #namedSecrets;
  readonly #namedConfigMaps;
  readonly #namespaces;
  readonly #listeners: (() => void)[] = [];
  readonly #all: readonly Watch[];
  #used: ReadonlySet<string> = new Set();
  /** `others` are run alongside its own informers, and their changes are reported. */
  constructor(client: ApiClient, others: readonly Watch[], deps: ClientDependencies) {
    const informer = <T extends ApiObject>(resource: Resource<T>, fieldSelector?: string): Informer<T> =>
      new Informer(
        client,
        resource,
        { transform: trimObject, ...(fieldSelector !== undefined && { fieldSelector }) },
        deps,
      );
    this.#ingresses = informer(ingresses);
    this.#classes = informer(ingressClasses);
    this.#services = informer(services);
    this.#slices = informer(endpointSlices);
    this.#slices.addIndexes({ [byService]: (slice) => [serviceKey(slice)] });
    this.#secrets = informer(secrets, 'type=kubernetes.io/tls');
    const notify = (): void => this.#listeners.forEach((listener) => listener());
    this.#namedSecrets = new NamedObjects(client, secrets, notify, deps);
    this.#namedConfigMaps = new NamedObjects(client, configMaps, notify, deps);
    this.#namespaces = informer(namespaces);
    const own = [this.#ingresses, this.#classes, this.#services, this.#slices, this.#secrets, this.#namespaces];
    this.#all = [...own.map((row) => ({ informer: row })), ...others];
  }

  get synced(): boolean {
    return this.#all.every(({ informer }) => informer.synced);
  }

  async waitForSync(signal: AbortSignal): Promise<void> {
    await Promise.all(this.#all.map(({ informer }) => informer.waitForSync({ signal })));
  }

  async run(signal: AbortSignal): Promise<void> {
    try {
      await runServices(
        this.#all.map(({ informer }) => informer),
        signal,
      );
    } finally {
      await this.#namedSecrets.watch(new Set());
      await this.#namedConfigMaps.watch(new Set());
    }
  }

  /** Makes these Secrets part of the view, whatever their type. */
  async watchSecrets(keys: readonly string[], signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    await this.#namedSecrets.watch(new Set(keys), signal);
  }

  /** Makes these ConfigMaps part of the view. */
  async watchConfigMaps(keys: readonly string[], signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    await this.#namedConfigMaps.watch(new Set(keys), signal);
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
    for (const { informer, isRelevant } of this.#all)
      informer.onChange((event) => {
        if (informer.resource.plural === endpointSlices.plural && !this.#used.has(serviceKey(event.object))) return;
        if (isRelevant?.(event) === false) return;
        // Ignore status updates, which do not affect the desired state.
        if (event.kind === 'updated' && isOnlyStatus(event.previous, event.object)) return;
        listener();
      });
  }

  /** From now on only changes of these Services' endpoints are reported. */
  use(keys: Iterable<Omit<ServicePortKey, 'port'>>): void {
    this.#used = new Set([...keys].map(({ namespace, name }) => `${namespace}/${name}`));
  }

  get view(): ClusterView {
    return {
      service: (namespace, name) => this.#services.get(`${namespace}/${name}`),
      secret: (namespace, name) =>
        this.#secrets.get(`${namespace}/${name}`) ?? this.#namedSecrets.get(`${namespace}/${name}`),
      namedConfigMap: (namespace, name) => this.#namedConfigMaps.get(`${namespace}/${name}`),
      namespaceLabels: (name) => this.#namespaces.get(name)?.metadata.labels,
    };
  }

  serversOf({ namespace, name, port }: ServicePortKey): readonly Server[] {
    const service = this.#services.get(`${namespace}/${name}`);
    return service === undefined
      ? []
      : serversOf(service, port, this.#slices.byIndex(byService, `${namespace}/${name}`));
  }

  /** Returns those of all Services and EndpointSlices. */
  resourceVersions(): readonly string[] {
    return [...this.#services.list(), ...this.#slices.list()].flatMap(({ metadata }) => metadata.resourceVersion ?? []);
  }

  /** Whether the Service has pods, of which none is ready. */
  isStarting({ namespace, name }: Omit<ServicePortKey, 'port'>): boolean {
    const all = this.#slices.byIndex(byService, `${namespace}/${name}`).flatMap(({ endpoints }) => endpoints ?? []);
    return all.length > 0 && all.every(({ conditions }) => conditions?.ready === false);
  }

  ingresses(): ReturnType<Informer<(typeof ingresses)['type'] & ApiObject>['list']> {
    return this.#ingresses.list();
  }

  classes(): ReturnType<Informer<(typeof ingressClasses)['type'] & ApiObject>['list']> {
    return this.#classes.list();
  }

  services(namespace: string): ReturnType<Informer<(typeof services)['type'] & ApiObject>['list']> {
    return this.#services.list(namespace);
  }
}

function serviceKey({ metadata }: Pick<EndpointSlice, 'metadata'> | ApiObject): string {
  return `${metadata.namespace ?? ''}/${metadata.labels?.[serviceLabel] ?? ''}`;
}

type WithSpec = ApiObject & { readonly spec?: unknown };

function isOnlyStatus(before: WithSpec, after: WithSpec): boolean {
  const { generation } = after.metadata;
  // Only objects with a status subresource have a generation, and annotation and label changes do not increment it.
  return (
    generation !== undefined &&
    generation === before.metadata.generation &&
    after.kind !== 'EndpointSlice' &&
    after.kind !== 'Service' &&
    // Two checkpoints can have different specs with the same generation.
    sameJson(before.spec, after.spec) &&
    JSON.stringify([before.metadata.annotations, before.metadata.labels, before.metadata.deletionTimestamp]) ===
      JSON.stringify([after.metadata.annotations, after.metadata.labels, after.metadata.deletionTimestamp])
  );
}
