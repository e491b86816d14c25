/** Tells a client on the host where it reaches a Service. */
import { SystemClock } from '../../base/clock.ts';
import type { Service, ServicePort } from '../../generated/types/core-v1.ts';
import { notRunningError } from '../../cluster-model/contracts/cluster-error.ts';
import type { ForwardedPort, PublishedPort } from '../../cluster-model/contracts/node.ts';
import { connectAdmin } from '../readiness/admin-client.ts';
import type { LocalCluster } from '../cluster.ts';
import { portUrl, serviceUrl, type PublishedAddress } from './service-url.ts';

/** Not "localhost", which can lead to another program that listens on ::1. */
function hostOf({ address = '127.0.0.1' }: ForwardedPort): string {
  if (address === '0.0.0.0') return '127.0.0.1';
  return address === '::' ? '::1' : address;
}

/** Leaves out the ports that the host could not provide. */
export function publishedPorts(forwardedPorts: readonly ForwardedPort[]): readonly PublishedPort[] {
  return forwardedPorts.flatMap((forwarded) => {
    const { kind: type, service, servicePort: port, protocol, port: hostPort } = forwarded;
    if (hostPort === undefined) return [];
    const address = { host: hostOf(forwarded), hostPort };
    const target = type === 'Mapping' ? { node: service } : { service };
    return { type, ...target, port, protocol, ...address, url: portUrl({ port, protocol }, address) };
  });
}

/** A node port that the user has mapped is not published a second time. */
export function findPublishedPort(
  ports: readonly PublishedPort[],
  { metadata, spec }: Service,
  { port, nodePort, protocol = 'TCP' }: ServicePort,
): PublishedAddress | undefined {
  const candidates = ports.filter((published) => published.protocol === protocol);
  const name = `${metadata.namespace}/${metadata.name}`;
  return (
    candidates.find(
      ({ type, service, port: published }) => type === spec.type && service === name && published === port,
    ) ?? candidates.find(({ type, port: published }) => type === 'Mapping' && published === nodePort)
  );
}

/** Waits until a Service of a running cluster is published, and returns its URL. */
export async function publishedUrl(cluster: LocalCluster, reference: string): Promise<string> {
  const backend = await cluster.open();
  backend.require('url');
  if ((await backend.status()).state !== 'running') throw notRunningError();
  const client = connectAdmin({ stateDirectory: cluster.stateDirectory, clock: new SystemClock() });
  try {
    return await serviceUrl(client, reference, (service, port) =>
      findPublishedPort(publishedPorts(backend.publishedPorts()), service, port),
    );
  } finally {
    client.close();
  }
}
