import { at } from '../../api/behavior.ts';
import {
  addUsage,
  canUse,
  inScope,
  missingResources,
  quotaUsageOf,
  type UsageContext,
} from '../../api/kinds/core/quota-usage.ts';
import { compareQuantities, isZeroQuantity, subtractQuantities } from '../../api/quantity.ts';
import type { ResourceList } from '../../api/resources.ts';
import { sameMeaning } from '../../api/same-meaning.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import type { ResourceQuota } from '../../generated/types/core-v1.ts';
import type { DeviceClass } from '../../generated/types/resource-v1.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import type { ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { ObjectKey } from '../storage/storage.ts';
import { checkLimited, type LimitedResource } from './limited-resources.ts';
import { podOf, forbid } from './plugin.ts';

const chargedOnUpdate = ['services', 'persistentvolumeclaims', 'pods', 'pods/resize'];

/**
 * Adds the usage of a new object to every matching quota of its namespace. The status of each quota is updated in one
 * transaction, so two requests cannot both take the last share. When a request fails later, the quota controller
 * corrects the usage with its next count.
 */
export class ResourceQuotaPlugin implements AdmissionPlugin {
  readonly name = 'ResourceQuota';
  readonly #deps: Pick<ServerDeps, 'storage' | 'features'>;
  readonly #limited: readonly LimitedResource[];
  constructor(deps: Pick<ServerDeps, 'storage' | 'features'>, limited: readonly LimitedResource[] = []) {
    this.#deps = deps;
    this.#limited = limited;
  }

  handles(
    operation: AdmissionAttributes['operation'],
    { group, resource, subresource }: Pick<AdmissionAttributes, 'group' | 'resource' | 'subresource'>,
  ): boolean {
    if (operation === 'CREATE') return subresource === '';
    if (operation === 'UPDATE' && group === '' && resource === 'pods' && subresource === 'status') {
      return this.#deps.features.enabled('DRANodeAllocatableResources');
    }
    return (
      operation === 'UPDATE' &&
      group === '' &&
      chargedOnUpdate.includes(subresource === '' ? resource : `${resource}/${subresource}`)
    );
  }

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const { namespace, group, resource, object } = attributes;
    if (namespace === '' || object === undefined || keepsUsage(attributes)) return;
    const { items } = await this.#deps.storage.list(storedAt('', 'resourcequotas'), { namespace, match: 'any' });
    if (this.#limited.length > 0)
      checkLimited(
        attributes,
        object,
        this.#limited,
        items.map((item) => ({
          quota: item.object as ResourceQuota,
          hard: Object.keys(hardOf(item.object)),
        })),
        this.#deps.features,
      );
    if (items.length === 0) return;
    const context = { ...(await this.#claims(attributes)), features: this.#deps.features };
    const usage = quotaUsageOf(group, resource, object, context);
    const old = attributes.operation === 'UPDATE' ? attributes.oldObject : undefined;
    const growth = old === undefined ? usage : increaseOf(usage, quotaUsageOf(group, resource, old, context));
    const charges: Charge[] = [];
    for (const { key, object: cached } of items) {
      const quota = cached as ResourceQuota;
      const names = Object.keys(hardOf(cached)).filter((name) => canUse(group, resource, name));
      if (names.length === 0 || !inScope(quota, group, resource, object)) continue;
      checkRequiredResources(attributes, cached, names);
      checkCounted(attributes, cached, names);
      // An update that moves an object into the scope of a quota adds its whole usage.
      const charge = old === undefined || inScope(quota, group, resource, old) ? growth : usage;
      const requested = withoutZeros(masked(charge, Object.keys(hardOf(cached))));
      if (Object.keys(requested).length === 0) continue;
      if (attributes.dryRun) checkRoom(attributes, cached, requested);
      else charges.push({ key, requested });
    }
    await this.#charge(attributes, charges);
  }

  /** Charges all quotas or none: a request that one quota rejects must not consume the others. */
  async #charge(attributes: AdmissionAttributes, charges: readonly Charge[]): Promise<void> {
    if (charges.length > 1)
      for (const { key, requested } of charges) {
        const current = await this.#deps.storage.get(storedAt('', 'resourcequotas'), key);
        if (current !== undefined) checkRoom(attributes, current.object, requested);
      }
    // Another request may have consumed the remaining quota since the check.
    const done: Charge[] = [];
    try {
      for (const charge of charges) {
        await this.#change(charge.key, (quota) => charged(attributes, quota, charge.requested));
        done.push(charge);
      }
    } catch (err) {
      for (const { key, requested } of done) await this.#change(key, (quota) => released(quota, requested));
      throw err;
    }
  }

  /** Changes a quota, unless it was deleted meanwhile: the update must not create it again. */
  async #change(key: ObjectKey, change: (quota: JsonObject) => JsonObject): Promise<void> {
    try {
      await this.#deps.storage.update(storedAt('', 'resourcequotas'), key, (current) => {
        if (current === undefined) throw new QuotaNotFound();
        return change(current.object);
      });
    } catch (err) {
      if (!(err instanceof QuotaNotFound)) throw err;
    }
  }

  async #claims({
    namespace,
    group,
    resource,
  }: AdmissionAttributes): Promise<Omit<UsageContext, 'features'> | undefined> {
    if (group !== 'resource.k8s.io' || resource !== 'resourceclaims') return undefined;
    const { storage } = this.#deps;
    const [classes, pods] = await Promise.all([
      storage.list(storedAt(group, 'deviceclasses'), { match: 'any' }),
      storage.list(storedAt('', 'pods'), { namespace, match: 'any' }),
    ]);
    return {
      classes: classes.items.map(({ object }) => object as DeviceClass),
      pods: pods.items.map(({ object }) => podOf(object)),
    };
  }
}

/** A plain pod update can only change whether the pod has a deadline, which moves it to the Terminating scope. */
function keepsUsage({ operation, resource, subresource, object, oldObject }: AdmissionAttributes): boolean {
  if (subresource === 'status') {
    // The scheduler records the CPU and memory of a pod's devices here, before it binds the pod.
    const path = ['status', 'extraNodeAllocatableResources'];
    return sameMeaning(at(object, ...path), at(oldObject, ...path));
  }
  if (operation !== 'UPDATE' || resource !== 'pods' || subresource !== '') return false;
  const hasDeadline = (pod: JsonObject | undefined): boolean =>
    pod !== undefined && at(pod, 'spec', 'activeDeadlineSeconds') !== undefined;
  return hasDeadline(object) === hasDeadline(oldObject);
}

function checkRequiredResources(attributes: AdmissionAttributes, quota: JsonObject, names: readonly string[]): void {
  const { group, resource, operation, object } = attributes;
  if (resource !== 'pods' || group !== '' || operation !== 'CREATE' || object === undefined) return;
  const missing = missingResources(podOf(object), names);
  if (missing !== undefined)
    throw forbid(attributes, `failed quota: ${String(at(quota, 'metadata', 'name'))}: ${missing}`);
}

function checkCounted(attributes: AdmissionAttributes, quota: JsonObject, names: readonly string[]): void {
  const used = usedOf(quota);
  if (names.every((name) => used[name] !== undefined)) return;
  const quotaName = String(at(quota, 'metadata', 'name'));
  throw forbid(attributes, `status unknown for quota: ${quotaName}, resources: ${names.toSorted().join(',')}`);
}

class QuotaNotFound extends Error {}

/** The usage that a request adds to one quota. */
interface Charge {
  readonly key: ObjectKey;
  readonly requested: ResourceList;
}

function increaseOf(usage: ResourceList, before: ResourceList): ResourceList {
  return Object.fromEntries(
    Object.entries(usage).map(([name, now]) => {
      const was = before[name];
      return [name, was === undefined ? now : compareQuantities(now, was) > 0 ? subtractQuantities(now, was) : '0'];
    }),
  );
}

function withoutZeros(list: ResourceList): ResourceList {
  return Object.fromEntries(Object.entries(list).filter(([, value]) => !isZeroQuantity(value)));
}

/** A new quota limits nothing until the quota controller has copied its spec to its status. */
function hardOf(quota: JsonObject): ResourceList {
  const hard = at(quota, 'status', 'hard');
  return isJsonObject(hard) ? (hard as ResourceList) : {};
}

function usedOf(quota: JsonObject): ResourceList {
  const used = at(quota, 'status', 'used');
  return isJsonObject(used) ? (used as ResourceList) : {};
}

function masked(list: ResourceList, names: readonly string[]): ResourceList {
  return Object.fromEntries(Object.entries(list).filter(([name]) => names.includes(name)));
}

function checkRoom(attributes: AdmissionAttributes, quota: JsonObject, requested: ResourceList): ResourceList {
  const hard = hardOf(quota);
  const used = usedOf(quota);
  const after = addUsage(used, requested);
  const exceeded = Object.keys(requested).filter(
    (name) => hard[name] !== undefined && compareQuantities(after[name] ?? '0', hard[name]) > 0,
  );
  if (exceeded.length === 0) return after;
  const text = (list: ResourceList): string =>
    exceeded
      .sort()
      .map((name) => `${name}=${list[name] ?? '0'}`)
      .join(',');
  throw forbid(
    attributes,
    `exceeded quota: ${String(at(quota, 'metadata', 'name'))}, requested: ${text(requested)}, used: ${text(used)}, limited: ${text(hard)}`,
  );
}

function charged(attributes: AdmissionAttributes, quota: JsonObject, requested: ResourceList): JsonObject {
  const used = checkRoom(attributes, quota, requested);
  return { ...quota, status: { ...(isJsonObject(quota['status']) ? quota['status'] : {}), used } };
}

function released(quota: JsonObject, requested: ResourceList): JsonObject {
  const used = usedOf(quota);
  const less = Object.entries(requested).map(([name, amount]) => [name, subtractQuantities(used[name] ?? '0', amount)]);
  return {
    ...quota,
    status: { ...(quota['status'] as JsonObject), used: { ...used, ...(Object.fromEntries(less) as ResourceList) } },
  };
}
