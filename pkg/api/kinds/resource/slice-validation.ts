/** Validation of a ResourceSlice's spec: the devices of a driver, and the nodes that can use them. */
import type { JsonObject } from '../../../base/json.ts';
import type { NodeSelector } from '../../../generated/types/core-v1.ts';
import type { Device, DeviceAttribute } from '../../../generated/types/resource-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { attributeItems } from '../../devices/attribute-items.ts';
import { numberAt, stringAt } from '../../columns.ts';
import { driverErrors } from '../core/driver-name.ts';
import { nodeSelectorErrors } from '../core/scheduling-validation.ts';
import {
  duplicate,
  forbidden,
  immutable,
  invalid,
  invalidAll,
  oneOf,
  required,
  tooLong,
  tooMany,
} from '../../field-errors.ts';
import type { Features } from '../../features/features.ts';
import { checkDns1123Subdomain, checkLabelKey, checkLabelValue } from '../../names.ts';
import { parseSemanticVersion } from '../../../base/semantic-version.ts';
import { structValue } from '../../struct-text.ts';
import { byteLength, sortedKeys } from '../../text.ts';
import { labelErrors, listErrors, objectsOf, poolNameErrors, qualifiedNameErrors, stringsOf } from './checks.ts';
import { taintEffects } from './claim-validation.ts';
import { nodeAllocatableErrors, skippedOperationErrors } from './node-resources.ts';
import { requestPolicyErrors } from './request-policy.ts';
import { firstIndex, isListed } from '../../list-search.ts';

const devicesMax = 128;
const specialDevicesMax = 64;
const counterSetsMax = 8;
const countersMax = 32;
const consumptionsMax = 2;
const propertiesMax = 32;
const taintsMax = 16;
const attributeBytesMax = 64;
/** The values of all attributes of a device. Each item of a list counts. */
const attributeValuesMax = 48;
const attributeKinds = ['int', 'bool', 'string', 'version', 'ints', 'bools', 'strings', 'versions'] as const;
const conditionsMax = 4;
const keyCharsMax = 96;
const noLimit = 1_000_000;

export function sliceSpecErrors(spec: JsonObject, features: Features): readonly FieldError[] {
  const pool = (spec['pool'] ?? {}) as JsonObject;
  const [count, generation] = [numberAt(pool, 'resourceSliceCount'), numberAt(pool, 'generation')];
  const devices = objectsOf(spec['devices']).map(flattened);
  const special = devices.some(
    (device) => objectsOf(device['taints']).length > 0 || objectsOf(device['consumesCounters']).length > 0,
  );
  const perDevice = spec['perDeviceNodeSelection'] === true;
  return [
    ...driverErrors(stringAt(spec, 'driver'), 'spec.driver'),
    ...poolNameErrors(stringAt(pool, 'name'), 'spec.pool.name'),
    ...(count <= 0 ? [invalid('spec.pool.resourceSliceCount', count, 'must be greater than zero')] : []),
    ...(generation < 0 ? [invalid('spec.pool.generation', generation, 'must be greater than or equal to zero')] : []),
    ...placementErrors(spec),
    ...skippedOperationErrors(spec, 'spec'),
    ...(spec['sharedCounters'] !== undefined && spec['devices'] !== undefined
      ? [invalid('spec', '', 'only one of `sharedCounters` or `devices` is allowed')]
      : []),
    ...listErrors(
      devices,
      'spec.devices',
      special ? specialDevicesMax : devicesMax,
      (device, field) => deviceErrors(device, field, perDevice, features),
      (device) => stringAt(device, 'name'),
    ),
    ...listErrors(
      objectsOf(spec['sharedCounters']),
      'spec.sharedCounters',
      counterSetsMax,
      (set, field) => {
        const name = stringAt(set, 'name');
        return [
          ...(name === '' ? [required(`${field}.name`)] : labelErrors(name, `${field}.name`)),
          ...counterErrors(set, field),
        ];
      },
      (set) => stringAt(set, 'name'),
    ),
  ];
}

export function sliceUpdateErrors(spec: JsonObject, old: JsonObject): readonly FieldError[] {
  return [
    ...immutable('spec.pool.name', stringAt(spec, 'pool', 'name'), stringAt(old, 'pool', 'name')),
    ...immutable('spec.driver', spec['driver'], old['driver']),
    ...immutable('spec.nodeName', spec['nodeName'], old['nodeName']),
  ];
}

/** v1beta1 has the fields of a device in `basic`. */
function flattened(device: JsonObject): JsonObject {
  const { basic, ...rest } = device;
  return basic === undefined ? device : { ...rest, ...(basic as JsonObject) };
}

/** Requires exactly one field that says which nodes can use the devices. */
function placementErrors(spec: JsonObject): readonly FieldError[] {
  const { nodeName, nodeSelector, allNodes, perDeviceNodeSelection } = spec;
  const errors: FieldError[] = [];
  const given: string[] = [];
  if (nodeName === '') errors.push(invalid('spec.nodeName', '', 'must be either unset or set to a non-empty string'));
  else if (typeof nodeName === 'string') {
    given.push('`nodeName`');
    errors.push(...invalidAll('spec.nodeName', nodeName, checkDns1123Subdomain(nodeName)));
  }
  if (nodeSelector !== undefined) {
    given.push('`nodeSelector`');
    const selector = nodeSelector as NodeSelector;
    const terms = selector.nodeSelectorTerms ?? [];
    errors.push(...nodeSelectorErrors(selector, 'spec.nodeSelector'));
    if (terms.length !== 1)
      errors.push(
        invalid(
          'spec.nodeSelector.nodeSelectorTerms',
          terms.length === 0 ? null : terms.map((term) => structValue('io.k8s.api.core.v1.NodeSelectorTerm', term)),
          'must have exactly one node selector term',
        ),
      );
  }
  for (const [name, value] of [
    ['allNodes', allNodes],
    ['perDeviceNodeSelection', perDeviceNodeSelection],
  ] as const) {
    if (value === true) given.push(`\`${name}\``);
    else if (value === false) errors.push(invalid(`spec.${name}`, false, 'must be either unset or set to true'));
  }
  const rule = 'exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required';
  if (given.length === 0) errors.push(required('spec', rule));
  return given.length > 1
    ? [...errors, invalid('spec', `{${given.join(', ')}}`, `${rule}, but multiple fields are set`)]
    : errors;
}

/** Shortens a key in error fields when it is longer than any valid one. */
function shortened(key: string): string {
  if (key.length <= keyCharsMax) return key;
  const kept = keyCharsMax - 3;
  return `${key.slice(0, Math.ceil(kept / 2))}...${key.slice(key.length - Math.floor(kept / 2))}`;
}

function mapErrors(
  map: JsonObject,
  field: string,
  max: number,
  checkKey: (key: string, field: string) => readonly FieldError[],
  check: (value: JsonObject, field: string) => readonly FieldError[],
): readonly FieldError[] {
  const keys = sortedKeys(map);
  if (keys.length > max) return [tooMany(field, keys.length, max)];
  return keys.flatMap((key) => [
    ...checkKey(key, field),
    ...check((map[key] ?? {}) as JsonObject, `${field}[${shortened(key)}]`),
  ]);
}

function counterErrors(holder: JsonObject, field: string): readonly FieldError[] {
  const counters = (holder['counters'] ?? {}) as JsonObject;
  return Object.keys(counters).length === 0
    ? [required(`${field}.counters`)]
    : mapErrors(counters, `${field}.counters`, countersMax, labelErrors, () => []);
}

function deviceErrors(
  device: JsonObject,
  field: string,
  perDevice: boolean,
  features: Features,
): readonly FieldError[] {
  const [attributes, capacity] = [(device['attributes'] ?? {}) as JsonObject, (device['capacity'] ?? {}) as JsonObject];
  const total = Object.keys(attributes).length + Object.keys(capacity).length;
  const shared = device['allowMultipleAllocations'] === true;
  return [
    ...labelErrors(stringAt(device, 'name'), `${field}.name`),
    ...(total > propertiesMax
      ? [
          invalid(
            field,
            total,
            `the total number of attributes and capacities must not exceed ${String(propertiesMax)}`,
          ),
        ]
      : []),
    ...attributeCountErrors(Object.values(attributes) as DeviceAttribute[], field),
    ...mapErrors(attributes, `${field}.attributes`, noLimit, qualifiedNameErrors, attributeErrors),
    ...mapErrors(capacity, `${field}.capacity`, noLimit, qualifiedNameErrors, (value, at) =>
      capacityErrors(value, at, shared, features),
    ),
    ...listErrors(objectsOf(device['taints']), `${field}.taints`, taintsMax, deviceTaintErrors),
    ...listErrors(
      objectsOf(device['consumesCounters']),
      `${field}.consumesCounters`,
      consumptionsMax,
      (item, at) => {
        const set = stringAt(item, 'counterSet');
        return [
          ...(set === '' ? [required(`${at}.counterSet`)] : labelErrors(set, `${at}.counterSet`)),
          ...counterErrors(item, at),
        ];
      },
      (item) => stringAt(item, 'counterSet'),
    ),
    ...devicePlacementErrors(device, field, perDevice),
    ...bindingConditionErrors(device, field),
    ...nodeAllocatableErrors(device as Device, field),
  ];
}

function capacityErrors(
  capacity: JsonObject,
  field: string,
  shared: boolean,
  features: Features,
): readonly FieldError[] {
  const policy = capacity['requestPolicy'] as JsonObject | undefined;
  if (policy === undefined) return [];
  return shared
    ? requestPolicyErrors(policy, stringAt(capacity, 'value'), `${field}.requestPolicy`, features)
    : [forbidden(`${field}.requestPolicy`, 'allowMultipleAllocations must be true')];
}

function attributeCountErrors(attributes: readonly DeviceAttribute[], field: string): readonly FieldError[] {
  const count = attributes.flatMap(attributeItems).length;
  // Without lists, the lower limit on the number of attributes applies.
  if (count <= Math.max(attributeValuesMax, attributes.length)) return [];
  return [invalid(field, count, `the total number of attribute values must not exceed ${attributeValuesMax}`)];
}

function attributeStringErrors(text: string, field: string): readonly FieldError[] {
  return byteLength(text) > attributeBytesMax ? [tooLong(field, attributeBytesMax)] : [];
}

function attributeVersionErrors(text: string, field: string): readonly FieldError[] {
  const isValid = parseSemanticVersion(text) !== undefined;
  const format = isValid ? [] : [invalid(field, text, 'must be a string compatible with semver.org spec 2.0.0')];
  return [...format, ...attributeStringErrors(text, field)];
}

function attributeErrors(attribute: DeviceAttribute, field: string): readonly FieldError[] {
  const { string, version, strings = [], versions = [] } = attribute;
  const given = attributeKinds.filter((name) => attribute[name] !== undefined);
  const errors = [
    ...(string === undefined ? [] : attributeStringErrors(string, `${field}.string`)),
    ...(version === undefined ? [] : attributeVersionErrors(version, `${field}.version`)),
    ...strings.flatMap((text, index) => attributeStringErrors(text, `${field}.strings[${index}]`)),
    ...versions.flatMap((text, index) => attributeVersionErrors(text, `${field}.versions[${index}]`)),
  ];
  if (given.length === 1) return errors;
  const shown = {
    IntValue: attribute.int ?? null,
    BoolValue: attribute.bool ?? null,
    StringValue: string ?? null,
    VersionValue: version ?? null,
    IntValues: attribute.ints ?? null,
    BoolValues: attribute.bools ?? null,
    StringValues: attribute.strings ?? null,
    VersionValues: attribute.versions ?? null,
  };
  return [...errors, invalid(field, given.length === 0 ? '' : shown, 'exactly one value must be specified')];
}

function devicePlacementErrors(device: JsonObject, field: string, perDevice: boolean): readonly FieldError[] {
  const { nodeName, nodeSelector, allNodes } = device;
  if (!perDevice) {
    const any = nodeName !== undefined || nodeSelector !== undefined || allNodes !== undefined;
    return any
      ? [
          invalid(
            field,
            null,
            '`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true in the ResourceSlice spec',
          ),
        ]
      : [];
  }
  const errors: FieldError[] = [];
  const given: string[] = [];
  if (nodeName === '') errors.push(invalid(`${field}.nodeName`, '', 'must not be empty'));
  else if (typeof nodeName === 'string') {
    given.push('`nodeName`');
    errors.push(...invalidAll(`${field}.nodeName`, nodeName, checkDns1123Subdomain(nodeName)));
  }
  if (nodeSelector !== undefined) {
    given.push('`nodeSelector`');
    errors.push(...nodeSelectorErrors(nodeSelector as NodeSelector, `${field}.nodeSelector`));
  }
  if (allNodes === true) given.push('`allNodes`');
  else if (allNodes === false) errors.push(invalid(`${field}.allNodes`, false, 'must be either unset or set to true'));
  const rule =
    'exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when `perDeviceNodeSelection` is set to true in the ResourceSlice spec';
  if (given.length === 0) errors.push(required(field, rule));
  return given.length > 1 ? [...errors, invalid(field, `{${given.join(', ')}}`, rule)] : errors;
}

export function deviceTaintErrors(taint: JsonObject, field: string): readonly FieldError[] {
  const [key, value, effect] = ['key', 'value', 'effect'].map((name) => stringAt(taint, name));
  return [
    ...invalidAll(`${field}.key`, key, checkLabelKey(key ?? '')),
    ...(value === '' ? [] : invalidAll(`${field}.value`, value, checkLabelValue(value ?? ''))),
    ...oneOf(`${field}.effect`, effect, taintEffects),
  ];
}

export function bindingConditionErrors(device: JsonObject, field: string): readonly FieldError[] {
  const [wanted, failing] = [stringsOf(device['bindingConditions']), stringsOf(device['bindingFailureConditions'])];
  const names = (list: readonly string[], path: string): readonly FieldError[] =>
    listErrors(list, path, conditionsMax, (name, at) => invalidAll(at, name, checkLabelKey(name)));
  const errors: FieldError[] = [
    ...names(wanted, `${field}.bindingConditions`),
    ...names(failing, `${field}.bindingFailureConditions`),
  ];
  for (const [list, name] of [
    [wanted, 'bindingConditions'],
    [failing, 'bindingFailureConditions'],
  ] as const) {
    list.forEach((condition, index) => {
      if (firstIndex(list, condition) < index) errors.push(duplicate(`${field}.${name}[${String(index)}]`, condition));
    });
  }
  failing.forEach((condition, index) => {
    if (isListed(wanted, condition))
      errors.push(
        invalid(
          `${field}.bindingFailureConditions[${String(index)}]`,
          condition,
          'bindingFailureConditions must not overlap with bindingConditions',
        ),
      );
  });
  if (wanted.length === 0 && failing.length > 0)
    errors.push(
      invalid(`${field}.bindingConditions`, null, 'bindingConditions are required to use bindingFailureConditions'),
    );
  if (failing.length === 0 && wanted.length > 0)
    errors.push(
      invalid(
        `${field}.bindingFailureConditions`,
        null,
        'bindingFailureConditions are required to use bindingConditions',
      ),
    );
  return errors;
}
