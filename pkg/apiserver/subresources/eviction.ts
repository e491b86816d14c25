import { at } from '../../api/behavior.ts';
import { numberAt } from '../../api/columns.ts';
import { invalid } from '../../api/field-errors.ts';
import { formatTime } from '../../api/meta/time.ts';
import { findCondition, isConditionTrue, setCondition, type ConditionLike } from '../../api/meta/conditions.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import { SelectorError, selectorMatches, type Labels } from '../../api/selectors/label-selector.ts';
import type { LabelSelector } from '../../generated/types/meta-v1.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { must } from '../../base/assert.ts';
import { admit, mutate } from '../objects/write-steps.ts';
import { decodeBody, type ExpectedKind } from '../objects/decode.ts';
import type { ApiResponse } from '../responses/exchange.ts';
import { creationAttributes } from '../objects/creation.ts';
import { keyFor, storageOf, type Target } from '../objects/target.ts';
import { checkPreconditions, deleteObject, type Deleted } from '../objects/deletion.ts';
import { checkedDeleteOptions, ignoreReadErrorField, type DeleteOptions } from '../objects/delete-options.ts';
import { checkNamespace, metaText } from '../contracts/object-meta.ts';
import { statusMetadata } from '../contracts/status.ts';
import {
  ApiError,
  badRequest,
  forbiddenRequest,
  invalidObject,
  notFound,
  tooManyRequests,
} from '../contracts/api-error.ts';
import { parseWriteOptions } from '../objects/request-options.ts';
import { builtInSchema } from '../resources/kind-schema.ts';
import { typeNameOf } from '../../api/codec/find-type.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { Stored } from '../storage/storage.ts';
import type { Subresource } from './subresource.ts';
import type { Features } from '../../api/features/features.ts';

function evictionKind(features: Features): ExpectedKind {
  const schema = builtInSchema(must(typeNameOf('policy', 'v1', 'Eviction'), 'Eviction is a built-in kind'), features);
  return { group: 'policy', version: 'v1', olderVersion: 'v1beta1', kind: 'Eviction', schema };
}

const budgets = { group: 'policy', resource: 'poddisruptionbudgets', qualified: 'poddisruptionbudgets.policy' };
/** Error messages name the kind, not the resource. */
const budgetKind = { group: 'policy', resource: 'poddisruptionbudget', qualified: 'poddisruptionbudget.policy' };

/**
 * `disruptedPods` keeps evicted pods until the disruption controller has seen them. More than this many means that the
 * controller is not running.
 */
const disruptedPodsMax = 2000;
/** Matches upstream. An attempt fails only if another client has changed the pod. */
const attemptsMax = 20;
const rejection = "Cannot evict pod as it would violate the pod's disruption budget.";

/** Pods that are not running can be evicted regardless of the budget. */
function needsNoBudget(pod: JsonObject): boolean {
  const phase = at(pod, 'status', 'phase');
  return phase === 'Succeeded' || phase === 'Failed' || phase === 'Pending' || isLeaving(pod);
}

const isLeaving = (pod: JsonObject): boolean => typeof metadataOf(pod)['deletionTimestamp'] === 'string';

const isReady = (pod: JsonObject): boolean => isConditionTrue(conditionsOf(pod, 'status', 'conditions'), 'Ready');

async function budgetsOf(target: Target, pod: JsonObject): Promise<readonly Stored[]> {
  const resource = storedAt(budgets.group, budgets.resource);
  const labels = metadataOf(pod)['labels'] as Labels | undefined;
  const { items } = await target.server.storage.list(resource, { namespace: target.namespace, match: 'latest' });
  return items.filter(({ object }) => protects(at(object, 'spec', 'selector'), labels));
}

/** An invalid selector from an older cluster matches nothing, so that it does not block every eviction. */
function protects(selector: JsonValue | undefined, labels: Labels | undefined): boolean {
  try {
    return isJsonObject(selector) && selectorMatches(selector as LabelSelector, labels);
  } catch (err) {
    if (err instanceof SelectorError) return false;
    throw err;
  }
}

/**
 * Reports whether an unready pod can be evicted without using up the budget: its policy allows it, or enough pods are
 * healthy.
 */
function canEvictUnready(budget: JsonObject, pod: JsonObject): boolean {
  if (isReady(pod)) return false;
  if (at(budget, 'spec', 'unhealthyPodEvictionPolicy') === 'AlwaysAllow') return true;
  const desired = numberAt(budget, 'status', 'desiredHealthy');
  return desired > 0 && numberAt(budget, 'status', 'currentHealthy') >= desired;
}

function stillProcessed(budget: string): ApiError {
  return tooManyRequests(rejection, 10, [
    { reason: 'DisruptionBudget', message: `The disruption budget ${budget} is still being processed by the server.` },
  ]);
}

/** Returns the budget with one disruption less. Throws 403 and 429. */
function takeDisruption(budget: JsonObject, podName: string, now: string, features: Features): JsonObject {
  const name = metaText(budget, 'name');
  const allowed = numberAt(budget, 'status', 'disruptionsAllowed');
  if (numberAt(budget, 'status', 'observedGeneration') < numberAt(budget, 'metadata', 'generation'))
    throw stillProcessed(name);
  const because = (reason: string): readonly JsonObject[] | undefined =>
    features.atLeast('1.37')
      ? [
          {
            reason: 'DisruptionBudget',
            message: `The disruption budget ${name} does not allow evicting pods currently: ${reason}`,
          },
        ]
      : undefined;
  if (allowed < 0)
    throw forbiddenRequest(
      budgetKind,
      name,
      'pdb disruptions allowed is negative',
      because('pdb disruptions allowed is negative'),
    );
  const disrupted = at(budget, 'status', 'disruptedPods');
  const pods = isJsonObject(disrupted) ? disrupted : {};
  if (Object.keys(pods).length > disruptedPodsMax) {
    throw forbiddenRequest(
      budgetKind,
      name,
      'DisruptedPods map too big - too many evictions not confirmed by PDB controller',
      because('too many pending evictions not confirmed by PDB controller'),
    );
  }
  if (allowed === 0)
    throw tooManyRequests(rejection, 0, [{ reason: 'DisruptionBudget', message: disruptionDeniedText(budget, name) }]);
  const status: JsonObject = {
    ...(budget['status'] as JsonObject),
    disruptionsAllowed: allowed - 1,
    disruptedPods: { ...pods, [podName]: now },
  };
  return { ...budget, status: allowed > 1 ? status : { ...status, conditions: exhausted(status, now) } };
}

const allowedCondition = 'DisruptionAllowed';
const conditionsOf = (object: JsonObject, ...path: readonly string[]): readonly ConditionLike[] =>
  (at(object, ...path) ?? []) as unknown as readonly ConditionLike[];

/**
 * Returns why the budget allows no disruption. After a failed sync its numbers are not up to date and are not
 * mentioned.
 */
function disruptionDeniedText(budget: JsonObject, name: string): string {
  const [desired, current] = [
    numberAt(budget, 'status', 'desiredHealthy'),
    numberAt(budget, 'status', 'currentHealthy'),
  ];
  const {
    status,
    reason = '',
    message = '',
  } = findCondition(conditionsOf(budget, 'status', 'conditions'), allowedCondition) ?? {};
  const hasMessage = status === 'False' && message !== '';
  const rejected = `The disruption budget ${name} does not allow evicting pods currently`;
  if (hasMessage && reason === 'SyncFailed') return `${rejected} because it failed sync: ${message}`;
  if (current <= desired)
    return `The disruption budget ${name} needs ${String(desired)} healthy pods and has ${String(current)} currently`;
  return hasMessage ? `${rejected} (${reason}): ${message}` : rejected;
}

function exhausted(status: JsonObject, now: string): JsonValue {
  const condition = {
    type: allowedCondition,
    status: 'False',
    observedGeneration: numberAt(status, 'observedGeneration'),
    lastTransitionTime: now,
    reason: 'InsufficientPods',
    message: '',
  };
  return setCondition<ConditionLike>(conditionsOf(status, 'conditions'), condition) as unknown as JsonValue;
}

/**
 * Why a pod may be evicted. With `exactly`, the decision holds only for the pod as it was read, since it may become
 * ready a moment later.
 */
type EvictionGrant =
  | { readonly kind: 'granted'; readonly exactly: boolean; readonly budget?: string }
  | { readonly kind: 'severalBudgets' };

/** Takes a disruption from the budget of the pod if it needs one. Throws 403 and 429. */
async function grantEviction(target: Target, { object: pod }: Stored, dryRun: boolean): Promise<EvictionGrant> {
  if (needsNoBudget(pod))
    return { kind: 'granted', exactly: at(pod, 'status', 'phase') === 'Pending' && !isLeaving(pod) };
  const [budget, ...others] = await budgetsOf(target, pod);
  if (others.length > 0) return { kind: 'severalBudgets' };
  if (budget === undefined) return { kind: 'granted', exactly: false };
  if (canEvictUnready(budget.object, pod)) return { kind: 'granted', exactly: true, budget: budget.key.name };
  const now = formatTime(target.server.clock.nowMs());
  if (dryRun) takeDisruption(budget.object, target.name, now, target.server.table.features);
  else {
    const resource = storedAt(budgets.group, budgets.resource);
    await target.server.storage.update(resource, budget.key, (current) => {
      if (current === undefined) throw notFound(budgets, budget.key.name);
      return takeDisruption(current.object, target.name, now, target.server.table.features);
    });
  }
  return { kind: 'granted', exactly: false };
}

function optionsOf(eviction: JsonObject, dryRun: boolean): DeleteOptions {
  const given = isJsonObject(eviction['deleteOptions']) ? eviction['deleteOptions'] : {};
  const hasDryRun = Array.isArray(given['dryRun']) && given['dryRun'].length > 0;
  return checkedDeleteOptions(dryRun && !hasDryRun ? { ...given, dryRun: ['All'] } : given);
}

/**
 * Adds the DisruptionTarget condition before the deletion, so that controllers immediately stop counting the pod as
 * healthy. Returns the pod's new state. Throws 409 if the pod does not match the preconditions in `options`.
 */
async function markEvicted(target: Target, options: DeleteOptions): Promise<Stored> {
  const now = formatTime(target.server.clock.nowMs());
  const condition = {
    type: 'DisruptionTarget',
    status: 'True',
    lastProbeTime: null,
    lastTransitionTime: now,
    reason: 'EvictionByEvictionAPI',
    message: 'Eviction API: evicting',
  };
  return await target.server.storage.update(storageOf(target), keyFor(target, target.name), (current) => {
    if (current === undefined) throw notFound(target.served, target.name);
    checkPreconditions(target.served, target.name, current, options);
    const before = conditionsOf(current.object, 'status', 'conditions');
    const observedGeneration = findCondition(before, condition.type)?.observedGeneration;
    const conditions = setCondition(before, { ...condition, ...(observedGeneration && { observedGeneration }) });
    return {
      ...current.object,
      status: { ...(current.object['status'] as JsonObject), conditions: conditions as unknown as JsonValue },
    };
  });
}

/**
 * Deletes the pod that was read. Throws 409 if it was replaced, or if it changed when the decision required that it not
 * change.
 */
async function removePod(target: Target, pod: Stored, given: DeleteOptions, exactly: boolean): Promise<Deleted> {
  const options = {
    ...given,
    uid: given.uid ?? metaText(pod.object, 'uid'),
    resourceVersion: given.resourceVersion ?? (exactly ? String(pod.revision) : undefined),
  };
  const marked = options.dryRun ? pod : await markEvicted(target, options);
  const resourceVersion =
    options.resourceVersion === undefined || options.dryRun ? options.resourceVersion : String(marked.revision);
  const deletion = { isAdmitted: true };
  return deleteObject({ ...target, subresource: '' }, target.name, { ...options, resourceVersion }, deletion);
}

/** Handles POST to pods/eviction: deletes the pod if its disruption budget allows it. */
async function evict(target: Target): Promise<ApiResponse> {
  const { exchange, server, name, representation } = target;
  const write = parseWriteOptions(exchange.info.query, 'CreateOptions');
  const expected = evictionKind(server.table.features);
  const decoded = checkNamespace(await decodeBody(exchange, expected, write.fieldValidation), true, target.namespace);
  const attributes = creationAttributes(target, name, decoded, write);
  const eviction = await mutate(server, attributes, decoded);
  if (metaText(eviction, 'name') !== name) throw badRequest('name in URL does not match name in Eviction object');
  // An eviction reads the pod, so the option for objects that cannot be decoded does not apply.
  if (at(eviction, 'deleteOptions', ignoreReadErrorField) === true) {
    const detail = 'can not be set for pod eviction, try after removing the option';
    throw invalidObject('policy', 'Eviction', name, [invalid(`deleteOptions.${ignoreReadErrorField}`, true, detail)]);
  }
  await admit(server, { ...attributes, object: eviction });
  return created(representation, await evictPod(target, optionsOf(eviction, write.dryRun)));
}

/** Returns the Status to send. Retries if the pod changed in a way that invalidates the decision. */
async function evictPod(target: Target, options: DeleteOptions): Promise<JsonObject> {
  for (let attempt = 1; ; attempt++) {
    const pod = await target.server.storage.get(storageOf(target), keyFor(target, target.name));
    if (pod === undefined) throw notFound(target.served, target.name);
    checkPreconditions(target.served, target.name, pod, options);
    const leave = await grantEviction(target, pod, options.dryRun);
    if (leave.kind === 'severalBudgets') throw severalBudgets();
    try {
      const { object } = await removePod(target, pod, options, leave.exactly);
      const metadata = statusMetadata(metaText(object, 'resourceVersion'), target.server.table.features);
      return { metadata, status: 'Success', code: 201 };
    } catch (err) {
      const hasChanged = err instanceof ApiError && err.reason === 'Conflict' && options.resourceVersion === undefined;
      if (!hasChanged || attempt === attemptsMax) throw err;
      if (leave.budget !== undefined) throw stillProcessed(leave.budget);
    }
  }
}

/** Upstream gives this error no reason. */
function severalBudgets(): ApiError {
  const message = 'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.';
  return new ApiError(500, '', message);
}

function created({ format, pretty }: Target['representation'], outcome: JsonObject): ApiResponse {
  return {
    kind: 'object',
    status: 201,
    object: { kind: 'Status', apiVersion: 'v1', metadata: {}, ...outcome },
    representation: { format, pretty },
  };
}

export function evictionSubresource(): Subresource {
  return { create: evict };
}
