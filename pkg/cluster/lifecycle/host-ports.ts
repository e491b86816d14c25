/** Checks that the host can provide the ports of a cluster, and waits until its port mappings are published. */
import { utimes } from 'node:fs/promises';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { errorCode } from '../../base/errors.ts';
import { isFreePort } from '../../base/http/free-port.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { hostEndOf, type PortMapping } from '../config/port-mappings.ts';
import type { ForwardedPort } from '../contracts/node.ts';
import type { ClusterSpec } from '../settings/cluster-spec.ts';
import { stateFiles } from '../state/layout.ts';
import type { ClusterBackend } from '../backends/backend.ts';

/** Returns the error code with which listening fails, if it does. */
async function listenError({ listenAddress, hostPort, protocol }: PortMapping): Promise<string | undefined> {
  const socket =
    protocol === 'UDP'
      ? createSocket(listenAddress.includes(':') ? 'udp6' : 'udp4').bind(hostPort, listenAddress)
      : createServer().listen(hostPort, listenAddress);
  try {
    await once(socket, 'listening');
    return undefined;
  } catch (err) {
    return errorCode(err) ?? 'unknown error';
  } finally {
    await new Promise<void>((resolve) => void socket.close(() => resolve()));
  }
}

/** Throws a ClusterError if the port of the API server or the registry is taken, unless it is the cluster's `own`. */
export async function requireFreePorts(spec: ClusterSpec, own: readonly (number | undefined)[] = []): Promise<void> {
  for (const [flag, port] of Object.entries({ 'api-port': spec.apiPort, registry: spec.registryPort }))
    if (port !== undefined && !own.includes(port) && !(await isFreePort(port)))
      throw new ClusterError(
        'port-taken',
        `cannot listen on 127.0.0.1:${port}`,
        `choose another port with --${flag}=PORT, or stop the process that uses this one`,
      );
}

/** Throws a ClusterError if a port that is new in `spec` is taken. The cluster itself holds the ports `published`. */
export async function checkHostPorts(
  spec: ClusterSpec,
  before: ClusterSpec | undefined,
  published: readonly ForwardedPort[],
): Promise<void> {
  // A cluster whose creation is resumed may hold these two itself.
  if (before !== undefined) await requireFreePorts(spec, [before.apiPort, before.registryPort]);
  for (const mapping of spec.ports ?? []) {
    const isStored = before?.ports?.some((other) => isDeepStrictEqual(other, mapping)) === true;
    const isOwn = published.some(({ port, protocol }) => port === mapping.hostPort && protocol === mapping.protocol);
    const code = isStored || isOwn ? undefined : await listenError(mapping);
    // Most kind files map port 80, which only root may open. The cluster is still useful without it.
    if (code === undefined || code === 'EACCES') continue;
    throw new ClusterError(
      'port-taken',
      `cannot listen on ${hostEndOf(mapping)}: ${code === 'EADDRINUSE' ? 'the port is in use' : `this host does not have that address (${code})`}`,
      code === 'EADDRINUSE'
        ? 'choose another host port, or stop the process that uses this one'
        : 'choose an address of this host, such as 127.0.0.1',
    );
  }
}

/** Hands the mappings to the port forwarder. A new modification time makes it try again the ports that were taken. */
export async function writePortMappings(stateDirectory: string, mappings: readonly PortMapping[]): Promise<void> {
  const file = stateFiles.portMappings;
  if (mappings.length === 0) return file.remove(stateDirectory);
  await file.write(stateDirectory, mappings);
  await utimes(file.pathIn(stateDirectory), new Date(), new Date());
}

const publishMsMax = 30_000;

/** Waits until the port forwarder has exactly these mappings. Returns a warning for each that is not published. */
export async function waitForMappings(
  backend: ClusterBackend,
  mappings: readonly PortMapping[],
): Promise<readonly string[]> {
  const rows = (): readonly ForwardedPort[] => backend.publishedPorts().filter(({ kind }) => kind === 'Mapping');
  const rowOf = (mapping: PortMapping): ForwardedPort | undefined =>
    rows().find(({ address, wanted, service, servicePort, protocol }) =>
      isDeepStrictEqual(mapping, {
        listenAddress: address,
        hostPort: wanted,
        node: service,
        containerPort: servicePort,
        protocol,
      }),
    );
  const isApplied = (): boolean =>
    rows().length <= mappings.length && mappings.every((mapping) => rowOf(mapping) !== undefined);
  for (const deadline = Date.now() + publishMsMax; !isApplied(); await delay(100))
    if (Date.now() > deadline) return ['the port mappings are not in effect; run "coxswain stop" and "coxswain start"'];
  const warnings: string[] = [];
  for (const mapping of mappings.filter((each) => rowOf(each)?.port === undefined)) {
    const code = await listenError(mapping);
    // The forwarder tries again, because the start has touched its file.
    if (code === undefined || rowOf(mapping)?.port !== undefined) continue;
    const cause =
      code === 'EACCES'
        ? `only root may open it; map another host port, or run "sudo sysctl net.ipv4.ip_unprivileged_port_start=${mapping.hostPort}"`
        : 'it is not available on this host; free it';
    warnings.push(`${hostEndOf(mapping)} is not published: ${cause}, then run "coxswain start"`);
  }
  return warnings;
}
