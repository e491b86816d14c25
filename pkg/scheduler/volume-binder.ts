import { claimNames, isVolumeReservedFor, reservedFor, selectedNodeAnnotation } from '../api/volumes.ts';
import { sleep } from '../base/clock.ts';
import type { ApiClient, ClientDependencies } from '../client/api-client.ts';
import { hasCode } from '../client/client-error.ts';
import { Informer } from '../client/informer.ts';
import { type ApiObject, keyOf, type Resource } from '../client/resource.ts';
import {
  csiDrivers,
  csiNodes,
  csiStorageCapacities,
  persistentVolumeClaims,
  persistentVolumes,
  storageClasses,
  volumeAttachments,
} from '../client/resources.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../generated/types/core-v1.ts';
import type {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  StorageClass,
  VolumeAttachment,
} from '../generated/types/storage-v1.ts';
import type { VolumeView } from './framework/framework.ts';
import type { VolumePlan } from './plugins/volume-binding.ts';

export interface VolumeInformers {
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly volumes: Informer<PersistentVolume>;
  readonly classes: Informer<StorageClass>;
  readonly drivers: Informer<CSIDriver>;
  readonly csiNodes: Informer<CSINode>;
  readonly capacities: Informer<CSIStorageCapacity>;
  readonly attachments: Informer<VolumeAttachment>;
}

export function volumeInformers(client: ApiClient, deps: ClientDependencies): VolumeInformers {
  return {
    claims: new Informer(client, persistentVolumeClaims, {}, deps),
    volumes: new Informer(client, persistentVolumes, {}, deps),
    classes: new Informer(client, storageClasses, {}, deps),
    drivers: new Informer(client, csiDrivers, {}, deps),
    csiNodes: new Informer(client, csiNodes, {}, deps),
    capacities: new Informer(client, csiStorageCapacities, {}, deps),
    attachments: new Informer(client, volumeAttachments, {}, deps),
  };
}

/** The default binding timeout, including the time to provision a volume. */
const bindMaxMs = 600_000;
const lookMs = 100;
const writesMax = 5;

/** The pod's volumes were not bound in time, or its claims changed: the pod must be scheduled again. */
export class VolumesNotBound extends Error {
  override readonly name = 'VolumesNotBound';
  readonly code = 'VOLUMES_NOT_BOUND';
}

/**
 * Binds volumes before their pod is bound. Planned bindings count immediately, so that the next pod does not use the
 * same volume.
 */
export class VolumeBinder implements VolumeView {
  readonly #informers: VolumeInformers;
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  readonly #volumes = new Map<string, PersistentVolume>();
  readonly #claims = new Map<string, PersistentVolumeClaim>();
  /** By node; undefined after a change. */
  #attachments: Map<string, VolumeAttachment[]> | undefined;
  constructor(informers: VolumeInformers, client: ApiClient, deps: ClientDependencies) {
    this.#informers = informers;
    this.#client = client;
    this.#deps = deps;
  }

  readonly claim: VolumeView['claim'] = (namespace, name) =>
    this.#claims.get(`${namespace}/${name}`) ?? this.#informers.claims.get(`${namespace}/${name}`);
  readonly volume: VolumeView['volume'] = (name) => this.#volumes.get(name) ?? this.#informers.volumes.get(name);
  readonly volumes: VolumeView['volumes'] = () => {
    const known = this.#informers.volumes.list();
    return this.#volumes.size === 0 ? known : known.map((volume) => this.#volumes.get(keyOf(volume)) ?? volume);
  };
  readonly storageClass: VolumeView['storageClass'] = (name) => this.#informers.classes.get(name);
  readonly csiDriver: VolumeView['csiDriver'] = (name) => this.#informers.drivers.get(name);
  readonly csiNode: VolumeView['csiNode'] = (name) => this.#informers.csiNodes.get(name);
  readonly capacities: VolumeView['capacities'] = () => this.#informers.capacities.list();

  readonly attachments: VolumeView['attachments'] = (nodeName) => {
    if (this.#attachments === undefined) {
      this.#attachments = new Map();
      for (const attachment of this.#informers.attachments.list()) {
        const there = this.#attachments.get(attachment.spec.nodeName);
        if (there === undefined) this.#attachments.set(attachment.spec.nodeName, [attachment]);
        else there.push(attachment);
      }
    }
    return this.#attachments.get(nodeName) ?? [];
  };

  /** Calls `changed` whenever a change may help a pod that waits for volumes. */
  follow(changed: () => void): void {
    // An update of the object replaces its planned state.
    this.#informers.volumes.onChange(({ object }) => {
      this.#volumes.delete(keyOf(object));
      changed();
    });
    this.#informers.claims.onChange(({ object }) => {
      this.#claims.delete(keyOf(object));
      changed();
    });
    for (const informer of [this.#informers.classes, this.#informers.drivers, this.#informers.csiNodes])
      informer.onChange(changed);
    this.#informers.capacities.onChange(changed);
    this.#informers.attachments.onChange(({ kind }) => {
      this.#attachments = undefined;
      if (kind === 'deleted') changed();
    });
  }

  assume({ volumes, claims }: VolumePlan): void {
    for (const volume of volumes) this.#volumes.set(keyOf(volume), volume);
    for (const claim of claims) this.#claims.set(keyOf(claim), claim);
  }

  /** Writes the plan and waits until all claims of the pod are bound. Throws if that fails. */
  async bind(pod: Pod, plan: VolumePlan, signal: AbortSignal, maxMs = bindMaxMs): Promise<void> {
    if (plan.volumes.length + plan.claims.length === 0) return;
    try {
      const written = {
        ...plan,
        volumes: await this.#write(persistentVolumes, plan.volumes, reservedLike, signal),
        claims: await this.#write(persistentVolumeClaims, plan.claims, annotatedLike, signal),
      };
      await this.#untilBound(pod, written, { signal, maxMs });
    } catch (err) {
      for (const volume of plan.volumes) this.#volumes.delete(keyOf(volume));
      for (const claim of plan.claims) this.#claims.delete(keyOf(claim));
      throw err;
    }
  }

  /**
   * Returns the written objects. One that has changed since it was planned is replanned with `again`, if that is still
   * possible.
   */
  async #write<T extends ApiObject>(
    resource: Resource<T>,
    planned: readonly T[],
    again: (current: T, planned: T) => T | undefined,
    signal: AbortSignal,
  ): Promise<readonly T[]> {
    const written: T[] = [];
    for (const object of planned) {
      let next = object;
      for (let attempt = 1; ; attempt++)
        try {
          written.push(await this.#client.update(resource, next, { signal }));
          break;
        } catch (err) {
          if (!hasCode(err, 'conflict') || attempt >= writesMax) throw err;
          const { namespace, name = '' } = object.metadata;
          const current = await this.#client.get(resource, { namespace, name }, { signal });
          const changed = current.metadata.uid === object.metadata.uid ? again(current, object) : undefined;
          if (changed === undefined) throw err;
          next = changed;
        }
    }
    return written;
  }

  async #untilBound(
    pod: Pod,
    plan: VolumePlan,
    { signal, maxMs }: { readonly signal: AbortSignal; readonly maxMs: number },
  ): Promise<void> {
    const { clock } = this.#deps;
    const endMs = clock.monotonicMs() + maxMs;
    const keys = claimNames(pod).map((name) => `${pod.metadata.namespace ?? ''}/${name}`);
    for (;;) {
      const claims = keys.map((key) => this.#informers.claims.get(key));
      const gone = keys.find((_, i) => claims[i] === undefined);
      if (gone !== undefined) {
        const checked = plan.claims.some((claim) => keyOf(claim) === gone) ? 'provisioning pvc' : 'binding';
        throw new VolumesNotBound(`failed to check ${checked}: could not find v1.PersistentVolumeClaim "${gone}"`);
      }
      if (claims.every((claim) => claim?.status.phase === 'Bound' && this.#isKnown(claim.spec.volumeName))) {
        this.#checkPlaces(claims, plan);
        return;
      }
      for (const claim of plan.claims) this.#checkProvisioning(claim, plan.nodeName);
      const lost = plan.volumes.find((volume) => this.#isLost(volume));
      if (lost !== undefined) throw new VolumesNotBound(`ClaimRef got reset for pv "${keyOf(lost)}"`);
      if (clock.monotonicMs() > endMs) throw new VolumesNotBound('context deadline exceeded');
      await sleep(clock, lookMs, { signal });
    }
  }

  #isKnown(volumeName = ''): boolean {
    return volumeName === '' || this.#informers.volumes.get(volumeName) !== undefined;
  }

  /** A provisioner may create the volume elsewhere, close to the claim's data source. */
  #checkPlaces(claims: readonly (PersistentVolumeClaim | undefined)[], plan: VolumePlan): void {
    for (const claim of claims) {
      const volume = this.#informers.volumes.get(claim?.spec.volumeName ?? '');
      if (volume !== undefined && !plan.reaches(volume))
        throw new VolumesNotBound(
          `pv "${keyOf(volume)}" node affinity doesn't match node "${plan.nodeName}": no matching NodeSelectorTerms`,
        );
    }
  }

  /** A provisioner that fails removes the annotation with the selected node. */
  #checkProvisioning(written: PersistentVolumeClaim, nodeName: string): void {
    const current = this.#informers.claims.get(keyOf(written));
    if (current === undefined || isOlder(current, written)) return;
    const annotations = current.metadata.annotations ?? {};
    if (annotations[selectedNodeAnnotation] === nodeName) return;
    // A claim has no annotations if it was deleted and created again. Upstream has a separate message for that.
    const problem = Object.keys(annotations).length === 0 ? 'selectedNode annotation reset' : 'provisioning failed';
    throw new VolumesNotBound(`${problem} for PVC "${written.metadata.name}"`);
  }

  /** A volume that was reserved may be given to another claim, or deleted, before it is bound. */
  #isLost(written: PersistentVolume): boolean {
    const current = this.#informers.volumes.get(keyOf(written));
    if (current === undefined) return true;
    return !isOlder(current, written) && current.spec.claimRef?.uid !== written.spec.claimRef?.uid;
  }
}

/** Whether the informer has not seen the write yet. */
function isOlder({ metadata }: ApiObject, written: ApiObject): boolean {
  return BigInt(metadata.resourceVersion ?? 0) < BigInt(written.metadata.resourceVersion ?? 0);
}

/** Returns undefined if another node has since been selected for the claim. */
function annotatedLike(
  current: PersistentVolumeClaim,
  { metadata }: PersistentVolumeClaim,
): PersistentVolumeClaim | undefined {
  const selected = metadata.annotations?.[selectedNodeAnnotation] ?? '';
  if ((current.metadata.annotations?.[selectedNodeAnnotation] ?? selected) !== selected) return undefined;
  const annotations = { ...current.metadata.annotations, [selectedNodeAnnotation]: selected };
  return { ...current, metadata: { ...current.metadata, annotations } };
}

/** Returns undefined if the volume has since been bound to another claim. */
function reservedLike(current: PersistentVolume, { spec }: PersistentVolume): PersistentVolume | undefined {
  const claim = { metadata: spec.claimRef ?? {}, spec: {}, status: {} } as PersistentVolumeClaim;
  return current.spec.claimRef === undefined || isVolumeReservedFor(current, claim)
    ? reservedFor(current, claim)
    : undefined;
}
