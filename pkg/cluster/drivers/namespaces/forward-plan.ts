/** The fields of a Service that the forwarder reads. */
export interface ServiceFields {
  readonly metadata: {
    readonly name?: string | undefined;
    readonly namespace?: string | undefined;
    readonly creationTimestamp?: string | undefined;
  };
  readonly spec: {
    readonly type?: string | undefined;
    readonly ports?: readonly PortRow[] | undefined;
  };
  readonly status?:
    | {
        readonly loadBalancer?:
          | { readonly ingress?: readonly { readonly ip?: string | undefined }[] | undefined }
          | undefined;
      }
    | undefined;
}

interface PortRow {
  readonly port: number;
  readonly nodePort?: number | undefined;
  readonly protocol?: string | undefined;
}

/** A Service port to publish on the host's 127.0.0.1. */
export interface PlannedPort {
  /** The Service, as NAMESPACE/NAME. */
  readonly service: string;
  readonly servicePort: number;
  readonly protocol: 'TCP' | 'UDP';
  readonly kind: 'NodePort' | 'LoadBalancer';
  /** Host ports in order of preference. 0 means any free port. */
  readonly candidates: readonly number[];
  /** Traffic goes to the first target that accepts it. */
  readonly targets: readonly { readonly host: string; readonly port: number }[];
}

export const idOf = ({ service, servicePort, protocol, kind }: PlannedPort): string =>
  `${kind} ${service} ${servicePort}/${protocol}`;

/** The ingress controller's Service, which serves http://NAME.localhost. */
const ingressName = 'ingress';
/** Added to a port that is taken, so 80 becomes 8080 and 443 becomes 8443. */
const fallbackOffset = 8000;

/**
 * Returns the TCP and UDP ports to publish on the host. A node port is forwarded to the nodes. A load balancer's port
 * is forwarded to its address, or to the nodes until it has one. The ingress controller has priority, followed by the
 * oldest Service.
 */
export function planPorts(services: readonly ServiceFields[], nodes: readonly string[]): readonly PlannedPort[] {
  const rank = ({ metadata }: ServiceFields): string =>
    `${metadata.name === ingressName ? 0 : 1} ${metadata.creationTimestamp ?? ''} ${metadata.namespace}/${metadata.name}`;
  const result: PlannedPort[] = [];
  for (const service of [...services].sort((a, b) => (rank(a) < rank(b) ? -1 : 1))) {
    const { metadata, spec, status } = service;
    if (spec.type !== 'NodePort' && spec.type !== 'LoadBalancer') continue;
    const addresses = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? []);
    for (const { port, nodePort = 0, protocol = 'TCP' } of spec.ports ?? []) {
      if (protocol !== 'TCP' && protocol !== 'UDP') continue;
      const about = { service: `${metadata.namespace}/${metadata.name}`, servicePort: port, protocol } as const;
      const onNodes = nodePort === 0 ? [] : nodes.map((host) => ({ host, port: nodePort }));
      if (onNodes.length > 0) result.push({ ...about, kind: 'NodePort', candidates: [nodePort, 0], targets: onNodes });
      if (spec.type !== 'LoadBalancer' && metadata.name !== ingressName) continue;
      const targets = addresses.length > 0 ? addresses.map((host) => ({ host, port })) : onNodes;
      const candidates = [port, ...(port + fallbackOffset < 65_536 ? [port + fallbackOffset] : []), 0];
      if (targets.length > 0) result.push({ ...about, kind: 'LoadBalancer', candidates, targets });
    }
  }
  return result;
}
