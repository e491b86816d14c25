import { createHash } from 'node:crypto';
import { gatewayNamespaceLabel, isGatewayService } from '../../../api/published-ports.ts';
import type { Service, ServicePort } from '../../../generated/types/core-v1.ts';
import type { NewObject } from '../../../client/resource.ts';
import type { CheckedGateway } from './attach-routes.ts';

/** The upstream label for resources that belong to a Gateway. */
const nameLabel = 'gateway.networking.k8s.io/gateway-name';
const nameMax = 63;

export interface ServiceOptions {
  /** Namespace and labels of the proxy's pods. */
  readonly namespace: string;
  readonly selector: Readonly<Record<string, string>>;
  /** The lowest proxy port that can be allocated to a Gateway. */
  readonly firstPort: number;
}

export interface PlannedService {
  readonly gateway: CheckedGateway;
  readonly service: NewObject<Service>;
  /** The Service as the cluster has it. */
  readonly stored: Service | undefined;
  /** Maps listener ports to proxy ports. */
  readonly proxyPorts: ReadonlyMap<number, number>;
}

/**
 * Each Gateway gets its own Service, and so its own address. The proxy distinguishes them by target port, which stays
 * fixed for the lifetime of a Service.
 */
export function planServices(
  gateways: readonly CheckedGateway[],
  existing: readonly Service[],
  options: ServiceOptions,
): readonly PlannedService[] {
  const byName = new Map(existing.filter(isGatewayService).map((service) => [service.metadata.name, service]));
  const taken = new Set([...byName.values()].flatMap(({ spec }) => (spec.ports ?? []).map((row) => row.targetPort)));
  let next = options.firstPort;
  const freePort = (): number => {
    while (taken.has(next)) next++;
    taken.add(next);
    return next;
  };
  const names = serviceNames(gateways, byName);
  return gateways.flatMap((checked) => {
    const { listeners } = checked;
    const name = names.get(checked) ?? '';
    const former = byName.get(name)?.spec.ports ?? [];
    const wanted = [...new Set(listeners.filter(({ usable }) => usable).map(({ listener }) => listener.port))];
    const planned = wanted.map((port): ServicePort => {
      const { nodePort, targetPort = freePort() } = former.find((row) => row.port === port) ?? {};
      return { name: `p${port}`, port, protocol: 'TCP', targetPort, ...(nodePort !== undefined && { nodePort }) };
    });
    const proxyPorts = new Map(planned.map((row) => [row.port, Number(row.targetPort)]));
    // A Gateway keeps its address while it has no valid listener, for example while a certificate is being replaced.
    const ports = planned.length === 0 ? former : planned;
    if (ports.length === 0) return [];
    return [
      { gateway: checked, stored: byName.get(name), proxyPorts, service: serviceOf(checked, name, ports, options) },
    ];
  });
}

function serviceOf(
  { gateway }: CheckedGateway,
  name: string,
  ports: readonly ServicePort[],
  { namespace, selector }: ServiceOptions,
): NewObject<Service> {
  const { infrastructure = {}, addresses = [] } = gateway.spec;
  const wanted = addresses.find(({ value }) => value !== undefined)?.value;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name,
      namespace,
      labels: {
        ...infrastructure.labels,
        [nameLabel]: labelOf(gateway.metadata.name ?? ''),
        [gatewayNamespaceLabel]: gateway.metadata.namespace ?? '',
      },
      ...(infrastructure.annotations !== undefined && { annotations: infrastructure.annotations }),
    },
    spec: {
      type: 'LoadBalancer',
      selector,
      ports,
      ipFamilyPolicy: 'PreferDualStack',
      ...(wanted !== undefined && { loadBalancerIP: wanted }),
    },
  };
}

/** A label's value has at most 63 characters and ends with a letter or a digit. */
const labelOf = (name: string): string => name.slice(0, nameMax).replace(/[^a-z0-9]+$/, '');

/**
 * Names each Gateway's Service `gateway-NAMESPACE-NAME`. On a collision, such as `a/b-c` and `a-b/c`, the first Gateway
 * gets the name and the other gets a hash suffix. A Gateway whose Service exists keeps its name, and so its address.
 */
function serviceNames(
  gateways: readonly CheckedGateway[],
  existing: ReadonlyMap<string | undefined, Service>,
): ReadonlyMap<CheckedGateway, string> {
  const isOf = (service: string, { gateway }: CheckedGateway): boolean => {
    const { namespace = '', name = '' } = gateway.metadata;
    const labels = existing.get(service)?.metadata.labels;
    return labels?.[gatewayNamespaceLabel] === namespace && labels[nameLabel] === labelOf(name);
  };
  const candidates = gateways.map((checked) => {
    const { namespace = '', name = '' } = checked.gateway.metadata;
    const names = [plainName(namespace, name), distinctName(namespace, name)].flatMap((row) => row ?? []);
    return { checked, names, present: names.find((row) => isOf(row, checked)) };
  });
  const taken = new Set(candidates.map(({ present }) => present));
  return new Map(
    candidates.map(({ checked, names, present }) => {
      const chosen = present ?? names.find((row) => !taken.has(row)) ?? '';
      taken.add(chosen);
      return [checked, chosen];
    }),
  );
}

/** Returns undefined if the result would be an invalid or ambiguous Service name. */
function plainName(namespace: string, name: string): string | undefined {
  const full = `gateway-${namespace}-${name}`;
  return full.length <= nameMax && !name.includes('.') ? full : undefined;
}

function distinctName(namespace: string, name: string): string {
  const full = `gateway-${namespace}-${name}`.replaceAll('.', '-');
  const digest = createHash('sha256').update(`${namespace}/${name}`).digest('hex').slice(0, 10);
  return `${full.slice(0, nameMax - 11).replace(/-+$/, '')}-${digest}`;
}
