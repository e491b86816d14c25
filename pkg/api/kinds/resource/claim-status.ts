/** Validation of a ResourceClaim's status: the allocation, its consumers, and the data of drivers about the devices. */
import type { JsonObject, JsonValue } from '../../../base/json.ts';
import { jsonText } from '../../../base/json-text.ts';
import type { NodeSelector } from '../../../generated/types/core-v1.ts';
import { canonicalIp, parseCidr } from '../../addresses.ts';
import { type FieldError, at } from '../../behavior.ts';
import { stringAt } from '../../columns.ts';
import { driverErrors } from '../core/driver-name.ts';
import { nodeSelectorErrors } from '../core/scheduling-validation.ts';
import { forbidden, invalid, oneOf, required, tooLong, tooMany } from '../../field-errors.ts';
import { conditionListErrors } from '../../meta/condition-errors.ts';
import { withMembers, mapMember } from '../../strategy.ts';
import { structValue } from '../../struct-text.ts';
import { byteLength } from '../../text.ts';
import {
  configurationErrors,
  labelErrors,
  listErrors,
  listMax,
  objectsOf,
  opaqueParameterErrors,
  poolNameErrors,
  stringsOf,
} from './checks.ts';
import { requestNameErrors, requestNamesOf, deviceTolerationErrors, type RequestNames } from './claim-validation.ts';
import { skippedOperationErrors } from './node-resources.ts';
import { bindingConditionErrors } from './slice-validation.ts';
import { searched } from '../../list-search.ts';
import { sameMeaning } from '../../same-meaning.ts';

const consumersMax = 256;
const conditionsMax = 8;
const dataBytesMax = 10_240;
const addressesMax = 16;
const [interfaceBytesMax, hardwareBytesMax] = [256, 128];

export function resourceClaimStatusErrors(object: JsonObject, old: JsonObject): readonly FieldError[] {
  const [allocation, oldAllocation] = [object, old].map(
    (claim) => at(claim, 'status', 'allocation') as JsonObject | undefined,
  );
  const names = requestNamesOf(at(object, 'spec', 'devices') as JsonObject | undefined);
  const changed = allocation !== undefined && oldAllocation !== undefined && !sameMeaning(allocation, oldAllocation);
  return [
    ...consumerErrors(object, old),
    ...deviceErrors(object),
    ...(changed
      ? [
          invalid(
            'status.allocation',
            structValue('io.k8s.api.resource.v1.AllocationResult', allocation),
            'field is immutable',
          ),
        ]
      : []),
    ...(allocation !== undefined && oldAllocation === undefined
      ? allocationErrors(allocation, 'status.allocation', names)
      : []),
  ];
}

/** Requires unique uids, and consumers only while the claim is allocated. */
function consumerErrors(object: JsonObject, old: JsonObject): readonly FieldError[] {
  const field = 'status.reservedFor';
  const [consumers = [], before = []] = [object, old].map((claim) => objectsOf(at(claim, 'status', 'reservedFor')));
  const errors = [
    ...listErrors(
      consumers,
      field,
      consumersMax,
      (consumer, place) =>
        ['resource', 'name', 'uid']
          .filter((name) => stringAt(consumer, name) === '')
          .map((name) => required(`${place}.${name}`)),
      (consumer) => stringAt(consumer, 'uid'),
    ),
  ];
  if (consumers.length === 0) return errors;
  if (at(object, 'status', 'allocation') === undefined)
    return [...errors, forbidden(field, 'may not be specified when `allocated` is not set')];
  const added = consumers.some((consumer) => !searched(before).some((known) => sameMeaning(known, consumer)));
  const goes = stringAt(object, 'metadata', 'deletionTimestamp') !== '';
  return added && goes
    ? [
        ...errors,
        forbidden(field, 'new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set'),
      ]
    : errors;
}

function allocationErrors(allocation: JsonObject, field: string, names: RequestNames): readonly FieldError[] {
  const { devices, nodeSelector } = allocation;
  const list = (name: string): readonly JsonObject[] => objectsOf(at(devices, name));
  return [
    ...listErrors(list('results'), `${field}.devices.results`, listMax, (result, place) => [
      ...requestNameErrors(stringAt(result, 'request'), `${place}.request`, names),
      ...placeErrors(result, place),
      ...bindingConditionErrors(result, place),
      ...shareErrors(result, place),
      ...skippedOperationErrors(result, place),
      ...objectsOf(result['tolerations']).flatMap((toleration, index) =>
        deviceTolerationErrors(toleration, `${place}.tolerations[${String(index)}]`),
      ),
    ]),
    ...listErrors(list('config'), `${field}.devices.config`, 2 * listMax, (config, place) => [
      ...oneOf(`${place}.source`, stringAt(config, 'source'), ['FromClaim', 'FromClass']),
      ...listErrors(
        stringsOf(config['requests']),
        `${place}.requests`,
        listMax,
        (name, one) => requestNameErrors(name, one, names),
        (name) => name,
      ),
      ...configurationErrors(config, place),
    ]),
    ...(nodeSelector === undefined ? [] : nodeSelectorErrors(nodeSelector as NodeSelector, `${field}.nodeSelector`)),
  ];
}

/** Validates driver, pool and name, which identify a device. */
function placeErrors(device: JsonObject, field: string): readonly FieldError[] {
  const [driver = '', pool = '', name = ''] = ['driver', 'pool', 'device'].map((key) => stringAt(device, key));
  return [
    ...driverErrors(driver, `${field}.driver`),
    ...poolNameErrors(pool, `${field}.pool`),
    ...labelErrors(name, `${field}.device`),
  ];
}

/** Requires the id of a device share in normalized form. */
function shareErrors(device: JsonObject, field: string): readonly FieldError[] {
  const id = device['shareID'];
  if (typeof id !== 'string') return [];
  const problem = uuidProblem(id);
  if (problem !== undefined) return [invalid(`${field}.shareID`, id, `error validating uid: ${problem}`)];
  return plainUuid.test(id)
    ? []
    : [
        invalid(
          `${field}.shareID`,
          id,
          'uid must be in RFC 4122 normalized form, `xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase hexadecimal characters',
        ),
      ];
}

const plainUuid = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** Returns the error of a UUID in any notation: normalized, without hyphens, in braces, as a URN. */
function uuidProblem(id: string): string | undefined {
  const urn = id.slice(0, 9);
  if (id.length === 45 && urn.toLowerCase() !== 'urn:uuid:') return `invalid urn prefix: ${JSON.stringify(urn)}`;
  if (id.length === 38 && !/^\{.*\}$/s.test(id)) return 'invalid bracketed UUID format';
  if (![32, 36, 38, 45].includes(id.length)) return `invalid UUID length: ${String(id.length)}`;
  const bare = id.length === 45 ? id.slice(9) : id.length === 38 ? id.slice(1, -1) : id;
  return plainUuid.test(bare.toLowerCase()) || /^[0-9a-f]{32}$/i.test(bare) ? undefined : 'invalid UUID format';
}

/** Returns the identity of a device as error messages show it. */
const idOf = (device: JsonObject): JsonObject => ({
  Driver: stringAt(device, 'driver'),
  Pool: stringAt(device, 'pool'),
  Device: stringAt(device, 'device'),
  ShareID: stringAt(device, 'shareID'),
});
const idText = (device: JsonObject): string => jsonText(idOf(device));

const allocatedIn = (claim: JsonObject): ReadonlySet<string> =>
  new Set(objectsOf(at(claim, 'status', 'allocation', 'devices', 'results')).map(idText));

/** Removes the data of drivers about devices that are no longer allocated. */
export function withoutReleasedDevices(object: JsonObject, old: JsonObject): JsonObject {
  const [allocated, before] = [allocatedIn(object), allocatedIn(old)];
  const devices = objectsOf(at(object, 'status', 'devices'));
  const kept = devices.filter((device) => allocated.has(idText(device)) || !before.has(idText(device)));
  return kept.length === devices.length
    ? object
    : mapMember(object, 'status', (status) => withMembers(status, { devices: kept.length === 0 ? undefined : kept }));
}

function deviceErrors(object: JsonObject): readonly FieldError[] {
  const allocated = allocatedIn(object);
  return listErrors(
    objectsOf(at(object, 'status', 'devices')),
    'status.devices',
    Infinity,
    (device, field) => {
      const conditions = objectsOf(device['conditions']);
      return [
        ...placeErrors(device, field),
        ...shareErrors(device, field),
        ...(allocated.has(idText(device))
          ? []
          : [invalid(field, idOf(device), 'must be an allocated device in the claim')]),
        ...(conditions.length > conditionsMax
          ? [tooMany(`${field}.conditions`, conditions.length, conditionsMax)]
          : []),
        ...conditionListErrors(device['conditions'], `${field}.conditions`),
        ...(device['data'] === undefined ? [] : opaqueParameterErrors(device['data'], `${field}.data`, dataBytesMax)),
        ...networkErrors(device['networkData'], `${field}.networkData`),
      ];
    },
    idOf,
  );
}

function networkErrors(network: JsonValue | undefined, field: string): readonly FieldError[] {
  const tooLarge = (name: string, max: number): readonly FieldError[] =>
    byteLength(stringAt({ network: network ?? null }, 'network', name)) > max ? [tooLong(`${field}.${name}`, max)] : [];
  return [
    ...tooLarge('interfaceName', interfaceBytesMax),
    ...tooLarge('hardwareAddress', hardwareBytesMax),
    ...listErrors(
      stringsOf(at(network, 'ips')),
      `${field}.ips`,
      addressesMax,
      interfaceAddressErrors,
      (address) => address,
    ),
  ];
}

/** Validates an address with a prefix length. */
function interfaceAddressErrors(text: string, field: string): readonly FieldError[] {
  const [address = '', prefix = ''] = text.split('/');
  if (parseCidr(text) === undefined)
    return [invalid(field, text, 'must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)')];
  const canonical = `${canonicalIp(address) ?? address}/${prefix}`;
  return canonical === text ? [] : [invalid(field, text, `must be in canonical form (${JSON.stringify(canonical)})`)];
}
