import type { StartedTestContainer } from 'testcontainers';
import { SystemClock } from '../../base/clock.ts';
import { attempt } from '../../base/errors.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import { connectClient } from '../../client/connect-client.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { balancerPortsFile } from '../../cluster/model/config/quick-node.ts';
import { ClusterError } from '../../cluster/model/contracts/cluster-error.ts';
import type { ForwardedPort } from '../../cluster/model/contracts/node.ts';
import type { Service, ServicePort } from '../../generated/types/core-v1.ts';
import { findPublishedPort, publishedPorts } from '../../cluster/operations/published-ports.ts';
import { resolveUrl } from '../../cluster/operations/route-urls.ts';
import type { PublishedAddress } from '../../cluster/operations/service-url.ts';

type Container = Pick<StartedTestContainer, 'exec' | 'getHost' | 'getMappedPort'> & { readonly kubeconfig: string };

/** A load balancer gets a port of the container once it has pods, and another one if its own is taken. */
async function containerPort(container: Container, service: Service, port: ServicePort): Promise<number | undefined> {
  if (service.spec.type === 'NodePort') return port.nodePort;
  const { exitCode, stdout } = await container.exec(['cat', balancerPortsFile]);
  const forwardedPorts = exitCode === 0 ? (JSON.parse(stdout) as readonly ForwardedPort[]) : [];
  return findPublishedPort(publishedPorts(forwardedPorts), service, port)?.hostPort;
}

async function findAddress(
  container: Container,
  service: Service,
  port: ServicePort,
  origin: string | undefined,
): Promise<PublishedAddress | undefined> {
  const { metadata, spec } = service;
  if (origin !== undefined) {
    const fix = `call url('${metadata.namespace}/${metadata.name}:${port.port}'), and send the Host header yourself`;
    throw new ClusterError('command-failed', `a running container cannot publish a port for ${origin}`, fix);
  }
  if (spec.type !== 'NodePort' && spec.type !== 'LoadBalancer') {
    const problem = `a running container cannot publish the ClusterIP Service ${metadata.name}`;
    throw new ClusterError(
      'command-failed',
      problem,
      'give it the type NodePort or LoadBalancer, or use startCluster()',
    );
  }
  const number = await containerPort(container, service, port);
  if (number === undefined) return undefined;
  const isUdp = port.protocol === 'UDP';
  const hostPort = attempt(() => container.getMappedPort(number, isUdp ? 'udp' : 'tcp'));
  if (hostPort !== undefined) return { host: container.getHost(), hostPort };
  throw new ClusterError(
    'command-failed',
    `the Service ${service.metadata.name} has port ${number} of the container, which is not exposed`,
    `call withExposedPorts(${isUdp ? `'${number}/udp'` : number}) before the container starts`,
  );
}

export async function containerServiceUrl(container: Container, reference: string): Promise<string> {
  const config = parseKubeconfig(container.kubeconfig, { file: 'the container' });
  const client = connectClient(config, { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger });
  try {
    return await resolveUrl(client, reference, (service, port, origin) =>
      findAddress(container, service, port, origin),
    );
  } finally {
    client.close();
  }
}
