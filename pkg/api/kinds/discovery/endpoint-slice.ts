import { ipFamily } from '../../../base/ip-address.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { Endpoint, EndpointHints, EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import { checkIp, checkIpStrict, ipWarnings, specialIpMessages } from '../../addresses.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { listWithMore, stringAt, tableOf } from '../../columns.ts';
import {
  duplicate,
  immutable,
  invalid,
  invalidAll,
  oneOf,
  optionalOneOf,
  required,
  tooMany,
} from '../../field-errors.ts';
import { checkDns1123Label, checkDns1123Subdomain, checkLabelValue, checkQualifiedName } from '../../names.ts';
import { mapItems, setAbsent, strategy, withMembers } from '../../strategy.ts';
import { sameTyped } from '../../../base/same-json.ts';
import { firstIndex } from '../../list-search.ts';

const addressesMax = 100;
const endpointsMax = 1000;
const portsMax = 20_000;
const hintsMax = 8;

function addressErrors(endpoint: Endpoint, type: string, field: string): readonly FieldError[] {
  const addresses = endpoint.addresses ?? [];
  if (addresses.length === 0) return [required(field, 'must contain at least 1 address')];
  return [
    ...(addresses.length > addressesMax ? [tooMany(field, addresses.length, addressesMax)] : []),
    ...addresses.flatMap((address, index): readonly FieldError[] => {
      const path = `${field}[${String(index)}]`;
      if (type === 'FQDN') return domainErrors(address, path);
      if (type !== 'IPv4' && type !== 'IPv6') return [];
      const messages = type === 'IPv4' ? checkIp(address) : checkIpStrict(address);
      if (messages.length > 0) return invalidAll(path, address, messages);
      return [
        ...(ipFamily(address) === type ? [] : [invalid(field, address, `must be an ${type} address`)]),
        ...invalidAll(path, address, specialIpMessages(address)),
      ];
    }),
  ];
}

/** Validates a domain of two or more labels, with or without a trailing dot. */
function domainErrors(address: string, field: string): readonly FieldError[] {
  if (address === '') return [required(field)];
  const name = address.replace(/\.$/, '');
  const messages = checkDns1123Subdomain(name);
  if (messages.length > 0) return [invalid(field, name, messages.join(','))];
  const labels = name.split('.');
  if (labels.length < 2)
    return [invalid(field, name, 'should be a domain with at least two segments separated by dots')];
  const wrong = labels.find((label) => checkDns1123Label(label).length > 0);
  return wrong === undefined ? [] : [invalid(field, wrong, checkDns1123Label(wrong).join(','))];
}

/** Validates topology hints. With too many zones, the hints for nodes are not validated. */
function hintErrors(hints: EndpointHints, field: string): readonly FieldError[] {
  const listErrors = (
    entries: readonly { readonly name?: string }[],
    path: string,
    check: (name: string) => readonly string[],
  ): readonly FieldError[] => {
    if (entries.length > hintsMax) return [tooMany(path, entries.length, hintsMax)];
    const names = entries.map(({ name = '' }) => name);
    return names.flatMap((name, index) => {
      const place = `${path}[${String(index)}].name`;
      return [
        ...(firstIndex(names, name) < index ? [duplicate(place, name)] : []),
        ...invalidAll(place, name, check(name)),
      ];
    });
  };
  const zones = hints.forZones ?? [];
  return [
    ...listErrors(zones, `${field}.forZones`, checkLabelValue),
    ...(zones.length > hintsMax ? [] : listErrors(hints.forNodes ?? [], `${field}.forNodes`, checkDns1123Subdomain)),
  ];
}

function endpointErrors(endpoint: Endpoint, type: string, field: string): readonly FieldError[] {
  return [
    ...addressErrors(endpoint, type, `${field}.addresses`),
    ...(endpoint.nodeName === undefined
      ? []
      : invalidAll(`${field}.nodeName`, endpoint.nodeName, checkDns1123Subdomain(endpoint.nodeName))),
    ...(endpoint.hostname === undefined
      ? []
      : invalidAll(`${field}.hostname`, endpoint.hostname, checkDns1123Label(endpoint.hostname))),
    ...(endpoint.hints === undefined ? [] : hintErrors(endpoint.hints, `${field}.hints`)),
  ];
}

function portErrors(slice: EndpointSlice): readonly FieldError[] {
  const ports = slice.ports ?? [];
  if (ports.length > portsMax) return [tooMany('ports', ports.length, portsMax)];
  const names = new Set<string>();
  return ports.flatMap((port, index) => {
    const field = `ports[${String(index)}]`;
    const name = port.name ?? '';
    const errors: FieldError[] = name === '' ? [] : [...invalidAll(`${field}.name`, name, checkDns1123Label(name))];
    if (names.has(name)) errors.push(duplicate(`${field}.name`, name));
    names.add(name);
    errors.push(...optionalOneOf(`${field}.protocol`, port.protocol, ['SCTP', 'TCP', 'UDP']));
    if (port.appProtocol !== undefined)
      errors.push(...invalidAll(`${field}.appProtocol`, port.appProtocol, checkQualifiedName(port.appProtocol)));
    return errors;
  });
}

/** Validates a slice. An update may keep invalid endpoints that it does not change. */
function validate(slice: EndpointSlice, old?: JsonObject): readonly FieldError[] {
  const type: string = slice.addressType ?? '';
  const endpoints = slice.endpoints ?? [];
  const errors =
    endpoints.length > endpointsMax
      ? [tooMany('endpoints', endpoints.length, endpointsMax)]
      : endpoints.flatMap((endpoint, index) => endpointErrors(endpoint, type, `endpoints[${String(index)}]`));
  const known = errors.length > 0 && old !== undefined && sameTyped(slice['endpoints'], old['endpoints']);
  return [...oneOf('addressType', type, ['FQDN', 'IPv4', 'IPv6']), ...portErrors(slice), ...(known ? [] : errors)];
}

// Labels refer to the Service of a slice, so changing them counts as a new generation.
const base = strategy({ generation: true, alsoCounts: 'labels' });

/** Removes empty lists, as upstream stores them. */
function dropEmpty(object: JsonObject): JsonObject {
  const empty = (key: string): boolean =>
    Array.isArray(object[key]) && (object[key] as readonly unknown[]).length === 0;
  return withMembers(object, {
    ...(empty('endpoints') ? { endpoints: undefined } : {}),
    ...(empty('ports') ? { ports: undefined } : {}),
  });
}

/** Removes a field of former API versions, unless the old object has it. */
function dropTopology(object: JsonObject, old?: JsonObject): JsonObject {
  if (
    ((old?.['endpoints'] ?? []) as readonly JsonObject[]).some(
      (endpoint) => endpoint['deprecatedTopology'] !== undefined,
    )
  )
    return object;
  return mapItems(object, 'endpoints', (endpoint) => withMembers(endpoint, { deprecatedTopology: undefined }));
}

const ownControllers = ['endpointslice-controller.k8s.io', 'endpointslicemirroring-controller.k8s.io'];

/** Addresses written by the built-in controllers are always canonical. */
function addressWarnings({ metadata, endpoints = [] }: EndpointSlice): readonly string[] {
  if (ownControllers.includes(metadata?.labels?.['endpointslice.kubernetes.io/managed-by'] ?? '')) return [];
  return (endpoints ?? []).flatMap(({ addresses }, index) =>
    (addresses ?? []).flatMap((address, place) =>
      ipWarnings(address, `endpoints[${String(index)}].addresses[${String(place)}]`),
    ),
  );
}

export const endpointSlice = behaviorFor<EndpointSlice>({
  prepareForCreate: (object) => dropEmpty(dropTopology(base.prepareForCreate?.(object) ?? object)),
  prepareForUpdate: (object, old) => dropTopology(base.prepareForUpdate?.(dropEmpty(object), old) ?? object, old),
  generation: true,
  allowUnconditionalUpdate: true,
  defaults: (object) => mapItems(object, 'ports', (port) => setAbsent(port, { name: '', protocol: 'TCP' })),
  validate: (object) => validate(object),
  validateUpdate: (object, old) => [
    ...validate(object, old),
    ...immutable('addressType', stringAt(object, 'addressType'), stringAt(old, 'addressType')),
  ],
  warnings: (object, old) => [
    ...(object['addressType'] === 'FQDN' && old === undefined
      ? ['spec.addressType: FQDN endpoints are deprecated']
      : []),
    ...addressWarnings(object),
  ],
  ...tableOf(['AddressType', 'Ports', 'Endpoints'], (object) => {
    const slice = object as EndpointSlice;
    return [
      slice.addressType ?? '',
      listWithMore(
        (slice.ports ?? []).map((port) => String(port.port ?? port.name ?? '*')),
        3,
        '<unset>',
      ) || '<unset>',
      listWithMore(
        (slice.endpoints ?? []).flatMap((endpoint) => endpoint.addresses ?? []),
        3,
        '<unset>',
      ),
    ];
  }),
});
