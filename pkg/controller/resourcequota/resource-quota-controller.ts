import { jsonText } from '../../base/json-text.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { ReconcileResult } from '../../base/workqueue.ts';
import { hasCode } from '../../client/client-error.ts';
import type { Informer, InformerEvent } from '../../client/informer.ts';
import type { ApiObject, Resource, Persisted } from '../../client/resource.ts';
import {
  configMaps,
  persistentVolumeClaims,
  pods,
  replicationControllers,
  resourceQuotas,
  secrets,
  services,
} from '../../client/resources.ts';
import type { PersistentVolumeClaim, Pod, ResourceQuota, Service } from '../../generated/types/core-v1.ts';
import type { DeviceClass } from '../../generated/types/resource-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';
import { CountedCollections } from './counted-collections.ts';
import { countedResource, deviceClaims, quotaStatus, sameQuantities, type Counted } from './usage.ts';

/**
 * A write may be charged to a quota and then fail, which leaves no event: only a periodic recount releases that usage.
 */
const recountPeriodMs = 300_000;

const finished = (pod: Pod): boolean => pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';

/** Returns the mutable pod fields that affect quota usage or scopes. */
const counted = ({ containers, initContainers, resources, activeDeadlineSeconds }: Pod['spec']): readonly unknown[] => [
  containers,
  initContainers,
  resources,
  activeDeadlineSeconds,
];

/** Returns the fields that determine the size of a claim and the quota scopes it belongs to. */
const claimed = ({ spec, status }: PersistentVolumeClaim): readonly unknown[] => [
  spec.resources,
  spec.volumeAttributesClassName,
  status?.currentVolumeAttributesClassName,
  status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
];

/**
 * Returns whether a change may have released usage. Increases need no recount: the API server charges them in the write
 * itself.
 */
function releasesUsage<T extends ApiObject>(event: InformerEvent<T>): boolean {
  if (event.kind !== 'updated') return event.kind === 'deleted';
  const [object, previous] = [event.object as unknown, event.previous as unknown];
  switch (event.object.kind) {
    case 'Pod':
      return (
        finished(object as Pod) !== finished(previous as Pod) ||
        jsonText(counted((object as Pod).spec)) !== jsonText(counted((previous as Pod).spec))
      );
    case 'Service':
      return jsonText((object as Service).spec) !== jsonText((previous as Service).spec);
    case 'PersistentVolumeClaim':
      return (
        jsonText(claimed(object as PersistentVolumeClaim)) !== jsonText(claimed(previous as PersistentVolumeClaim))
      );
    default:
      return false;
  }
}

/**
 * Keeps status.hard and status.used of every ResourceQuota up to date: when a quota is created or its limits change,
 * when a counted object is deleted, and every five minutes.
 */
export const resourceQuotaController: ControllerFactory = (context) => new ResourceQuotaController(context);

class ResourceQuotaController implements Runnable {
  readonly name = 'resourcequota-controller';
  readonly #context: ControllerContext;
  readonly #quotas: Informer<ResourceQuota>;
  readonly #informers: readonly Informer<ApiObject>[];
  readonly #extraCollections: CountedCollections;
  readonly #loop: ControllerLoop;
  /** Shared informers that this controller has added its handler to. */
  readonly #followed = new Set<Informer<ApiObject>>();
  constructor(context: ControllerContext) {
    const { informers, clock, random, logger } = context;
    this.#context = context;
    this.#quotas = informers.informer(resourceQuotas);
    const counted = [
      pods,
      services,
      persistentVolumeClaims,
      configMaps,
      secrets,
      replicationControllers,
    ] as readonly Resource[];
    this.#informers = counted.map((resource) => informers.informer(resource));
    this.#loop = new ControllerLoop(context, {
      name: this.name,
      waitFor: [this.#quotas, ...this.#informers],
      reconcile: (key, signal) => this.#reconcile(key, signal),
    });
    this.#extraCollections = new CountedCollections(context.reader, { clock, random, logger }, this.#onEvent);
    for (const informer of this.#informers) informer.onChange(this.#onEvent);
    this.#quotas.onChange(({ kind, object, previous }) => {
      // Quotas can limit the number of quotas, too.
      if (kind === 'deleted') this.#recountNamespace(object.metadata.namespace ?? '');
      else if (previous === undefined || jsonText(previous.spec) !== jsonText(object.spec))
        this.#loop.queue.add(keyOf(object));
    });
  }

  readonly #onEvent = (event: InformerEvent<ApiObject>): void => {
    if (releasesUsage(event)) this.#recountNamespace(event.object.metadata.namespace ?? '');
  };

  async run(signal: AbortSignal): Promise<void> {
    try {
      await this.#loop.run(signal);
    } finally {
      await this.#extraCollections.close();
    }
  }

  #recountNamespace(namespace: string): void {
    for (const quota of this.#quotas.list(namespace)) this.#loop.queue.add(keyOf(quota));
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult | undefined> {
    const quota = this.#quotas.get(key);
    if (quota === undefined) return undefined;
    const collections = await this.#collections(quota, signal);
    const hasClaims = collections.some(
      ({ group, plural }) => group === deviceClaims.group && plural === deviceClaims.plural,
    );
    const status = quotaStatus(quota, collections, {
      classes: hasClaims ? await this.#deviceClasses(signal) : [],
      nowMs: this.#context.clock.nowMs(),
      features: this.#context.features,
    });
    if (
      !sameQuantities(quota.status?.hard as never, status.hard) ||
      !sameQuantities(quota.status?.used as never, status.used)
    ) {
      // The update fails with a conflict when the API server charged the quota in the meantime; the retry includes that
      // charge.
      await this.#context.client
        .update(resourceQuotas, { ...quota, status } as ResourceQuota, { subresource: 'status', signal })
        .catch((err: unknown) => {
          if (!hasCode(err, 'notFound')) throw err;
        });
    }
    return { requeueAfterMs: recountPeriodMs };
  }

  /** Returns the shared informer of this resource, if another controller has one, and subscribes to its changes. */
  #sharedInformer(counted: { readonly group: string; readonly plural: string }): Informer<ApiObject> | undefined {
    const informer = this.#context.informers.find({ ...counted, version: 'v1', kind: '', namespaced: true });
    if (informer !== undefined && !this.#followed.has(informer)) {
      this.#followed.add(informer);
      informer.onChange(this.#onEvent);
    }
    return informer;
  }

  async #deviceClasses(signal: AbortSignal): Promise<readonly DeviceClass[]> {
    const informer = await this.#extraCollections.find('resource.k8s.io', 'deviceclasses', signal);
    return (informer?.list() ?? []) as readonly DeviceClass[];
  }

  async #collections(quota: Persisted<ResourceQuota>, signal: AbortSignal): Promise<readonly Counted[]> {
    const namespace = quota.metadata.namespace ?? '';
    const known = [...this.#informers, this.#quotas as unknown as Informer<ApiObject>];
    const result: Counted[] = known.map((informer) => ({
      group: informer.resource.group,
      plural: informer.resource.plural,
      objects: informer.list(namespace),
    }));
    for (const name of Object.keys(quota.spec?.hard ?? {})) {
      const counted = countedResource(name);
      if (
        counted === undefined ||
        result.some(({ group, plural }) => group === counted.group && plural === counted.plural)
      )
        continue;
      const informer =
        this.#sharedInformer(counted) ?? (await this.#extraCollections.find(counted.group, counted.plural, signal));
      await informer?.waitForSync({ signal });
      if (informer !== undefined) result.push({ ...counted, objects: informer.list(namespace) });
    }
    return result;
  }
}

function keyOf({ metadata }: Persisted<ResourceQuota>): string {
  return `${metadata.namespace ?? ''}/${metadata.name}`;
}
