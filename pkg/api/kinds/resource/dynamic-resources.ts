/** The kinds of dynamic resource allocation, in v1 and the beta versions. */
import type { JsonObject, JsonValue } from '../../../base/json.ts';
import type { Device } from '../../../generated/types/resource-v1.ts';
import { type FieldError, type KindBehavior, at } from '../../behavior.ts';
import { age, columnsOf, nameOf, stringAt, tableOf } from '../../columns.ts';
import { templateMetaErrors } from '../core/claim-validation.ts';
import { isExtendedResource } from '../core/resource-names.ts';
import { perFeatures, type Features } from '../../features/features.ts';
import { invalid, tooMany } from '../../field-errors.ts';
import { conditionListErrors } from '../../meta/condition-errors.ts';
import { ageOf } from '../../meta/time.ts';
import { mapItems, setAbsent, strategy, withMembers, mapMember, keptMetadata } from '../../strategy.ts';
import { structValue } from '../../struct-text.ts';
import { configurationErrors, listErrors, listMax, objectsOf } from './checks.ts';
import { resourceClaimStatusErrors, withoutReleasedDevices } from './claim-status.ts';
import { claimSpecErrors } from './claim-validation.ts';
import { selectorErrors } from './device-selectors.ts';
import { laterClaimErrors, laterDeviceErrors } from './later-rules.ts';
import { deviceTaintErrors, sliceSpecErrors, sliceUpdateErrors } from './slice-validation.ts';
import { taintSelectorErrors, taintSelectorOf, taintSelectorWarnings } from './taint-selector.ts';
import { sameMeaning } from '../../same-meaning.ts';

function exactDefaults(request: JsonObject): JsonObject {
  const own = setAbsent(request, { allocationMode: 'ExactCount' });
  const tolerated = mapItems(own, 'tolerations', (toleration) => setAbsent(toleration, { operator: 'Equal' }));
  return tolerated['allocationMode'] === 'ExactCount'
    ? (tolerated['count'] ?? 0) === 0
      ? { ...tolerated, count: 1 }
      : tolerated
    : tolerated;
}

/** Sets the defaults of a request. v1 has the exact request in `exactly`, v1beta1 has it inline. */
function requestDefaults(request: JsonObject): JsonObject {
  const alternatives = mapItems(request, 'firstAvailable', exactDefaults);
  if (alternatives['firstAvailable'] !== undefined) return alternatives;
  if (alternatives['exactly'] !== undefined) return mapMember(alternatives, 'exactly', exactDefaults);
  return alternatives['deviceClassName'] === undefined ? alternatives : exactDefaults(alternatives);
}

const claimSpecDefaults = (spec: JsonObject): JsonObject =>
  mapMember(spec, 'devices', (devices) => mapItems(devices, 'requests', requestDefaults));

/**
 * Returns an error when the immutable spec changed. Upstream prints the metadata of a template without their field
 * name.
 */
const immutableSpec =
  (type: string) =>
  (object: JsonObject, old: JsonObject): readonly FieldError[] => {
    if (sameMeaning(object['spec'], old['spec'])) return [];
    const { Metadata: metadata, ...shown } = structValue(`io.k8s.api.resource.v1.${type}`, object['spec']);
    return [invalid('spec', { ...(metadata as JsonObject | undefined), ...shown }, 'field is immutable')];
  };

const specAt = (object: JsonObject): JsonObject => (object['spec'] ?? {}) as JsonObject;

function newDeviceErrors(slice: JsonObject, features: Features): readonly FieldError[] {
  if (!features.atLeast('1.38')) return [];
  const devices = objectsOf(at(slice, 'spec', 'devices'));
  return devices.flatMap((device, index) => laterDeviceErrors(device as Device, `spec.devices[${index}]`));
}

function newClaimErrors(spec: JsonValue | undefined, field: string, features: Features): readonly FieldError[] {
  if (!features.atLeast('1.38')) return [];
  return [...laterClaimErrors((at(spec, 'devices') ?? {}) as JsonObject, `${field}.devices`)];
}

function classErrors(object: JsonObject, features: Features): readonly FieldError[] {
  const spec = specAt(object);
  const extended = spec['extendedResourceName'];
  return [
    ...selectorErrors(spec['selectors'], 'spec.selectors', features),
    ...listErrors(objectsOf(spec['config']), 'spec.config', listMax, configurationErrors),
    ...(typeof extended === 'string' && !isExtendedResource(extended)
      ? [invalid('spec.extendedResourceName', extended, 'must be a valid extended resource name')]
      : []),
  ];
}

export const deviceClass = perFeatures(
  (features): KindBehavior => ({
    ...strategy({ generation: true }),
    generation: true,
    allowUnconditionalUpdate: true,
    validate: (object) => classErrors(object, features),
    ...tableOf([], () => []),
  }),
);

function claimState(object: JsonObject): string {
  const states: string[] = [];
  if (stringAt(object, 'metadata', 'deletionTimestamp') !== '') states.push('deleted');
  const allocation = at(object, 'status', 'allocation');
  if (allocation === undefined) {
    if (states.length === 0) states.push('pending');
  } else {
    states.push('allocated');
    if (((at(object, 'status', 'reservedFor') ?? []) as readonly JsonValue[]).length > 0) states.push('reserved');
  }
  return states.join(',');
}

export const resourceClaim = perFeatures(
  (features): KindBehavior => ({
    ...strategy({ status: true, initialStatus: {} }),
    prepareForStatusUpdate: (object, old) =>
      withoutReleasedDevices(withMembers(old, { metadata: keptMetadata(object, old), status: object['status'] }), old),
    allowUnconditionalUpdate: true,
    defaults: (object) => mapMember(object, 'spec', claimSpecDefaults),
    validate: (object) => [
      ...claimSpecErrors(specAt(object), 'spec', features),
      ...newClaimErrors(object['spec'], 'spec', features),
    ],
    validateUpdate: immutableSpec('ResourceClaimSpec'),
    validateStatusUpdate: resourceClaimStatusErrors,
    ...tableOf(['State'], (object) => [claimState(object)]),
  }),
);

const templateErrors = (object: JsonObject, features: Features): readonly FieldError[] => [
  ...templateMetaErrors(at(object, 'spec', 'metadata') as JsonObject | undefined, 'spec.metadata'),
  ...claimSpecErrors(at(object, 'spec', 'spec') as JsonObject | undefined, 'spec.spec', features),
];

const immutableTemplate = immutableSpec('ResourceClaimTemplateSpec');

export const resourceClaimTemplate = perFeatures(
  (features): KindBehavior => ({
    allowUnconditionalUpdate: true,
    defaults: (object) => mapMember(object, 'spec', (spec) => mapMember(spec, 'spec', claimSpecDefaults)),
    validate: (object) => [
      ...templateErrors(object, features),
      ...newClaimErrors(at(object, 'spec', 'spec'), 'spec.spec', features),
    ],
    validateUpdate: (object, old) => [...templateErrors(object, features), ...immutableTemplate(object, old)],
    ...tableOf([], () => []),
  }),
);

/** Drivers are looked up by their lower-case names. */
function driverWarnings(object: JsonObject): readonly string[] {
  const driver = stringAt(object, 'spec', 'driver');
  return driver === driver.toLowerCase()
    ? []
    : [`spec.driver: driver names should be lowercase; ${JSON.stringify(driver)} contains uppercase characters`];
}

export const resourceSlice = perFeatures(
  (features): KindBehavior => ({
    ...strategy({ generation: true }),
    warnings: driverWarnings,
    generation: true,
    allowUnconditionalUpdate: true,
    validate: (object) => [...sliceSpecErrors(specAt(object), features), ...newDeviceErrors(object, features)],
    validateUpdate: (object, old) => [
      ...sliceSpecErrors(specAt(object), features),
      ...(sameMeaning(at(object, 'spec', 'devices'), at(old, 'spec', 'devices'))
        ? []
        : newDeviceErrors(object, features)),
      ...sliceUpdateErrors(specAt(object), specAt(old)),
    ],
    ...tableOf(['Node', 'Driver', 'Pool'], (object) => [
      stringAt(object, 'spec', 'nodeName'),
      stringAt(object, 'spec', 'driver'),
      stringAt(object, 'spec', 'pool', 'name'),
    ]),
    selectableFields: (object) => ({
      'spec.nodeName': stringAt(object, 'spec', 'nodeName'),
      'spec.driver': stringAt(object, 'spec', 'driver'),
      ...(features.atLeast('1.37') && { 'spec.pool.name': stringAt(object, 'spec', 'pool', 'name') }),
    }),
  }),
);

const ruleConditionsMax = 8;

function ruleStatusErrors(object: JsonObject): readonly FieldError[] {
  const conditions = objectsOf(at(object, 'status', 'conditions'));
  return [
    ...conditionListErrors(conditions, 'status.conditions'),
    ...(conditions.length > ruleConditionsMax
      ? [tooMany('status.conditions', conditions.length, ruleConditionsMax)]
      : []),
  ];
}

const taintRule: KindBehavior = {
  ...strategy({ generation: true, status: true, initialStatus: {} }),
  generation: true,
  allowUnconditionalUpdate: (version) => version === 'v1beta2',
  validateStatusUpdate: ruleStatusErrors,
  validate: (object) => [
    ...taintSelectorErrors(taintSelectorOf(object)),
    ...deviceTaintErrors((at(object, 'spec', 'taint') ?? {}) as JsonObject, 'spec.taint'),
  ],
  columns: columnsOf('Name', 'Key', 'Value', 'Effect', 'TimeAdded', 'Age'),
  row: (object, nowMs) => {
    const taint = (at(object, 'spec', 'taint') ?? {}) as JsonObject;
    return {
      cells: [
        nameOf(object),
        stringAt(taint, 'key'),
        stringAt(taint, 'value'),
        stringAt(taint, 'effect'),
        ageOf(taint['timeAdded'], nowMs),
        age(object, nowMs),
      ],
    };
  },
};

export const deviceTaintRule = perFeatures(
  (features): KindBehavior =>
    features.atLeast('1.38')
      ? { ...taintRule, warnings: (object) => taintSelectorWarnings(taintSelectorOf(object)) }
      : taintRule,
);
