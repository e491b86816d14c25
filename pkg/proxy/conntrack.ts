import type { Features } from '../api/features/features.ts';
import type { ServicePortModel } from './service-model.ts';
import type { PortChanges } from './service-ports.ts';

/** Matches the original destination and the reply source in a line of `conntrack -L`. */
const tuple = /\bdst=(\S+) sport=\d+ dport=(\d+).*? src=(\S+) dst=\S+ sport=(\d+)/;

/** Before 1.37, a Service without backends keeps its flows. */
export const canHaveStaleFlows = ({ protocol, serving }: ServicePortModel, features: Features): boolean =>
  protocol === 'UDP' && (serving.length > 0 || features.atLeast('1.37'));

/** Returns the ports that no longer exist, without their backends. */
export function deletedPorts({ gone, came }: PortChanges): readonly ServicePortModel[] {
  const remaining = new Set(came.map(({ id }) => id));
  return gone.filter(({ id }) => !remaining.has(id)).map((port) => ({ ...port, serving: [] }));
}

/**
 * Returns the `conntrack` arguments that delete stale UDP flows: those to backends that no longer serve, and those that
 * started while the Service had no backend. Otherwise the kernel keeps routing them the old way for as long as the
 * client sends. `listing` is the output of `conntrack -L -p udp`.
 */
export function staleFlows(
  listing: string,
  ports: readonly ServicePortModel[],
  features: Features,
): readonly (readonly string[])[] {
  const serving = new Map<string, ReadonlySet<string>>();
  for (const port of ports) {
    if (!canHaveStaleFlows(port, features)) continue;
    const backends = new Set(port.serving);
    for (const ip of [port.clusterIp, ...port.externalIps, ...port.loadBalancerIps])
      serving.set(`${ip}:${port.port}`, backends);
    // A node port matches any address, so without backends it would match all unrelated flows to that port.
    if (port.nodePort !== 0 && backends.size > 0) serving.set(`:${port.nodePort}`, backends);
  }
  const commands = new Map<string, readonly string[]>();
  for (const line of listing.split('\n')) {
    const [, address = '', port = '', backend = '', backendPort = ''] = tuple.exec(line) ?? [];
    const backends = serving.get(`${address}:${port}`) ?? serving.get(`:${port}`);
    if (backends === undefined || backends.has(`${backend}:${backendPort}`)) continue;
    const to = ['--orig-dst', address, '--orig-port-dst', port];
    const from = ['--reply-src', backend, '--reply-port-src', backendPort];
    commands.set([...to, ...from].join(), ['-D', '-p', 'udp', ...to, ...from]);
  }
  return [...commands.values()];
}
