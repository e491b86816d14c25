/** Checks that the host can provide the ports of a cluster, and waits until its port mappings are published. */
import { utimes } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { advice, type Advice, coxswain, setting } from '../base/advice.ts';
import { errorCode, errorMessage } from '../base/errors.ts';
import { isFreePort } from '../base/http/free-port.ts';
import type { Environment } from './host/host-user.ts';
import { ClusterError } from './model/contracts/cluster-error.ts';
import { hostEndOf, type PortMapping } from './model/config/port-mappings.ts';
import type { ForwardedPort } from './model/contracts/node.ts';
import type { ClusterSpec } from './model/settings/cluster-spec.ts';
import { stateFiles } from './model/state/layout.ts';
import type { ClusterBackend, ClusterHost } from './drivers/backend.ts';
import { remoteHostOf } from './drivers/docker/engine-address.ts';
import { connectEngine } from './drivers/docker/engine.ts';
import { startPortRelay } from './drivers/docker/port-relay.ts';
import { openMappedPort } from './network/forwarding/open-ports.ts';
import { freePort } from './host/free-port.ts';
import { poll } from './host/poll.ts';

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

/** Returns the engine that can open the ports which only root may open, if there is one. */
async function localEngine(env: Environment): Promise<Awaited<ReturnType<typeof connectEngine>> | undefined> {
  const engine = process.platform === 'linux' ? await connectEngine(env).catch(() => undefined) : undefined;
  return engine === undefined || remoteHostOf(engine.address) !== undefined ? undefined : engine;
}

function lowPortsFix(ports: readonly number[], platform = process.platform): string {
  const goal = `To publish port${ports.length > 1 ? 's' : ''} ${ports.join(' and ')}`;
  return platform === 'linux'
    ? `${goal}, run: sudo sysctl net.ipv4.ip_unprivileged_port_start=${Math.min(...ports)}`
    : `${goal}, listen on 127.0.0.1 or 0.0.0.0, or choose another host port.`;
}

function unavailablePortError(mapping: PortMapping, code: string): ClusterError {
  const isInUse = code === 'EADDRINUSE';
  return new ClusterError(
    'port-taken',
    `cannot listen on ${hostEndOf(mapping)}: ${isInUse ? 'the port is in use' : `this host does not have that address (${code})`}`,
    isInUse
      ? advice`choose another host port with ${setting('port')}, or stop the process that uses this one`
      : advice`choose an address of this host with ${setting('port')}, such as 127.0.0.1`,
  );
}

/**
 * Throws a ClusterError if a port of `spec` cannot be published. The cluster itself holds the ports `published`, and
 * may be opening those of `active`, the mappings with which it is running.
 */
export async function checkPortMappings(
  { ports = [] }: ClusterSpec,
  active: readonly PortMapping[],
  published: readonly ForwardedPort[],
  env: Environment,
): Promise<void> {
  const denied: PortMapping[] = [];
  for (const mapping of ports) {
    const isActive = active.some((other) => isDeepStrictEqual(other, mapping));
    const isOwn = published.some(({ port, protocol }) => port === mapping.hostPort && protocol === mapping.protocol);
    const code = isActive || isOwn ? undefined : await listenError(mapping);
    if (code === 'EACCES') denied.push(mapping);
    else if (code !== undefined) throw unavailablePortError(mapping, code);
  }
  // Most kind files map port 80, which `publishMappings` asks the engine to open.
  if (denied.length === 0 || (await localEngine(env)) !== undefined) return;
  throw new ClusterError(
    'port-taken',
    `cannot listen on ${denied.map(hostEndOf).join(' and ')}: only root may, and no container engine can do it here`,
    lowPortsFix([...new Set(denied.map(({ hostPort }) => hostPort))]),
  );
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
  const engine = await localEngine(host.env);
  if (engine === undefined) return 'no container engine can do that here';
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

interface PortProblem {
  readonly problem: string;
  readonly fix?: Advice;
}

/** Waits until the mappings are in effect. Returns why some are not published. */
export async function publishMappings(
  cluster: MappedCluster,
  mappings: readonly PortMapping[],
): Promise<readonly PortProblem[]> {
  if (!(await waitForMappings(cluster, mappings)))
    return [
      { problem: 'the port mappings are not in effect', fix: advice`run ${coxswain('stop')} and ${coxswain('start')}` },
    ];
  const warnings: PortProblem[] = [];
  const denied: PortMapping[] = [];
  for (const mapping of mappings.filter((each) => rowOf(cluster, each)?.port === undefined)) {
    const code = await listenError(mapping);
    // The forwarder tries again, because the start has touched its file.
    if (code === undefined || rowOf(cluster, mapping)?.port !== undefined) continue;
    if (code === 'EACCES') denied.push(mapping);
    else
      warnings.push({
        problem: `${hostEndOf(mapping)} is not published: it is not available on this host`,
        fix: advice`free it, then run ${coxswain('start')}`,
      });
  }
  const reason = denied.length === 0 ? undefined : await publishThroughEngine(cluster, mappings, denied);
  if (reason === undefined) return warnings;
  return [
    ...warnings,
    { problem: `cannot publish ${denied.map(hostEndOf).join(' and ')}: only root may listen there, and ${reason}` },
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
  return ports.size === 0 ? undefined : lowPortsFix([...ports], platform);
}
