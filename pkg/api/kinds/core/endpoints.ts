import type { EndpointAddress, Endpoints, EndpointSubset } from '../../../generated/types/core-v1.ts';
import { checkIp, ipWarnings, parseLooseIp, specialIpMessages } from '../../addresses.ts';
import { behaviorFor, type FieldError, type KindBehavior } from '../../behavior.ts';
import { invalid, invalidAll, oneOf, required } from '../../field-errors.ts';
import { tableOf } from '../../columns.ts';
import { checkDns1123Label, checkDns1123Subdomain, checkPortNumber, checkQualifiedName } from '../../names.ts';
import { sameTyped } from '../../../base/same-json.ts';

function addressErrors(address: EndpointAddress, field: string): readonly FieldError[] {
  const ip = address.ip ?? '';
  return [
    ...invalidAll(`${field}.ip`, ip, checkIp(ip)),
    ...((address.hostname ?? '') === ''
      ? []
      : invalidAll(`${field}.hostname`, address.hostname, checkDns1123Label(address.hostname ?? ''))),
    ...(address.nodeName === undefined
      ? []
      : invalidAll(`${field}.nodeName`, address.nodeName, checkDns1123Subdomain(address.nodeName))),
    ...(parseLooseIp(ip) === undefined
      ? [invalid(`${field}.ip`, ip, 'must be a valid IP address')]
      : invalidAll(`${field}.ip`, ip, specialIpMessages(ip))),
  ];
}

function subsetErrors(subset: EndpointSubset, field: string): readonly FieldError[] {
  const ready = subset.addresses ?? [];
  const notReady = subset.notReadyAddresses ?? [];
  const ports = subset.ports ?? [];
  return [
    ...(ready.length === 0 && notReady.length === 0
      ? [required(field, 'must specify `addresses` or `notReadyAddresses`')]
      : []),
    ...ready.flatMap((address, index) => addressErrors(address, `${field}.addresses[${String(index)}]`)),
    ...notReady.flatMap((address, index) => addressErrors(address, `${field}.notReadyAddresses[${String(index)}]`)),
    ...ports.flatMap((port, index) => {
      const path = `${field}.ports[${String(index)}]`;
      const name = port.name ?? '';
      return [
        ...(name === ''
          ? ports.length > 1
            ? [required(`${path}.name`)]
            : []
          : invalidAll(`${path}.name`, name, checkDns1123Label(name))),
        ...invalidAll(`${path}.port`, port.port, checkPortNumber(port.port)),
        ...oneOf(`${path}.protocol`, port.protocol, ['SCTP', 'TCP', 'UDP']),
        ...(port.appProtocol === undefined
          ? []
          : invalidAll(`${path}.appProtocol`, port.appProtocol, checkQualifiedName(port.appProtocol))),
      ];
    }),
  ];
}

const validate: NonNullable<KindBehavior['validate']> = (object) =>
  ((object as Endpoints).subsets ?? []).flatMap((subset, index) => subsetErrors(subset, `subsets[${String(index)}]`));

/** Addresses written by the endpoints controller are always canonical. */
function addressWarnings({ metadata, subsets = [] }: Endpoints): readonly string[] {
  if (metadata?.labels?.['endpoints.kubernetes.io/managed-by'] === 'endpoint-controller') return [];
  return subsets.flatMap((subset, index) =>
    (['addresses', 'notReadyAddresses'] as const).flatMap((list) =>
      (subset[list] ?? []).flatMap(({ ip }, place) =>
        ipWarnings(ip, `subsets[${String(index)}].${list}[${String(place)}].ip`),
      ),
    ),
  );
}

const shownTargetsMax = 3;

function firstTargets({ addresses = [], ports = [] }: EndpointSubset): readonly string[] {
  const ips = addresses.slice(0, shownTargetsMax).map(({ ip }) => ip);
  if (ports.length === 0) return ips;
  return ports
    .slice(0, shownTargetsMax)
    .flatMap(({ port }) => ips.map((ip) => (ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`)));
}

export const endpoints = behaviorFor<Endpoints>({
  allowUnconditionalUpdate: true,
  allowCreateOnUpdate: true,
  defaults: (object) => ({
    ...object,
    ...(object['subsets'] === undefined
      ? {}
      : {
          subsets: ((object as Endpoints).subsets ?? []).map((subset) =>
            subset.ports === undefined
              ? subset
              : { ...subset, ports: subset.ports.map((port) => ({ ...port, protocol: port.protocol ?? 'TCP' })) },
          ) as never,
        }),
  }),
  validate,
  // An update may keep invalid subsets that older servers accepted.
  validateUpdate: (object, old) => (sameTyped(object['subsets'], old['subsets']) ? [] : validate(object)),
  warnings: (object) => [
    'v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice',
    ...addressWarnings(object),
  ],
  ...tableOf(['Endpoints'], (object) => {
    const subsets = (object as Endpoints).subsets ?? [];
    const count = subsets.reduce(
      (sum, { addresses = [], ports = [] }) => sum + addresses.length * Math.max(ports.length, 1),
      0,
    );
    // Each address has each port, so the whole list can be far larger than the object.
    const shown = subsets.flatMap(firstTargets).slice(0, shownTargetsMax).join(',');
    if (count > shownTargetsMax) return [`${shown} + ${count - shownTargetsMax} more...`];
    return [subsets.length === 0 ? '<none>' : shown];
  }),
});
