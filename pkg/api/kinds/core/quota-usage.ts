/**
 * The usage of quotas by objects. Shared by the API server and the quota controller, so that both compute the same
 * sums.
 */
import type { JsonObject } from '../../../base/json.ts';
import type {
  Container,
  Pod,
  PersistentVolumeClaim,
  ResourceQuota,
  Service,
} from '../../../generated/types/core-v1.ts';
import type { DeviceClass, ResourceClaim } from '../../../generated/types/resource-v1.ts';
import { classPrefix, extendedClaimAnnotation, resourceOfRequest } from '../../extended-claims.ts';
import type { Features } from '../../features/features.ts';
import {
  addQuantities,
  isWholeQuantity,
  maxQuantity,
  parseQuantity,
  quantityOfInteger,
  quantityToInteger,
} from '../../quantity.ts';
import { podLimits, podRequests, qosClass, type ResourceList } from '../../resources.ts';
import { storageClassOf } from './persistent-volume-claim.ts';
import { isNativeResource } from './resource-names.ts';

const podOf = (object: JsonObject): Pod => object as Pod;

/** Returns a name such as `pods` or `deployments.apps`. */
function qualifiedResource(group: string, resource: string): string {
  return group === '' ? resource : `${resource}.${group}`;
}

/** Resources that no quota counts: events, and those that are never stored. */
const uncounted = new Set([
  'bindings',
  'events',
  'events.events.k8s.io',
  'localsubjectaccessreviews.authorization.k8s.io',
]);

/** The inputs for computing usage, other than the object. */
export interface UsageContext {
  /** For ResourceClaims. */
  readonly classes?: readonly DeviceClass[];
  /** The pods that a ResourceClaim may belong to. */
  readonly pods?: readonly Pod[];
  /** Needed for pods that are being deleted. */
  readonly nowMs?: number;
  /** For pods that are being resized. */
  readonly features: Features;
}

/** Returns the usage of one object, by the resource names of quotas. */
export function quotaUsageOf(group: string, resource: string, object: JsonObject, context: UsageContext): ResourceList {
  const qualified = qualifiedResource(group, resource);
  if (uncounted.has(qualified)) return {};
  const counts: ResourceList = { [`count/${qualified}`]: '1' };
  if (qualified === deviceClaims) return { ...counts, ...deviceUsage(object as ResourceClaim, context) };
  if (group !== '') return counts;
  switch (resource) {
    case 'pods':
      return { ...counts, ...podUsage(podOf(object), context) };
    case 'services':
      return { ...counts, ...serviceUsage(object as Service) };
    case 'persistentvolumeclaims':
      return { ...counts, ...claimUsage(object as PersistentVolumeClaim) };
    case 'secrets':
    case 'configmaps':
    case 'resourcequotas':
    case 'replicationcontrollers':
      return { ...counts, [resource]: '1' };
    default:
      return counts;
  }
}

function podUsage(pod: Pod, { nowMs, features }: UsageContext): ResourceList {
  // Finished pods count only for count/pods, and so do those that should be gone, as on a lost node.
  if (pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed') return {};
  const { deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
  if (
    nowMs !== undefined &&
    deletionTimestamp !== undefined &&
    deletionGracePeriodSeconds !== undefined &&
    nowMs > Date.parse(deletionTimestamp) + Number(deletionGracePeriodSeconds) * 1000
  )
    return {};
  const options = { withStatusAs: features.version };
  return { pods: '1', ...computeUsage(podRequests(pod, options), podLimits(pod, options)) };
}

/** Returns requests under their name and requests.NAME, and limits under limits.NAME. */
function computeUsage(requests: ResourceList, limits: ResourceList): ResourceList {
  const usage: Record<string, string> = {};
  for (const [name, value] of Object.entries(requests)) {
    const plain = name === 'cpu' || name === 'memory' || name === 'ephemeral-storage' || name.startsWith('hugepages-');
    if (plain) usage[name] = value;
    if (plain || !isNativeResource(name)) usage[`requests.${name}`] = value;
  }
  for (const [name, value] of Object.entries(limits)) {
    if (name === 'cpu' || name === 'memory' || name === 'ephemeral-storage') usage[`limits.${name}`] = value;
  }
  return usage;
}

function serviceUsage({ spec }: Service): ResourceList {
  const ports = String(spec?.ports?.length ?? 0);
  const balancer = spec?.type === 'LoadBalancer';
  const usage: Record<string, string> = {
    services: '1',
    'services.nodeports': '0',
    'services.loadbalancers': balancer ? '1' : '0',
  };
  if (spec?.type === 'NodePort') usage['services.nodeports'] = ports;
  if (balancer)
    usage['services.nodeports'] =
      spec?.allocateLoadBalancerNodePorts === false
        ? String(spec.ports?.filter((port) => (port.nodePort ?? 0) !== 0).length ?? 0)
        : ports;
  return usage;
}

/**
 * Returns whole bytes, as quotas require. An expanded PVC counts with its allocated size, even if it now requests less.
 */
function claimedStorage({ spec, status }: PersistentVolumeClaim): string | undefined {
  const storageRequest = spec?.resources?.requests?.['storage'] as string | undefined;
  if (storageRequest === undefined) return undefined;
  const larger = maxQuantity(
    storageRequest,
    (status?.allocatedResources?.['storage'] as string | undefined) ?? storageRequest,
  );
  return isWholeQuantity(larger) ? larger : quantityOfInteger(quantityToInteger(larger), parseQuantity(larger).format);
}

function claimUsage(claim: PersistentVolumeClaim): ResourceList {
  const storage = claimedStorage(claim);
  const name = storageClassOf(claim);
  const usage: Record<string, string> = { persistentvolumeclaims: '1' };
  if (storage !== undefined) usage['requests.storage'] = storage;
  if (name !== '') {
    usage[`${name}.storageclass.storage.k8s.io/persistentvolumeclaims`] = '1';
    if (storage !== undefined) usage[`${name}.storageclass.storage.k8s.io/requests.storage`] = storage;
  }
  return usage;
}

const deviceClaims = 'resourceclaims.resource.k8s.io';
const perDeviceClass = '.deviceclass.resource.k8s.io/devices';
/** The most devices that one claim can get. */
const allocatedDevicesMax = 32;

/** Whether a quota limits devices by the name under which pods request them, such as requests.example.com/gpu. */
const isRequestedDevice = (name: string): boolean => name.startsWith('requests.') && name.includes('/');

/**
 * Returns the highest number of devices per class that the requests can get; alternatives count with the largest one.
 * Each device also counts as the resources by which pods can request it. A claim that was made for such a request does not
 * repeat the name that its pod counts already.
 */
function deviceUsage(claim: ResourceClaim, { classes = [], pods = [] }: UsageContext): ResourceList {
  const isExtended = claim.metadata.annotations?.[extendedClaimAnnotation] === 'true';
  const owner = claim.metadata.ownerReferences?.find(({ controller }) => controller === true);
  const pod = isExtended ? pods.find(({ metadata }) => metadata.uid === owner?.uid) : undefined;
  const namesOf = (className: string, request: string): readonly string[] => {
    const own = classes.find(({ metadata }) => metadata.name === className)?.spec.extendedResourceName;
    const counted = pod === undefined ? undefined : resourceOfRequest(pod.spec, request);
    return [
      `${className}${perDeviceClass}`,
      ...[`${classPrefix}${className}`, own ?? '']
        .filter((name) => name !== '' && name !== counted)
        .map((name) => `requests.${name}`),
    ];
  };
  const devices: Record<string, number> = {};
  for (const { name: request, exactly, firstAvailable = [] } of claim.spec.devices?.requests ?? []) {
    const most: Record<string, number> = {};
    for (const { deviceClassName, allocationMode, count = 1 } of exactly === undefined ? firstAvailable : [exactly])
      for (const name of namesOf(deviceClassName, request))
        most[name] = Math.max(most[name] ?? 0, allocationMode === 'All' ? allocatedDevicesMax : count);
    for (const [name, count] of Object.entries(most)) devices[name] = (devices[name] ?? 0) + count;
  }
  return Object.fromEntries(Object.entries(devices).map(([name, count]) => [name, String(count)]));
}

/** Reports whether objects of this kind can use a quota's resource name. */
export function canUse(group: string, resource: string, name: string): boolean {
  const qualified = qualifiedResource(group, resource);
  if (uncounted.has(qualified)) return false;
  if (name === `count/${qualified}`) return true;
  if (qualified === deviceClaims) return name.endsWith(perDeviceClass) || isRequestedDevice(name);
  if (group !== '') return false;
  switch (resource) {
    case 'pods': {
      const base = name.replace(/^(requests|limits)\./, '');
      return (
        name === 'pods' ||
        ['cpu', 'memory', 'ephemeral-storage'].includes(base) ||
        base.startsWith('hugepages-') ||
        isRequestedDevice(name)
      );
    }
    case 'services':
      return name === 'services' || name.startsWith('services.');
    case 'persistentvolumeclaims':
      return (
        name === 'persistentvolumeclaims' ||
        name === 'requests.storage' ||
        name.includes('.storageclass.storage.k8s.io/')
      );
    default:
      return name === resource;
  }
}

const constrained = new Set(['cpu', 'memory', 'requests.cpu', 'requests.memory', 'limits.cpu', 'limits.memory']);

/**
 * Returns an error message when a quota on CPU or memory exists and a container does not set the resource; undefined
 * otherwise.
 */
export function missingResources(pod: Pod, names: readonly string[]): string | undefined {
  const required = names.filter((name) => constrained.has(name)).sort();
  if (
    Object.keys(pod.spec.resources?.requests ?? {}).length > 0 ||
    Object.keys(pod.spec.resources?.limits ?? {}).length > 0
  )
    return undefined;
  const missing = new Map<string, string[]>();
  const check = (container: Container): void => {
    const usage = computeUsage(
      (container.resources?.requests ?? {}) as ResourceList,
      (container.resources?.limits ?? {}) as ResourceList,
    );
    for (const name of required) {
      if (usage[name] === undefined) missing.set(name, [...(missing.get(name) ?? []), container.name]);
    }
  };
  (pod.spec.containers ?? []).forEach(check);
  pod.spec.initContainers?.forEach(check);
  if (missing.size === 0) return undefined;
  return `must specify ${required
    .filter((name) => missing.has(name))
    .map((name) => `${name} for: ${[...new Set(missing.get(name))].sort().join(',')}`)
    .join('; ')}`;
}

interface ScopeTerm {
  readonly scopeName: string;
  readonly operator: string;
  readonly values?: readonly string[] | undefined;
}

/** Reports whether a quota with scopes applies to the object. Scopes exist for pods, and one for claims. */
export function inScope(quota: ResourceQuota, group: string, resource: string, object: JsonObject): boolean {
  const terms: readonly ScopeTerm[] = [
    ...(quota.spec?.scopes ?? []).map((scopeName) => ({ scopeName, operator: 'Exists' })),
    ...((quota.spec?.scopeSelector?.matchExpressions ?? []) as readonly ScopeTerm[]),
  ];
  if (terms.length === 0) return true;
  if (group !== '') return false;
  if (resource === 'persistentvolumeclaims')
    return terms.every((term) => claimInScope(object as PersistentVolumeClaim, term));
  return resource === 'pods' && terms.every((term) => podInScope(podOf(object), term));
}

function nameMatches(name: string, { operator, values = [] }: ScopeTerm): boolean {
  if (operator === 'In') return name !== '' && values.includes(name);
  if (operator === 'NotIn') return name === '' || !values.includes(name);
  return operator === 'Exists' ? name !== '' : name === '';
}

/** A claim that changes its attributes class counts for both classes. */
function claimInScope({ spec, status }: PersistentVolumeClaim, term: ScopeTerm): boolean {
  if (term.scopeName !== 'VolumeAttributesClass') return false;
  const names = [
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ].filter((name) => name !== undefined && name !== '');
  return (names.length === 0 ? [''] : names).some((name) => nameMatches(name ?? '', term));
}

function podInScope(pod: Pod, term: ScopeTerm): boolean {
  switch (term.scopeName) {
    case 'Terminating':
      return pod.spec.activeDeadlineSeconds !== undefined;
    case 'NotTerminating':
      return pod.spec.activeDeadlineSeconds === undefined;
    case 'BestEffort':
      return qosClass(pod) === 'BestEffort';
    case 'NotBestEffort':
      return qosClass(pod) !== 'BestEffort';
    case 'PriorityClass':
      return nameMatches(pod.spec.priorityClassName ?? '', term);
    case 'CrossNamespacePodAffinity':
      return crossesNamespaces(pod);
    default:
      return false;
  }
}

function crossesNamespaces(pod: Pod): boolean {
  const terms = [pod.spec.affinity?.podAffinity, pod.spec.affinity?.podAntiAffinity].flatMap((affinity) => [
    ...(affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map((item) => item.podAffinityTerm),
  ]);
  return terms.some((term) => (term.namespaces ?? []).length > 0 || term.namespaceSelector !== undefined);
}

export function addUsage(used: ResourceList, requested: ResourceList): ResourceList {
  const sum: Record<string, string> = { ...used };
  for (const [name, value] of Object.entries(requested))
    sum[name] = sum[name] === undefined ? value : addQuantities(sum[name], value);
  return sum;
}
