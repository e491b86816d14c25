// Frequent probes find states that the regular schedule would miss. PostgreSQL's image first runs a temporary server on
// a Unix socket, and an operator's health port can open before its webhook's. So an early success needs a second sign
// that the program serves: it listens on its declared ports. The kubelet does not connect, which a program could notice.
import type { Container, Probe } from '../../generated/types/core-v1.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';

export interface ListenerDeps {
  readonly cri: Pick<ContainerRuntime, 'containerPid'>;
  readonly listeningPorts: (pid: number) => Promise<ReadonlySet<number>>;
}

/**
 * Returns the ports that must be open for an early success of the probe to count, apart from the one that it connects to
 * itself. Returns undefined if no early success can count, because nothing would show that the container serves.
 * `formerPorts` are those on which the pod was listening at a checkpoint.
 */
export function portsBeforeEarlySuccess(
  probe: Probe,
  { ports = [] }: Container,
  formerPorts: readonly number[],
): readonly number[] | undefined {
  const tcpPorts = ports.filter(({ protocol = 'TCP' }) => protocol === 'TCP');
  if (probe.exec !== undefined && tcpPorts.length === 0) return formerPorts.length > 0 ? formerPorts : undefined;
  const probedPort = (probe.httpGet ?? probe.tcpSocket ?? probe.grpc)?.port;
  return tcpPorts
    .filter(({ name = '', containerPort }) => name !== probedPort && containerPort !== probedPort)
    .map(({ containerPort }) => containerPort);
}

/** Whether a container's pod is known to listen on all these TCP ports. Never rejects. */
export async function listensOn(deps: ListenerDeps, ports: readonly number[], containerId: string): Promise<boolean> {
  try {
    const pid = await deps.cri.containerPid(containerId);
    if (pid === undefined) return false;
    const openPorts = await deps.listeningPorts(pid);
    return ports.every((port) => openPorts.has(port));
  } catch {
    return false;
  }
}
