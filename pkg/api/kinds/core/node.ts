import type { JsonObject } from '../../../base/json.ts';
import type { Node, Taint } from '../../../generated/types/core-v1.ts';
import { checkCidr, cidrWarnings } from '../../addresses.ts';
import { at, behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, nameOf } from '../../columns.ts';
import { duplicate, forbidden, invalid, invalidAll, notSupported, required, tooMany } from '../../field-errors.ts';
import { checkLabelKey, checkLabelValue } from '../../names.ts';
import { findCondition } from '../../meta/conditions.ts';
import { withMembers, mapMember } from '../../strategy.ts';
import { quoteAsGo } from '../../text.ts';
import { rangeFamilyErrors } from './dual-stack.ts';
import { nodeAnnotationErrors } from './node-annotations.ts';
import { resourceValueErrors } from './resource-names.ts';
import { perFeatures, type Features } from '../../features/features.ts';

const effects = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];

export function taintErrors(taints: readonly Taint[] | undefined, field: string): readonly FieldError[] {
  const seen = new Set<string>();
  return (taints ?? []).flatMap((taint, index): readonly FieldError[] => {
    const path = `${field}[${String(index)}]`;
    const effect: string = taint.effect ?? '';
    const valueMessages = checkLabelValue(taint.value ?? '');
    const errors: FieldError[] = [
      ...invalidAll(`${path}.key`, taint.key, checkLabelKey(taint.key)),
      ...(valueMessages.length === 0 ? [] : [invalid(`${path}.value`, taint.value ?? '', valueMessages.join(';'))]),
    ];
    if (effect === '') errors.push(required(`${path}.effect`));
    else if (!effects.includes(effect)) errors.push(notSupported(`${path}.effect`, effect, effects));
    const key = `${taint.key}:${effect}`;
    if (seen.has(key)) {
      const shown = JSON.stringify({
        Key: taint.key,
        Value: taint.value ?? '',
        Effect: effect,
        TimeAdded: taint.timeAdded ?? null,
      });
      errors.push({
        reason: 'FieldValueDuplicate',
        field: path,
        message: `Duplicate value: ${shown}: taints must be unique by key and effect pair`,
      });
    }
    seen.add(key);
    return errors;
  });
}

function cidrErrors(node: Node): readonly FieldError[] {
  const cidrs = node.spec.podCIDRs ?? [];
  return [
    ...cidrs.flatMap((cidr, index) => invalidAll(`spec.podCIDRs[${String(index)}]`, cidr, checkCidr(cidr))),
    ...rangeFamilyErrors('spec.podCIDRs', cidrs),
  ];
}

/** Upstream writes these fields with a dot instead of brackets. */
function amountErrors({ status }: Node): readonly FieldError[] {
  return (['capacity', 'allocatable'] as const).flatMap((list) =>
    Object.entries((status?.[list] ?? {}) as Readonly<Record<string, string>>).flatMap(([name, value]) =>
      resourceValueErrors(name, value, `status.${list}.${name}`),
    ),
  );
}

const featureName = /^[A-Z][a-zA-Z0-9]*(\/[a-zA-Z][a-zA-Z0-9]*)*$/;
const featureNameMax = 253;

/** Validates declaredFeatures of the kubelet: valid names, sorted, without duplicates. */
function featureErrors({ status }: Node): readonly FieldError[] {
  const features = status?.declaredFeatures ?? [];
  return features.flatMap((name, index): readonly FieldError[] => {
    const [path, next] = [`status.declaredFeatures[${String(index)}]`, `status.declaredFeatures[${String(index + 1)}]`];
    const following = features[index + 1];
    const errors: FieldError[] = [];
    if (name.length > featureNameMax)
      errors.push(
        invalid(
          path,
          name,
          `invalid feature name ${quoteAsGo(name)}: must be no more than ${String(featureNameMax)} characters`,
        ),
      );
    else if (!featureName.test(name))
      errors.push(invalid(path, name, `invalid feature name ${quoteAsGo(name)}: ${featureNameForm}`));
    if (following === name) errors.push(duplicate(next, following));
    else if (following !== undefined && following < name)
      errors.push(invalid(next, following, 'list must be sorted alphabetically'));
    return errors;
  });
}

const featureNameForm =
  "must start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes";

/** The field is upstream's. */
function swapErrors({ status }: Node): readonly FieldError[] {
  const capacity = status?.nodeInfo?.swap?.capacity;
  return capacity !== undefined && capacity <= 0
    ? [invalid('metadata.nodeSwapStatus.capacity', capacity, 'must be greater than zero')]
    : [];
}

const annotationErrors = ({ metadata }: Node): readonly FieldError[] =>
  nodeAnnotationErrors(metadata?.annotations, taintErrors);

const preemptionOwnersMax = 20;

function preemptionPolicyErrors({ spec }: Node): readonly FieldError[] {
  const field = 'spec.podPreemptionPolicy.disableResizePreemption';
  const owners = spec.podPreemptionPolicy?.disableResizePreemption ?? [];
  if (owners.length > preemptionOwnersMax) return [tooMany(field, owners.length, preemptionOwnersMax)];
  return owners.flatMap((owner, index) => [
    ...invalidAll(`${field}[${index}]`, owner, checkLabelKey(owner)),
    ...(owners.indexOf(owner) < index ? [duplicate(`${field}[${index}]`, owner)] : []),
  ]);
}

function validate(node: Node): readonly FieldError[] {
  return [
    ...annotationErrors(node),
    ...taintErrors(node.spec.taints, 'metadata.taints'),
    ...amountErrors(node),
    ...swapErrors(node),
    ...featureErrors(node),
    ...cidrErrors(node),
    ...preemptionPolicyErrors(node),
  ];
}

/** Returns the errors for every update, of the object or its status. */
function commonUpdateErrors(node: Node): readonly FieldError[] {
  const addresses = (node.status?.addresses ?? []).map(({ type, address }) => ({ Type: type, Address: address }));
  const seen = new Set<string>();
  return [
    ...annotationErrors(node),
    ...amountErrors(node),
    ...featureErrors(node),
    ...addresses.flatMap((address, index) => {
      const key = JSON.stringify(address);
      if (seen.has(key)) return [duplicate(`status.addresses[${String(index)}]`, address)];
      seen.add(key);
      return [];
    }),
  ];
}

function providerIdError(next: string, features: Features): FieldError {
  const field = 'spec.providerID';
  return features.atLeast('1.37')
    ? invalid(field, undefined, `field cannot be ${next === '' ? 'cleared' : 'modified'} once set`)
    : forbidden(field, 'node updates may not change providerID except from "" to valid');
}

function validateUpdate(object: Node, old: Node, features: Features): readonly FieldError[] {
  const { spec } = object;
  const before = old.spec;
  const [ranges, next] = [before.podCIDRs ?? [], spec.podCIDRs ?? []];
  const changed =
    ranges.length === 0
      ? 0
      : ranges.length === next.length
        ? ranges.filter((range, index) => range !== next[index]).length
        : 1;
  return [
    // Upstream validates the new object twice.
    ...validate(object),
    ...commonUpdateErrors(object),
    ...Array.from({ length: changed }, () =>
      next.length === 0 && features.atLeast('1.38')
        ? invalid('spec.podCIDRs', undefined, 'field cannot be cleared once set')
        : forbidden('spec.podCIDRs', 'node updates may not change podCIDR except from "" to valid'),
    ),
    ...((before.providerID ?? '') !== '' && spec.providerID !== before.providerID
      ? [providerIdError(spec.providerID ?? '', features)]
      : []),
    ...taintErrors(spec.taints, 'metadata.taints'),
    ...((spec.externalID ?? '') === (before.externalID ?? '')
      ? []
      : [forbidden('spec.externalID', 'may not be updated')]),
  ];
}

/** Drops configSource, whose feature was removed. An object that has one keeps it. */
function dropConfig(object: JsonObject, old?: JsonObject): JsonObject {
  return at(old, 'spec', 'configSource') === undefined
    ? mapMember(object, 'spec', (spec) => withMembers(spec, { configSource: undefined }))
    : object;
}

const withoutStatusConfig = (object: JsonObject): JsonObject =>
  mapMember(object, 'status', (status) => withMembers(status, { config: undefined }));

function warnings(object: Node): readonly string[] {
  const { configSource, externalID = '', podCIDRs = [] } = object.spec ?? {};
  return [
    ...(configSource === undefined ? [] : ['spec.configSource: the feature is removed']),
    ...(externalID === '' ? [] : ['spec.externalID: this field is deprecated, and is unused by Kubernetes']),
    ...podCIDRs.flatMap((range, index) => cidrWarnings(range, `spec.podCIDRs[${String(index)}]`)),
  ];
}

/** Sets podCIDR and podCIDRs from each other, and allocatable from capacity. */
function defaults(object: JsonObject): JsonObject {
  const withRanges = mapMember(object, 'spec', (spec) => {
    const one = spec['podCIDR'];
    const list = spec['podCIDRs'];
    // When the two differ, podCIDR is used and the list is replaced.
    if (typeof one === 'string' && one !== '')
      return Array.isArray(list) && list[0] === one ? spec : { ...spec, podCIDRs: [one] };
    return Array.isArray(list) && list.length > 0 ? { ...spec, podCIDR: (list as readonly string[])[0] } : spec;
  });
  return mapMember(withRanges, 'status', (status) =>
    status['allocatable'] === undefined && status['capacity'] !== undefined
      ? { ...status, allocatable: status['capacity'] }
      : status,
  );
}

function statusWord(node: Node): string {
  const ready = findCondition(node.status?.conditions, 'Ready');
  const words = [ready === undefined ? 'Unknown' : ready.status === 'True' ? 'Ready' : 'NotReady'];
  if (node.spec.unschedulable === true) words.push('SchedulingDisabled');
  return words.join(',');
}

function roles(node: Node): string {
  const found = new Set<string>();
  for (const [key, value] of Object.entries(node.metadata.labels ?? {})) {
    if (key.startsWith('node-role.kubernetes.io/')) {
      const role = key.slice('node-role.kubernetes.io/'.length);
      if (role !== '') found.add(role);
    } else if (key === 'kubernetes.io/role' && value !== '') found.add(value);
  }
  return found.size === 0 ? '<none>' : [...found].sort().join(',');
}

const addressOf = (node: Node, type: string): string =>
  node.status?.addresses?.find((address) => address.type === type)?.address ?? '<none>';
const orUnknown = (value: string | undefined): string => (value === undefined || value === '' ? '<unknown>' : value);

export const node = perFeatures((features) =>
  behaviorFor<Node>({
    allowUnconditionalUpdate: true,
    defaults,
    prepareForCreate: (object) => withoutStatusConfig(dropConfig(object)),
    prepareForUpdate: (object, old) => withMembers(dropConfig(object, old), { status: old['status'] }),
    prepareForStatusUpdate: (object, old) =>
      withMembers(at(old, 'status', 'config') === undefined ? withoutStatusConfig(object) : object, {
        spec: old['spec'],
      }),
    validate,
    validateUpdate: (object, old) => validateUpdate(object, old, features),
    warnings,
    validateStatusUpdate: (object) => commonUpdateErrors(object),
    columns: columnsOf(
      'Name',
      'Status',
      'Roles',
      'Age',
      'Version',
      '*Internal-IP',
      '*External-IP',
      '*OS-Image',
      '*Kernel-Version',
      '*Container-Runtime',
    ),
    row: (node, nowMs) => {
      const info = node.status?.nodeInfo;
      const architecture = (info?.architecture ?? '') === '' ? '' : ` (${info?.architecture ?? ''})`;
      return {
        cells: [
          nameOf(node),
          statusWord(node),
          roles(node),
          age(node, nowMs),
          info?.kubeletVersion ?? '',
          addressOf(node, 'InternalIP'),
          addressOf(node, 'ExternalIP'),
          orUnknown(info?.osImage),
          `${orUnknown(info?.kernelVersion)}${architecture}`,
          orUnknown(info?.containerRuntimeVersion),
        ],
      };
    },
    selectableFields: (object) => ({
      'spec.unschedulable': String(object.spec?.unschedulable === true),
    }),
  }),
);
