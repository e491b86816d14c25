import { withRuleTaints } from '../../../api/devices/device-taints.ts';
import { classesByResource, extendedClaimAnnotation } from '../../../api/extended-claims.ts';
import { claimNameOf, consumerOf, isReservedFor, owningPod } from '../../../api/devices/resource-claims.ts';
import type { Features } from '../../../api/features/features.ts';
import { sleep } from '../../../base/clock.ts';
import { randomName } from '../../../base/random.ts';
import { sameJson } from '../../../base/same-json.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { Informer } from '../../../client/informer.ts';
import { keyOf } from '../../../client/resource.ts';
import { deviceClasses, deviceTaintRulesIn, resourceClaims, resourceSlices } from '../../../client/resources.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { DeviceClass, ResourceClaim, ResourceSlice } from '../../../generated/types/resource-v1.ts';
import type { DeviceTaintRule } from '../../../generated/types/resource-v1beta2.ts';
import { type ClaimPlan, type DeviceClaims, noClaims } from '../../framework/device-claims.ts';
import { type Plugin, Unschedulable } from '../../framework/framework.ts';
import type { NodeState } from '../../framework/node-state.ts';
import type { PodEvents } from '../../framework/pod-events.ts';
import { ClaimWriter } from './claim-writer.ts';
import {
  allocateOn,
  claimableResources,
  claimElsewhere,
  type DeviceView,
  dynamicResources,
  ownClaimOn,
  podClaimsOf,
  resourceDevices,
  usesDevices,
} from './dynamic-resources.ts';
import { extraResourcesFor } from './extra-resources.ts';
import { type Pools, poolsOf } from './pools.ts';
import { devicesToPrepare, preparationOf } from './preparation.ts';
import { deviceUsageOf, type TakenDevices } from './usage.ts';

export interface DeviceInformers {
  readonly resourceClaims: Informer<ResourceClaim>;
  readonly resourceSlices: Informer<ResourceSlice>;
  readonly deviceClasses: Informer<DeviceClass>;
  /** Absent if DeviceTaintRules are disabled. */
  readonly deviceTaintRules?: Informer<DeviceTaintRule>;
}

export function claimInformers(client: ApiClient, deps: ClientDependencies, features: Features): DeviceInformers {
  return {
    resourceClaims: new Informer(client, resourceClaims, {}, deps),
    resourceSlices: new Informer(client, resourceSlices, {}, deps),
    deviceClasses: new Informer(client, deviceClasses, {}, deps),
    ...(features.enabled('DRADeviceTaintRules')
      ? { deviceTaintRules: new Informer(client, deviceTaintRulesIn(features), {}, deps) }
      : {}),
  };
}

const lookMs = 100;
/** The API server's maximum length for a generateName prefix. */
const baseNameMax = 58;
const devicesMaxMs = 600_000;

/** A claim whose planned state is assumed until the informer has it. */
interface Assumed {
  readonly claim: ResourceClaim;
  /** The resourceVersion of the written claim; undefined while it is being written. */
  readonly writtenAt: bigint | undefined;
}

export interface ClaimBinderDependencies extends ClientDependencies {
  readonly client: ApiClient;
  readonly events: Pick<PodEvents, 'record'>;
  readonly features: Features;
  /** The time that drivers have to prepare the devices of a pod; ten minutes if undefined. */
  readonly devicesMaxMs?: (pod: Pod) => number | undefined;
}

const versionOf = ({ metadata }: ResourceClaim): bigint => BigInt(metadata.resourceVersion ?? 0);

/**
 * Allocates, reserves and waits for the devices of a pod's claims before the pod is bound. Allocations are assumed
 * immediately, so that the next pod does not get the same devices.
 */
export class ClaimBinder implements DeviceClaims, DeviceView {
  readonly plugin: Plugin;
  readonly features: Features;
  readonly #informers: DeviceInformers;
  readonly #deps: ClaimBinderDependencies;
  readonly #writer: ClaimWriter;
  readonly #assumed = new Map<string, Assumed>();
  /** This and the next two fields are reset on a change and recomputed on demand. */
  #pools: Pools | undefined;
  #usage: TakenDevices | undefined;
  #classes: ReadonlyMap<string, DeviceClass> | undefined;
  constructor(informers: DeviceInformers, deps: ClaimBinderDependencies) {
    this.#informers = informers;
    this.features = deps.features;
    this.plugin = dynamicResources(this);
    this.#deps = deps;
    this.#writer = new ClaimWriter(deps.client, deps.clock);
  }

  readonly claim: DeviceView['claim'] = (namespace, name) => this.#claim(`${namespace}/${name}`);
  readonly deviceClass: DeviceView['deviceClass'] = (name) => this.#informers.deviceClasses.get(name);
  readonly classOf: DeviceView['classOf'] = (resource) =>
    (this.#classes ??= classesByResource(this.#informers.deviceClasses.list())).get(resource);
  readonly leftClaim: DeviceView['leftClaim'] = ({ metadata }) =>
    this.#informers.resourceClaims
      .list(metadata.namespace)
      .find(
        (claim) =>
          claim.metadata.annotations?.[extendedClaimAnnotation] === 'true' && owningPod(claim)?.uid === metadata.uid,
      );
  readonly pools: DeviceView['pools'] = () =>
    (this.#pools ??= poolsOf(
      withRuleTaints(this.#informers.resourceSlices.list(), this.#informers.deviceTaintRules?.list() ?? []),
    ));
  readonly usage: DeviceView['usage'] = () =>
    (this.#usage ??= deviceUsageOf([
      ...this.#informers.resourceClaims.list().map((claim) => this.#assumed.get(keyOf(claim))?.claim ?? claim),
      ...this.#unseen(),
    ]));
  readonly shareId: DeviceView['shareId'] = () => this.#deps.random.uuid();
  readonly preparation: DeviceView['preparation'] = (claim, pod) =>
    preparationOf(claim, this.#deps.clock.nowMs(), this.#deps.devicesMaxMs?.(pod) ?? devicesMaxMs);

  /** Returns new claims that are not in the informer yet. Claims that it should have seen by now have been deleted. */
  #unseen(): readonly ResourceClaim[] {
    const { resourceClaims } = this.#informers;
    const seenUntil = BigInt(resourceClaims.resourceVersion || 0);
    return [...this.#assumed].flatMap(([key, { claim, writtenAt }]) =>
      resourceClaims.get(key) !== undefined || (writtenAt !== undefined && writtenAt <= seenUntil) ? [] : [claim],
    );
  }

  #claim(key: string): ResourceClaim | undefined {
    return this.#assumed.get(key)?.claim ?? this.#informers.resourceClaims.get(key);
  }

  /** Calls `changed` whenever a change may help a pod that waits for devices. */
  follow(changed: (event: 'claim-changed' | 'device-class-changed') => void): void {
    this.#informers.resourceClaims.onChange(({ kind, object }) => {
      const writtenAt = this.#assumed.get(keyOf(object))?.writtenAt;
      if (kind === 'deleted' || (writtenAt !== undefined && versionOf(object) >= writtenAt))
        this.#assumed.delete(keyOf(object));
      this.#usage = undefined;
      changed('claim-changed');
    });
    const devicesChanged = (): void => {
      this.#pools = undefined;
      changed('claim-changed');
    };
    this.#informers.resourceSlices.onChange(devicesChanged);
    this.#informers.deviceTaintRules?.onChange(({ object, previous }) => {
      if (!sameJson(object.spec, previous?.spec)) devicesChanged();
    });
    this.#informers.deviceClasses.onChange(() => {
      this.#classes = undefined;
      changed('device-class-changed');
    });
  }

  /** Assumes the allocations of a pod's claims on this node. */
  assume(pod: Pod, node: NodeState | undefined): ClaimPlan {
    const claims = usesDevices(pod, this) ? podClaimsOf(pod, this) : undefined;
    if (claims === undefined || claims instanceof Unschedulable || node === undefined) return noClaims;
    const own = ownClaimOn(node, claims);
    const found = allocateOn(node, claims, this, own);
    if (found.kind === 'none') return noClaims;
    const reserve = (claim: ResourceClaim, allocation: ResourceClaim['status']['allocation']): ResourceClaim => ({
      ...claim,
      status: { ...claim.status, allocation, reservedFor: [...(claim.status?.reservedFor ?? []), consumerOf(pod)] },
    });
    const writes = [
      ...claims.allocated
        .filter((claim) => !isReservedFor(claim, pod))
        .map((claim) => reserve(claim, claim.status.allocation)),
      ...[...found.byClaim]
        .filter(([claim]) => claim !== own?.claim)
        .map(([claim, allocation]) => reserve(claim, allocation)),
    ];
    const made = own && { ...own, claim: reserve(this.#named(own.claim, pod), found.byClaim.get(own.claim)) };
    if (made !== undefined) writes.push(made.claim);
    for (const claim of writes) this.#assumed.set(keyOf(claim), { claim, writtenAt: undefined });
    if (writes.length > 0) this.#usage = undefined;
    const awaited = [...claims.allocated, ...writes].filter((claim) => devicesToPrepare(claim).length > 0).map(keyOf);
    const extraResources = extraResourcesFor(pod, resourceDevices(claims, found.byClaim, own, this));
    const isRecorded = sameJson(extraResources, pod.status?.extraNodeAllocatableResources ?? []);
    return { writes, awaited: [...new Set(awaited)], ...(made && { made }), ...(!isRecorded && { extraResources }) };
  }

  /** Generates the name locally, like the API server would, because the claim is assumed before it is written. */
  #named(claim: ResourceClaim, { metadata }: Pod): ResourceClaim {
    const base = `${metadata.name ?? ''}-extended-resources-`.slice(0, baseNameMax);
    return { ...claim, metadata: { ...claim.metadata, name: `${base}${randomName(this.#deps.random, 5)}` } };
  }

  /**
   * Writes the plan and waits until the drivers have prepared the devices. On failure it rejects and unreserves the
   * claims, which stay allocated until the pod needs other devices.
   */
  async bind(pod: Pod, nodeName: string, plan: ClaimPlan, signal: AbortSignal): Promise<void> {
    try {
      for (const planned of plan.writes) {
        const claim = planned === plan.made?.claim ? await this.#writer.make(planned, signal) : planned;
        this.#written(await this.#writer.reserve(pod, claim, signal));
      }
      if (plan.made !== undefined) await this.#writer.tell(pod, plan.made, signal);
      if (plan.extraResources !== undefined) await this.#writer.recordExtraResources(pod, plan.extraResources, signal);
      if (plan.awaited.length > 0) await this.#untilPrepared(pod, nodeName, plan.awaited, signal);
    } catch (err) {
      this.forget(plan);
      if (!signal.aborted) await this.#unreserve(pod, [...plan.writes.map(keyOf), ...plan.awaited], signal);
      if (!signal.aborted && plan.made !== undefined) await this.#remove(plan.made.claim);
      throw err;
    } finally {
      this.#usage = undefined;
    }
  }

  /** Assumes the written claim until the informer has it. */
  #written(claim: ResourceClaim): void {
    const seen = this.#informers.resourceClaims.get(keyOf(claim));
    if (seen !== undefined && versionOf(seen) >= versionOf(claim)) this.#assumed.delete(keyOf(claim));
    else this.#assumed.set(keyOf(claim), { claim, writtenAt: versionOf(claim) });
  }

  async #untilPrepared(pod: Pod, nodeName: string, keys: readonly string[], signal: AbortSignal): Promise<void> {
    const { clock, events } = this.#deps;
    const note = `waiting for binding conditions for device on node ${nodeName}`;
    events.record(pod, { type: 'Normal', reason: 'BindingConditionsPending', note, action: 'Scheduling' });
    for (;;) {
      const states = keys.map((key) => {
        const claim = this.#claim(key);
        if (claim?.status?.allocation === undefined) throw new Error(`claim ${key} is no longer allocated`);
        return this.preparation(claim, pod);
      });
      for (const state of states) if (state.kind === 'failed') throw new Error(state.message);
      if (states.every(({ kind }) => kind === 'ready')) return;
      await sleep(clock, lookMs, { signal });
    }
  }

  async #unreserve(pod: Pod, keys: readonly string[], signal: AbortSignal): Promise<void> {
    for (const key of new Set(keys)) {
      const claim = this.#claim(key);
      if (claim === undefined || !isReservedFor(claim, pod)) continue;
      try {
        this.#written(await this.#writer.unreserve(pod, claim, signal));
      } catch (err) {
        this.#deps.logger.warn({ claim: key, cause: errorMessage(err) }, 'failed to unreserve a claim');
      }
    }
  }

  /** A leftover claim is found and removed when the pod is scheduled again. */
  async #remove(claim: ResourceClaim): Promise<void> {
    await this.#writer.remove(claim).catch((err: unknown) => {
      this.#deps.logger.warn({ claim: keyOf(claim), cause: errorMessage(err) }, 'failed to delete a claim');
    });
    this.#assumed.delete(keyOf(claim));
  }

  /** Call when the pod could not be bound. Drops the assumed allocations that were not written. */
  forget({ writes }: ClaimPlan): void {
    for (const planned of writes)
      if (this.#assumed.get(keyOf(planned))?.claim === planned) this.#assumed.delete(keyOf(planned));
    this.#usage = undefined;
  }

  /**
   * Runs when the pod fits on no node. Deallocates a claim that only this pod uses, if its devices exclude other nodes
   * or could not be prepared. `message` is added to the FailedScheduling message.
   */
  release(
    pod: Pod,
    rejections: ReadonlyMap<unknown, { readonly reasons: readonly string[] }>,
  ): { readonly message: string; readonly write?: () => Promise<void> } {
    const left = claimableResources(pod, this).size > 0 ? this.leftClaim(pod) : undefined;
    if (left !== undefined)
      return { message: 'deletion of ResourceClaim completed', write: () => this.#writer.remove(left) };
    if ((pod.spec.resourceClaims ?? []).length === 0) return { message: 'no new claims to deallocate' };
    const isBound = [...rejections.values()].some(({ reasons }) => reasons.includes(claimElsewhere));
    const own = (pod.spec.resourceClaims ?? []).flatMap((entry) => {
      const claim = this.claim(pod.metadata.namespace ?? '', claimNameOf(pod, entry) ?? '');
      const users = claim?.status?.reservedFor ?? [];
      return claim?.status?.allocation !== undefined && users.every(({ uid }) => uid === pod.metadata.uid)
        ? [claim]
        : [];
    });
    const claim =
      own.find((each) => this.preparation(each, pod).kind === 'failed') ??
      own.find(({ status }) => status.allocation?.nodeSelector !== undefined);
    if (!isBound || claim === undefined) return { message: 'still not schedulable' };
    return { message: 'deallocation of ResourceClaim completed', write: () => this.#writer.deallocate(claim) };
  }
}
