/** Checks that the host can provide the ports of a cluster, and waits until its port mappings are published. */
import { utimes } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { errorCode, errorMessage } from '../../base/errors.ts';
import { isFreePort } from '../../base/http/free-port.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { hostEndOf, type PortMapping } from '../config/port-mappings.ts';
import type { ForwardedPort } from '../contracts/node.ts';
import type { ClusterSpec } from '../settings/cluster-spec.ts';
import { stateFiles } from '../state/layout.ts';
import type { ClusterBackend, ClusterHost } from '../backends/backend.ts';
import { remoteHostOf } from '../drivers/docker/engine-address.ts';
import { connectEngine } from '../drivers/docker/engine.ts';
import { startPortRelay } from '../drivers/docker/port-relay.ts';
import { openMappedPort } from '../forwarding/open-ports.ts';
import { freePort } from '../host/free-port.ts';
import { poll } from '../host/poll.ts';

type HostEnd = Pick<PortMapping, 'listenAddress' | 'hostPort' | 'protocol'>;

/** Returns the error code with which listening fails, if it does. */
async function listenError({ listenAddress, hostPort, protocol }: HostEnd): Promise<string | undefined> {
  try {
    const socket = await openMappedPort(protocol, hostPort, listenAddress);
    await new Promise<void>((resolve) => void socket.close(() => resolve()));
    return undefined;
  } catch (err) {
    return errorCode(err) ?? 'unknown error';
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
    // Most kind files map port 80, which only root may open. `publishMappings` deals with that.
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

export interface MappedCluster {
  readonly stateDirectory: string;
  readonly backend: Pick<ClusterBackend, 'publishedPorts'>;
  readonly host: Pick<ClusterHost, 'bundle' | 'env'>;
}

const mappingRows = (backend: MappedCluster['backend']): readonly ForwardedPort[] =>
  backend.publishedPorts().filter(({ kind }) => kind === 'Mapping');

function rowOf({ backend }: MappedCluster, mapping: PortMapping): ForwardedPort | undefined {
  return mappingRows(backend).find(({ address, wanted, service, servicePort, protocol, relayPort }) =>
    isDeepStrictEqual(mapping, {
      listenAddress: address,
      hostPort: wanted,
      node: service,
      containerPort: servicePort,
      protocol,
      ...(relayPort !== undefined && { relayPort }),
    }),
  );
}

/** Waits until the port forwarder has exactly these mappings. Returns false if that takes too long. */
async function waitForMappings(cluster: MappedCluster, mappings: readonly PortMapping[]): Promise<boolean> {
  const isApplied = (): boolean =>
    mappingRows(cluster.backend).length <= mappings.length &&
    mappings.every((mapping) => rowOf(cluster, mapping) !== undefined);
  return (await poll(isApplied, publishMsMax, 100)) === true;
}

/** Publishes the `denied` mappings through a container of the host's engine. Returns the reason if it cannot. */
async function publishThroughEngine(
  cluster: MappedCluster,
  mappings: readonly PortMapping[],
  denied: readonly PortMapping[],
): Promise<string | undefined> {
  const { stateDirectory, host } = cluster;
  const engine = process.platform === 'linux' ? await connectEngine(host.env).catch(() => undefined) : undefined;
  if (engine === undefined || remoteHostOf(engine.address) !== undefined) return 'no container engine can do that here';
  const relayed: PortMapping[] = [];
  for (const mapping of denied)
    relayed.push({ ...mapping, relayPort: await freePort(relayed.flatMap(({ relayPort }) => relayPort ?? [])) });
  const changed = [...mappings.filter((mapping) => !denied.includes(mapping)), ...relayed];
  try {
    await writePortMappings(stateDirectory, changed);
    if (!(await waitForMappings(cluster, changed))) throw new Error('the port forwarder did not respond');
    await startPortRelay(engine.docker, { stateDirectory, bundle: host.bundle }, relayed);
    return undefined;
  } catch (err) {
    await writePortMappings(stateDirectory, mappings);
    await waitForMappings(cluster, mappings);
    return `the container engine failed to: ${errorMessage(err)}`;
  }
}

/** Waits until the mappings are in effect. Returns warnings about those that are not published. */
export async function publishMappings(
  cluster: MappedCluster,
  mappings: readonly PortMapping[],
): Promise<readonly string[]> {
  if (!(await waitForMappings(cluster, mappings)))
    return ['the port mappings are not in effect; run "coxswain stop" and "coxswain start"'];
  const warnings: string[] = [];
  const denied: PortMapping[] = [];
  for (const mapping of mappings.filter((each) => rowOf(cluster, each)?.port === undefined)) {
    const code = await listenError(mapping);
    // The forwarder tries again, because the start has touched its file.
    if (code === undefined || rowOf(cluster, mapping)?.port !== undefined) continue;
    if (code === 'EACCES') denied.push(mapping);
    else
      warnings.push(
        `${hostEndOf(mapping)} is not published: it is not available on this host; free it, then run "coxswain start"`,
      );
  }
  const reason = denied.length === 0 ? undefined : await publishThroughEngine(cluster, mappings, denied);
  if (reason === undefined) return warnings;
  return [
    ...warnings,
    `cannot publish ${denied.map(hostEndOf).join(' and ')}: only root may listen there, and ${reason}`,
  ];
}

/** Returns the advice that publishes all mappings whose ports only root may open, if there are any. */
export async function privilegedPortsFix(
  backend: MappedCluster['backend'],
  platform = process.platform,
): Promise<string | undefined> {
  const ports = new Set<number>();
  for (const { port, wanted: hostPort, address: listenAddress = '127.0.0.1', protocol } of mappingRows(backend))
    if (port === undefined && (await listenError({ listenAddress, hostPort, protocol })) === 'EACCES')
      ports.add(hostPort);
  if (ports.size === 0) return undefined;
  const goal = `To publish port${ports.size > 1 ? 's' : ''} ${[...ports].join(' and ')}`;
  return platform === 'linux'
    ? `${goal}, run: sudo sysctl net.ipv4.ip_unprivileged_port_start=${Math.min(...ports)}`
    : `${goal}, listen on 127.0.0.1 or 0.0.0.0, or choose another host port.`;
}
