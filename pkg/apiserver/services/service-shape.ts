import { needsHealthPort } from '../../api/kinds/core/service-update.ts';
import { isHeadless } from '../../api/service-backends.ts';
import type { Service, ServicePort, ServiceSpec } from '../../generated/types/core-v1.ts';
import type { JsonObject } from '../../base/json.ts';

export function asService(object: JsonObject): Service {
  return object as Service;
}

/** Allocated addresses, in order. */
export function clusterIps(spec: ServiceSpec): readonly string[] {
  return isHeadless(spec) ? [] : (spec.clusterIPs ?? []).filter((address) => address !== '');
}

/** Removes node ports that the type of the service does not allow. Validation rejects them later. */
export function allocatable(spec: ServiceSpec): ServiceSpec {
  const exposed = spec.type === 'NodePort' || spec.type === 'LoadBalancer';
  const { healthCheckNodePort, ...rest } = spec;
  return {
    ...rest,
    ...(needsHealthPort(spec) && healthCheckNodePort !== undefined ? { healthCheckNodePort } : {}),
    ports: exposed ? (spec.ports ?? []) : (spec.ports ?? []).map(({ nodePort: _, ...port }) => port),
  };
}

/**
 * Gives a port without a node port that of an earlier port with the same number: TCP and UDP of one service can share
 * it. `clash` is the index of the first port whose node port belongs to a port of another number; undefined when there
 * is none.
 */
export function shareNodePorts(ports: readonly ServicePort[]): {
  readonly ports: readonly ServicePort[];
  readonly clash: number | undefined;
} {
  const byNumber = new Map<number, number>();
  const owner = new Map<string, number>();
  let clash: number | undefined;
  for (const [index, port] of ports.entries()) {
    const nodePort = port.nodePort ?? 0;
    if (nodePort === 0) continue;
    if (!byNumber.has(port.port)) byNumber.set(port.port, nodePort);
    const key = String(nodePort);
    if (owner.has(key) && owner.get(key) !== port.port) clash ??= index;
    else owner.set(key, port.port);
  }
  return {
    ports: ports.map((port) =>
      (port.nodePort ?? 0) === 0 && byNumber.has(port.port)
        ? { ...port, nodePort: byNumber.get(port.port) as number }
        : port,
    ),
    clash,
  };
}

/** Returns the node ports of all ports and of the health check, without duplicates. */
export function nodePortsOf(spec: ServiceSpec): readonly number[] {
  const ports = (spec.ports ?? []).map((port) => port.nodePort ?? 0);
  return [...new Set([...ports, spec.healthCheckNodePort ?? 0])].filter((port) => port !== 0);
}

export function sameItems<T>(left: readonly T[] | undefined, right: readonly T[] | undefined): boolean {
  return JSON.stringify(left ?? []) === JSON.stringify(right ?? []);
}
