/** Validation of updates of a pod's status by kubelets and the scheduler. */
import type {
  Container,
  ContainerStatus,
  ContainerUser,
  Pod,
  PodSpec,
  PodStatus,
  ResourceStatus,
} from '../../../generated/types/core-v1.ts';
import { checkIp } from '../../addresses.ts';
import type { FieldError } from '../../behavior.ts';
import {
  duplicate,
  forbidden,
  immutable,
  invalid,
  invalidAll,
  notSupported,
  required,
  tooLong,
  valueNotFound,
} from '../../field-errors.ts';
import { checkDns1123Label, checkDns1123Subdomain, checkQualifiedName } from '../../names.ts';
import { afterExit, mayRestartAll } from '../../restart-rules.ts';
import { byteLength } from '../../text.ts';
import { addressFamilyErrors } from './dual-stack.ts';
import { podAnnotationUpdateErrors } from './pod-annotations.ts';
import { isStandardContainerResource, resourceValueErrors } from './resource-names.ts';
import { idErrors } from './security-validation.ts';
import { searched } from '../../list-search.ts';
import type { Features } from '../../features/features.ts';
import { parseQuantity } from '../../quantity.ts';

const lists = ['containerStatuses', 'initContainerStatuses', 'ephemeralContainerStatuses'] as const;
type StatusList = (typeof lists)[number];

export function validatePodStatus(pod: Pod, old: Pod, features: Features): readonly FieldError[] {
  const { status = {}, spec } = pod;
  const before = old.status ?? {};
  return [
    ...podAnnotationUpdateErrors(pod, old),
    ...conditionErrors(status),
    ...nominationErrors(status.nominatedNodeName, old, features),
    ...generationErrors(status.observedGeneration, 'status.observedGeneration'),
    ...immutable('status.qosClass', status.qosClass, before.qosClass),
    ...lists.flatMap((list) => transitionErrors(status, old, list, features)),
    ...claimErrors(status, spec),
    ...extendedClaimErrors(status, spec),
    ...extraResourceErrors(status, spec),
    ...addressListErrors(status.podIPs, before.podIPs, 'status.podIPs'),
    ...hostAddressErrors(status, before),
    ...lists.flatMap((list) => userErrors(status, spec, list, features)),
    ...lists.flatMap((list) => deviceErrors(status, spec, list, features)),
  ];
}

const generationErrors = (generation: number | undefined, field: string): readonly FieldError[] =>
  (generation ?? 0) < 0 ? [invalid(field, generation, 'must be a non-negative integer')] : [];

const systemConditions = new Set(['PodScheduled', 'Ready', 'Initialized']);

function conditionErrors({ conditions = [] }: PodStatus): readonly FieldError[] {
  return conditions.flatMap(({ type, observedGeneration }, index) => {
    const path = `status.conditions[${String(index)}]`;
    return [
      ...generationErrors(observedGeneration, `${path}.observedGeneration`),
      ...(systemConditions.has(type) ? [] : invalidAll(`${path}.Type`, type, checkQualifiedName(type))),
    ];
  });
}

function nominationErrors(name = '', { spec, status }: Pod, features: Features): readonly FieldError[] {
  const field = 'status.nominatedNodeName';
  if (name === '' || name === status?.nominatedNodeName) return [];
  return [
    ...invalidAll(field, name, checkDns1123Subdomain(name)),
    ...((spec.nodeName ?? '') === '' || !features.enabled('ClearingNominatedNodeNameAfterBinding')
      ? []
      : [forbidden(field, 'may not be set on pods that are already bound to a node')]),
  ];
}

/** A terminated container that will not be restarted stays terminated. */
function transitionErrors(status: PodStatus, old: Pod, list: StatusList, features: Features): readonly FieldError[] {
  const { containers = [], initContainers = [] } = old.spec;
  const isDebug = list === 'ephemeralContainerStatuses';
  if (!isDebug && mayRestartAll(old)) return [];
  // Without restart rules, the pod's policy applies even to a container that the spec does not have.
  const policy = isDebug || features.enabled('ContainerRestartRules') ? 'Never' : old.spec.restartPolicy;
  const candidates: readonly Container[] = isDebug ? [] : list === 'containerStatuses' ? containers : initContainers;
  return (old.status?.[list] ?? []).flatMap(({ name, state }, index) => {
    const leaves = searched(status[list] ?? []).some((one) => one.name === name && one.state?.terminated === undefined);
    if (state?.terminated === undefined || !leaves) return [];
    if (policy === 'Always' || (policy === 'OnFailure' && state.terminated.exitCode !== 0)) return [];
    const container = searched(candidates).find((one) => one.name === name);
    if (container !== undefined && afterExit(old, container, state.terminated.exitCode ?? 0) !== 'stay') return [];
    return [forbidden(`status.${list}[${String(index)}].state`, 'may not be transitioned to non-terminated state')];
  });
}

function claimErrors(
  { resourceClaimStatuses = [] }: PodStatus,
  { resourceClaims = [] }: PodSpec,
): readonly FieldError[] {
  const seen = new Set<string>();
  return resourceClaimStatuses.flatMap(({ name, resourceClaimName }, index) => {
    const path = `status.resourceClaimStatuses[${String(index)}]`;
    const errors: FieldError[] = searched(resourceClaims).some((claim) => claim.name === name)
      ? []
      : [invalid(`${path}.name`, name, 'must match the name of an entry in `spec.resourceClaims`')];
    if (seen.has(name)) errors.push(duplicate(`${path}.name`, name));
    seen.add(name);
    return resourceClaimName === undefined
      ? errors
      : [...errors, ...invalidAll(`${path}.name`, resourceClaimName, checkDns1123Subdomain(resourceClaimName))];
  });
}

/** Validates the resources that the pod's devices add to it, and to its containers. */
function extraResourceErrors(
  status: PodStatus,
  { containers = [], initContainers = [] }: PodSpec,
): readonly FieldError[] {
  const errors: FieldError[] = [];
  const names = new Set(['', ...[...initContainers, ...containers].map(({ name }) => name)]);
  const seen = new Set<string>();
  for (const [index, entry] of (status.extraNodeAllocatableResources ?? []).entries()) {
    const field = `status.extraNodeAllocatableResources[${index}]`;
    const { containerName = '' } = entry;
    if (!names.has(containerName)) errors.push(valueNotFound(`${field}.containerName`, containerName));
    if (seen.has(containerName)) errors.push(duplicate(field, { containerName }));
    seen.add(containerName);
    if (Object.keys(entry.limits ?? {}).length === 0) errors.push(required(`${field}.limits`));
    for (const part of ['requests', 'limits'] as const) {
      for (const [name, amount] of Object.entries(entry[part] ?? {})) {
        const path = `${field}.${part}[${name}]`;
        if (!isStandardContainerResource(name))
          errors.push(invalid(path, name, 'must be a node allocatable resource name'));
        errors.push(...resourceValueErrors(name, amount, path));
      }
    }
  }
  return errors;
}

/** Validates the claim for devices that were requested as extended resources. */
function extendedClaimErrors(
  { extendedResourceClaimStatus: claim }: PodStatus,
  { containers = [], initContainers = [] }: PodSpec,
): readonly FieldError[] {
  if (claim === undefined) return [];
  const field = 'status.extendedResourceClaimStatus';
  const places = 'spec.initContainers.resources.requests or spec.containers.resources.requests';
  const mappings = claim.requestMappings ?? [];
  const errors: FieldError[] =
    mappings.length === 0 ? [required(`${field}.requestMappings`, 'at least one request mapping is required')] : [];
  const seen = new Set<string>();
  mappings.forEach(({ containerName, resourceName, requestName }, index) => {
    const path = `${field}.requestMappings[${String(index)}]`;
    const container = [...initContainers, ...containers].findLast(({ name }) => name === containerName);
    if (container === undefined)
      errors.push(
        invalid(
          `${path}.containerName`,
          containerName,
          'must match the name of an entry in spec.initContainers.name or spec.containers.name',
        ),
      );
    else if (!Object.hasOwn(container.resources?.requests ?? {}, resourceName))
      errors.push(
        invalid(`${path}.resourceName`, resourceName, `must match the extended resource name of an entry in ${places}`),
      );
    errors.push(...invalidAll(`${field}.requestName`, requestName, checkDns1123Label(requestName)));
    const key = JSON.stringify([containerName, resourceName, requestName]);
    if (seen.has(key))
      errors.push(
        duplicate(`${path}.containerName`, containerName),
        duplicate(`${path}.resourceName`, resourceName),
        duplicate(`${path}.requestName`, requestName),
      );
    seen.add(key);
  });
  const name = claim.resourceClaimName ?? '';
  return [
    ...errors,
    ...(name === ''
      ? [required(`${field}.resourceClaimName`)]
      : invalidAll(`${field}.resourceClaimName`, name, checkDns1123Subdomain(name))),
  ];
}

interface Address {
  readonly ip: string;
}

/** Validates a list with one address per family. Addresses that the old list has are not checked. */
function addressListErrors(
  list: readonly Address[] = [],
  before: readonly Address[] = [],
  field: string,
): readonly FieldError[] {
  return [
    ...list.flatMap(({ ip }, index) =>
      searched(before).some((entry) => entry.ip === ip)
        ? []
        : invalidAll(`${field}[${String(index)}]`, ip, checkIp(ip)),
    ),
    ...addressFamilyErrors(
      field,
      list.map(({ ip }) => ip),
    ),
  ];
}

function hostAddressErrors({ hostIP = '', hostIPs = [] }: PodStatus, before: PodStatus): readonly FieldError[] {
  const first = hostIPs[0]?.ip;
  return [
    ...(first !== undefined && first !== hostIP
      ? [invalid('status.hostIPs[0].ip', first, 'must be equal to `hostIP`')]
      : []),
    ...addressListErrors(hostIPs, before.hostIPs, 'status.hostIPs'),
  ];
}

const statusesOf = (status: PodStatus, list: StatusList): readonly ContainerStatus[] => status[list] ?? [];

/** A runtime can report any uid_t, although a pod cannot request one above 2^31 - 1. */
const reportedUidMax = 2 ** 32 - 1;

/** Validates the user of a container's first process. */
function userErrors(status: PodStatus, spec: PodSpec, list: StatusList, features: Features): readonly FieldError[] {
  return statusesOf(status, list).flatMap(({ user }: { readonly user?: ContainerUser | undefined }, index) => {
    const field = `status.${list}[${String(index)}].user.linux`;
    const linux = user?.linux;
    if (linux === undefined) return [];
    if (spec.os?.name === 'windows') return [forbidden(field, 'cannot be set for a windows pod')];
    return [
      ...idErrors(linux.uid, `${field}.uid`, features.atLeast('1.37') ? reportedUidMax : undefined),
      ...idErrors(linux.gid, `${field}.gid`),
      ...(linux.supplementalGroups ?? []).flatMap((group, place) =>
        idErrors(group, `${field}.supplementalGroups[${String(place)}]`),
      ),
    ];
  });
}

/** Validates the health of a container's devices. Debug containers have none. */
function deviceErrors(status: PodStatus, spec: PodSpec, list: StatusList, features: Features): readonly FieldError[] {
  return statusesOf(status, list).flatMap(({ name, allocatedResourcesStatus: devices = [] }, index) => {
    const field = `status.${list}[${String(index)}].allocatedResourcesStatus`;
    if (list === 'ephemeralContainerStatuses')
      return devices.length === 0 ? [] : [forbidden(field, 'must not be specified in container status')];
    const container = searched(spec[list === 'containerStatuses' ? 'containers' : 'initContainers'])?.find(
      (one) => one.name === name,
    );
    return devices.flatMap((device, place) => [
      ...(container === undefined
        ? []
        : deviceNameErrors(device, container, `${field}[${String(place)}].name`, status, features)),
      ...healthErrors(device, `${field}[${String(place)}].resources`),
    ]);
  });
}

/** Returns the names under which a container reports extended resources that a resource claim provides. */
function extendedClaimNames(
  { name, resources }: Container,
  { extendedResourceClaimStatus: claim }: PodStatus,
): readonly string[] {
  return (searched(claim?.requestMappings) ?? [])
    .filter(
      ({ containerName, resourceName }) =>
        containerName === name &&
        Object.hasOwn(resources?.requests ?? {}, resourceName) &&
        parseQuantity(resources?.requests?.[resourceName] ?? '0').nano !== 0n,
    )
    .map(({ requestName }) => `claim:${claim?.resourceClaimName}/${requestName}`);
}

function deviceNameErrors(
  { name }: ResourceStatus,
  container: Container,
  field: string,
  status: PodStatus,
  features: Features,
): readonly FieldError[] {
  const { resources } = container;
  if (!name.startsWith('claim:'))
    return Object.hasOwn(resources?.requests ?? {}, name)
      ? []
      : [invalid(field, name, "must match one of the container's resource requests")];
  const known = (resources?.claims ?? []).map(
    (claim) => `claim:${claim.name}${(claim.request ?? '') === '' ? '' : `/${claim.request ?? ''}`}`,
  );
  const isExtended = features.atLeast('1.37') && extendedClaimNames(container, status).includes(name);
  if (known.includes(name) || isExtended) return [];
  const format = features.atLeast('1.37')
    ? "as 'claim:<claimName>/<requestName>' when container.resources.claims[*].request is set or 'claim:<claimName>' when it is empty"
    : "in a format 'claim:<claimName>/<request>' or 'claim:<claimName>' if request is empty";
  return [invalid(field, name, `must match one of the container's resource claims ${format}`)];
}

const healthMessageBytesMax = 1024;

function healthErrors({ resources = [] }: ResourceStatus, field: string): readonly FieldError[] {
  return resources.flatMap(({ resourceID, health = '', message }, index) => {
    const path = `${field}[${String(index)}]`;
    const errors: FieldError[] = ['Healthy', 'Unhealthy', 'Unknown'].includes(health)
      ? []
      : [notSupported(`${path}.health`, health, ['Healthy', 'Unhealthy', 'Unknown'])];
    if (message === '') errors.push(required(`${path}.message`, 'must be non-empty if specified'));
    if (byteLength(message ?? '') > healthMessageBytesMax)
      errors.push(tooLong(`${path}.message`, healthMessageBytesMax));
    if (searched(resources).findIndex((other) => other.resourceID === resourceID) < index)
      errors.push(duplicate(`${path}.resourceID`, resourceID));
    return errors;
  });
}
