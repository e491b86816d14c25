/** Resolves `[NAMESPACE/]NAME[:PORT]` to a URL on the host, for every kind of cluster. */
import { isIPv6 } from 'node:net';
import { declaresHttps } from '../../api/published-ports.ts';
import { errorMessage } from '../../base/errors.ts';
import { OptionError } from '../../base/option-error.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { hasCode } from '../../client/client-error.ts';
import { services } from '../../client/resources.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { PublishedPort } from '../model/contracts/node.ts';
import { keyOf } from '../../client/resource.ts';
import type { Service, ServicePort } from '../../generated/types/core-v1.ts';
import { poll } from '../host/poll.ts';

export type PublishedAddress = Pick<PublishedPort, 'host' | 'hostPort'>;

/** Returns undefined while the port is not published. `RequestedPort` describes `origin`. */
export type FindAddress = (
  service: Service,
  port: ServicePort,
  origin?: string,
) => PublishedAddress | undefined | Promise<PublishedAddress | undefined>;

/** Runs while the port is being published, and throws if its URL cannot work. */
export type CheckPort = (service: Service, port: ServicePort) => Promise<unknown>;

const publishMsMax = 30_000;
/** A port usually takes milliseconds. On a busy host, frequent checks would take the CPU from the port forwarder. */
const pollMs = (elapsedMs: number): number => Math.min(1 + elapsedMs / 5, 250);
const referenceForms = '[NAMESPACE/]SERVICE[:PORT], ingress/[NAMESPACE/]NAME or httproute/[NAMESPACE/]NAME';
const referencePattern = /^(?:([a-z\d-]+)\/)?([a-z\d-]+)(?::([a-z\d-]+))?$/;
const serviceHostPattern = /^([a-z\d-]+)\.([a-z\d-]+)\.svc(?:\.|$)/;
/** ExternalName Services can name each other in a circle. */
const aliasesMax = 8;

export function portUrl(servicePort: ServicePort, { host, hostPort }: PublishedAddress): string {
  const tcpScheme = servicePort.port === 443 || declaresHttps(servicePort) ? 'https' : 'http';
  return `${servicePort.protocol === 'UDP' ? 'udp' : tcpScheme}://${isIPv6(host) ? `[${host}]` : host}:${hostPort}`;
}

async function readService(client: Pick<ApiClient, 'get'>, namespace: string, name: string): Promise<Service> {
  try {
    return await client.get(services, { namespace, name });
  } catch (cause) {
    const fix = hasCode(cause, 'notFound')
      ? 'create it first, or name it as NAMESPACE/NAME'
      : 'check that the API server is running';
    const message = `cannot read the Service ${namespace}/${name}: ${errorMessage(cause)}`;
    throw new ClusterError('command-failed', message, fix, { cause });
  }
}

/** `wantedPort` is a name or a number. Without it, the first port is selected. */
function findPort(ports: readonly ServicePort[], wantedPort: string | undefined): ServicePort | undefined {
  return ports.find(({ name, port }) => wantedPort === undefined || [name, String(port)].includes(wantedPort));
}

function selectPort({ metadata, spec }: Service, wantedPort: string | undefined): ServicePort {
  const title = `the Service ${metadata.namespace}/${metadata.name}`;
  if (spec.type === 'ExternalName') {
    const fix = `connect to ${spec.externalName} directly`;
    throw new ClusterError('command-failed', `${title} is only another name for ${spec.externalName}`, fix);
  }
  const ports = (spec.ports ?? []).filter(({ protocol }) => protocol !== 'SCTP');
  const selected = findPort(ports, wantedPort);
  if (selected !== undefined) return selected;
  const fix = ports.length === 0 ? 'add one' : `use port ${ports.map(({ port }) => port).join(' or ')}`;
  throw new ClusterError('command-failed', `${title} has no TCP or UDP port ${wantedPort ?? 'at all'}`, fix);
}

/** Follows an ExternalName Service that names another Service of the cluster. */
async function resolvePort(
  client: Pick<ApiClient, 'get'>,
  service: Service,
  wantedPort: string | undefined,
  aliasCount = 0,
): Promise<{ readonly service: Service; readonly port: ServicePort }> {
  const { type, externalName = '', ports = [] } = service.spec;
  const [, name, namespace] = (type === 'ExternalName' && serviceHostPattern.exec(externalName)) || [];
  if (name === undefined || namespace === undefined || aliasCount === aliasesMax) {
    return { service, port: selectPort(service, wantedPort) };
  }
  const aliasPort = findPort(ports, wantedPort)?.port.toString();
  return resolvePort(client, await readService(client, namespace, name), aliasPort ?? wantedPort, aliasCount + 1);
}

export async function waitForAddress(
  service: Service,
  port: ServicePort,
  findAddress: FindAddress,
  origin?: string,
): Promise<PublishedAddress> {
  const address = await poll(() => findAddress(service, port, origin), publishMsMax, pollMs);
  if (address !== undefined) return address;
  throw new ClusterError(
    'command-failed',
    `port ${port.port} of the Service ${keyOf(service)} was not published within ${publishMsMax / 1000} s`,
    'check that the Service has an address and pods; if it has, stop and start the cluster',
  );
}

/** Waits until the port is published. It does not wait for the Service's pods. */
export async function serviceUrl(
  client: Pick<ApiClient, 'get'>,
  reference: string,
  findAddress: FindAddress,
  check?: CheckPort,
): Promise<string> {
  const [, namespace = 'default', name, wantedPort] = referencePattern.exec(reference) ?? [];
  if (name === undefined || typeof reference !== 'string') {
    throw new OptionError(`specify ${referenceForms}, not ${JSON.stringify(reference)}`);
  }
  const { service, port } = await resolvePort(client, await readService(client, namespace, name), wantedPort);
  const [, address] = await Promise.all([check?.(service, port), waitForAddress(service, port, findAddress)]);
  return portUrl(port, address);
}
