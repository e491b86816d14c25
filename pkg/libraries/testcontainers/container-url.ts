import type { StartedTestContainer } from 'testcontainers';
import { SystemClock } from '../../base/clock.ts';
import { attempt } from '../../base/errors.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { balancerPortsFile } from '../../cluster/model/config/quick-node.ts';
import type { ForwardedPort } from '../../cluster/model/contracts/node.ts';
import type { Service, ServicePort } from '../../generated/types/core-v1.ts';
import { findPublishedPort, publishedPorts } from '../../cluster/operations/published-ports.ts';
import { resolveUrl } from '../../cluster/operations/route-urls.ts';
import type { PublishedAddress } from '../../cluster/operations/service-url.ts';
import type { RelayedPorts } from './relayed-ports.ts';

type Container = Pick<StartedTestContainer, 'exec' | 'getHost' | 'getMappedPort'> & { readonly kubeconfig: string };

export function connectContainerClient({ kubeconfig }: Pick<Container, 'kubeconfig'>): ApiClient {
  const config = parseKubeconfig(kubeconfig, { file: 'the container' });
  return connectClient(config, { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger });
}

/** A load balancer gets a port of the container once it has pods, and another one if its own is taken. */
async function containerPort(container: Container, service: Service, port: ServicePort): Promise<number | undefined> {
  if (service.spec.type === 'NodePort') return port.nodePort;
  if (service.spec.type !== 'LoadBalancer') return undefined;
  const { exitCode, stdout } = await container.exec(['cat', balancerPortsFile]);
  const forwardedPorts = exitCode === 0 ? (JSON.parse(stdout) as readonly ForwardedPort[]) : [];
  return findPublishedPort(publishedPorts(forwardedPorts), service, port)?.hostPort;
}

/** Prefers a port that the user has exposed, and waits for it if a load balancer is about to get it. */
async function findAddress(
  container: Container,
  relayedPorts: RelayedPorts,
  service: Service,
  port: ServicePort,
): Promise<PublishedAddress | undefined> {
  const exposedAddress = (number: number): PublishedAddress | undefined => {
    const hostPort = attempt(() => container.getMappedPort(number, port.protocol === 'UDP' ? 'udp' : 'tcp'));
    return hostPort === undefined ? undefined : { host: container.getHost(), hostPort };
  };
  const number = await containerPort(container, service, port);
  if (number !== undefined) return exposedAddress(number) ?? relayedPorts.publish(service, port);
  if (service.spec.type === 'LoadBalancer' && exposedAddress(port.port) !== undefined) return undefined;
  return relayedPorts.publish(service, port);
}

export async function containerServiceUrl(
  container: Container,
  relayedPorts: RelayedPorts,
  reference: string,
): Promise<string> {
  const client = connectContainerClient(container);
  try {
    return await resolveUrl(client, reference, (service, port, origin) =>
      origin === undefined
        ? findAddress(container, relayedPorts, service, port)
        : relayedPorts.publish(service, port, origin),
    );
  } finally {
    client.close();
  }
}
