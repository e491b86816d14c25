/**
 * Updates of a Service before anything is allocated: drops the values that the new type does not have, and keeps the
 * allocated ones that the client left out.
 */
import type { JsonObject, JsonValue } from '../../../base/json.ts';
import type { Service, ServiceSpec } from '../../../generated/types/core-v1.ts';
import { withMembers, mapMember } from '../../strategy.ts';
import { sameTyped } from '../../../base/same-json.ts';
import { isListed } from '../../list-search.ts';

export const needsClusterIp = ({ type }: ServiceSpec): boolean => type !== 'ExternalName';
export const needsHealthPort = ({ type, externalTrafficPolicy }: ServiceSpec): boolean =>
  type === 'LoadBalancer' && externalTrafficPolicy === 'Local';
/** Reports whether ports without a node port get one. */
export const needsNodePorts = ({ type, allocateLoadBalancerNodePorts }: ServiceSpec): boolean =>
  type === 'NodePort' || (type === 'LoadBalancer' && allocateLoadBalancerNodePorts !== false);
/** Reports whether ports may have a node port, set by the client or allocated earlier. */
const mayHaveNodePorts = ({ type }: ServiceSpec): boolean => type === 'NodePort' || type === 'LoadBalancer';
export const isExposed = (spec: ServiceSpec): boolean =>
  mayHaveNodePorts(spec) || (spec.type === 'ClusterIP' && (spec.externalIPs ?? []).length > 0);

type Members = Readonly<Record<string, JsonValue | undefined>>;

/** Older clients know only clusterIP: clusterIPs follows it unless the client changed the list as well. */
function followClusterIp(spec: ServiceSpec, before?: ServiceSpec): Members {
  const { clusterIP = '', clusterIPs = [] } = spec;
  if (before === undefined) return clusterIP !== '' && clusterIPs.length === 0 ? { clusterIPs: [clusterIP] } : {};
  if (clusterIP === (before.clusterIP ?? '') || !sameTyped(clusterIPs, before.clusterIPs ?? [])) return {};
  return { clusterIPs: clusterIP === '' ? undefined : [clusterIP] };
}

function keptAddresses(spec: ServiceSpec, before: ServiceSpec): Members {
  if (!needsClusterIp(before) || !needsClusterIp(spec)) return {};
  return {
    ...((spec.clusterIP ?? '') === '' ? { clusterIP: before.clusterIP } : {}),
    ...((spec.clusterIPs ?? []).length === 0 ? { clusterIPs: before.clusterIPs } : {}),
  };
}

/** Keeps node ports by the name of the port, unless another port uses the number now. */
function keptPorts(spec: ServiceSpec, before: ServiceSpec): Members {
  const health =
    needsHealthPort(before) && needsHealthPort(spec) && (spec.healthCheckNodePort ?? 0) === 0
      ? { healthCheckNodePort: before.healthCheckNodePort }
      : {};
  if (!needsNodePorts(before) || !needsNodePorts(spec)) return health;
  const taken = new Set((spec.ports ?? []).map(({ nodePort }) => nodePort));
  const byName = new Map((before.ports ?? []).map(({ name = '', nodePort }) => [name, nodePort]));
  const ports = spec.ports?.map((port) => {
    const nodePort = byName.get(port.name ?? '');
    return (port.nodePort ?? 0) !== 0 || nodePort === undefined || taken.has(nodePort) ? port : { ...port, nodePort };
  });
  return { ...health, ...(ports === undefined ? {} : { ports: ports }) };
}

/**
 * Drops fields that the new type does not have. A field that the client changed in the same request stays, and
 * validation rejects it.
 */
function droppedMembers(spec: ServiceSpec, before: ServiceSpec): Members {
  const lost = (holds: (of: ServiceSpec) => boolean, ...names: readonly (keyof ServiceSpec)[]): Members =>
    holds(before) && !holds(spec) && names.every((name) => sameTyped(spec[name], before[name]))
      ? Object.fromEntries(names.map((name) => [name, undefined]))
      : {};
  const nodePorts = (of: ServiceSpec): readonly number[] =>
    (of.ports ?? []).flatMap(({ nodePort = 0 }) => (nodePort === 0 ? [] : [nodePort]));
  const bare =
    mayHaveNodePorts(before) &&
    !mayHaveNodePorts(spec) &&
    nodePorts(spec).every((port) => isListed(nodePorts(before), port));
  const balanced = ({ type }: ServiceSpec): boolean => type === 'LoadBalancer';
  return {
    // An older client sends only clusterIP.
    ...(spec.clusterIPs === undefined
      ? lost(needsClusterIp, 'clusterIP')
      : lost(needsClusterIp, 'clusterIP', 'clusterIPs')),
    ...lost(needsClusterIp, 'ipFamilies'),
    ...lost(needsClusterIp, 'ipFamilyPolicy'),
    ...(bare ? { ports: spec.ports?.map(({ nodePort: _, ...port }) => port) } : {}),
    ...lost(needsHealthPort, 'healthCheckNodePort'),
    ...lost(balanced, 'allocateLoadBalancerNodePorts'),
    ...lost(balanced, 'loadBalancerClass'),
    ...lost(isExposed, 'externalTrafficPolicy'),
  };
}

export function dropUnneeded(object: Service, old: Service): JsonObject {
  const { spec: before } = old;
  const { spec } = object;
  const dropped = mapMember(object, 'spec', (given) => withMembers(given, droppedMembers(spec, before)));
  return spec.type === 'LoadBalancer'
    ? dropped
    : mapMember(dropped, 'status', (status) => ({ ...status, loadBalancer: {} }));
}

/** The first step of allocation: keeps values that the client specified or the Service already has. */
export function keepAllocatedValues(object: JsonObject, old: JsonObject | undefined): JsonObject {
  const before = (old as Service | undefined)?.spec;
  return mapMember(object, 'spec', (given) => {
    if (before === undefined) return withMembers(given, followClusterIp(given as ServiceSpec));
    return [keptAddresses, keptPorts, followClusterIp].reduce(
      (spec, step) => withMembers(spec, step(spec as ServiceSpec, before)),
      given,
    );
  });
}
