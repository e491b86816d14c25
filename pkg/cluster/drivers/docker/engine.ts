import type Docker from 'dockerode';
import { errorCode, errorMessage } from '../../../base/errors.ts';
import type { Environment } from '../../host/host-user.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { engineAddresses, type EngineAddress } from './engine-address.ts';

/** The properties in which engines that serve the Docker API differ. */
export interface EngineFacts {
  readonly product: 'Docker' | 'Podman';
  readonly version: string;
  /** "linux" or "windows": the kind of containers that it runs. */
  readonly osType: string;
  /** The architecture in GOARCH notation. */
  readonly architecture: string;
  readonly isRootless: boolean;
  readonly cgroupVersion: string;
  /** Those of the cgroup controllers cpu, memory and pids that its containers lack. */
  readonly missingControllers: readonly string[];
  readonly memoryBytes: number;
  /** Whether host.docker.internal leads to the host's loopback, as it does for an engine in a virtual machine. */
  readonly reachesHostLoopback: boolean;
}

interface EngineInfo {
  readonly OSType?: string;
  readonly OperatingSystem?: string;
  readonly SecurityOptions?: readonly string[] | null;
  readonly CgroupVersion?: string;
  readonly MemoryLimit?: boolean;
  readonly PidsLimit?: boolean;
  readonly CPUShares?: boolean;
  readonly CpuCfsQuota?: boolean;
  readonly MemTotal?: number;
}

interface PodmanInfo {
  readonly host?: { readonly cgroupControllers?: readonly string[] | null };
}

/** Returns the controllers that Podman's user has. Its Docker API reports those of the kernel. */
function podmanControllers({ modem }: Docker): Promise<readonly string[] | undefined> {
  const request = { path: '/v4.0.0/libpod/info', method: 'GET', statusCodes: { 200: true } };
  return new Promise((resolve) => {
    modem.dial(request, (_, info) => resolve((info as PodmanInfo | null)?.host?.cgroupControllers ?? undefined));
  });
}

async function missingControllers(
  docker: Docker,
  info: EngineInfo,
  { isPodman, isRootless }: { readonly isPodman: boolean; readonly isRootless: boolean },
): Promise<readonly string[]> {
  const delegated = isPodman && isRootless ? await podmanControllers(docker) : undefined;
  // Only Docker's own fields for these two controllers describe what its containers get.
  const dockerFields = { cpu: info.CPUShares !== false && info.CpuCfsQuota !== false, pids: info.PidsLimit };
  const reported: Readonly<Record<string, boolean | undefined>> = {
    memory: info.MemoryLimit,
    ...(!isPodman && dockerFields),
  };
  return ['cpu', 'memory', 'pids'].filter((name) => reported[name] === false || delegated?.includes(name) === false);
}

export async function engineFacts(docker: Docker): Promise<EngineFacts> {
  const [info, version] = await Promise.all([docker.info() as Promise<EngineInfo>, docker.version()]);
  const isPodman = version.Components?.some(({ Name }) => Name.includes('Podman')) === true;
  const isRootless = info.SecurityOptions?.includes('name=rootless') === true;
  return {
    product: isPodman ? 'Podman' : 'Docker',
    version: version.Version,
    osType: info.OSType ?? 'linux',
    architecture: version.Arch,
    isRootless,
    cgroupVersion: info.CgroupVersion ?? '1',
    missingControllers: await missingControllers(docker, info, { isPodman, isRootless }),
    memoryBytes: info.MemTotal ?? 0,
    reachesHostLoopback: process.platform !== 'linux' || /Desktop/.test(info.OperatingSystem ?? ''),
  };
}

export interface ConnectedEngine {
  readonly docker: Docker;
  readonly address: EngineAddress;
}

/** Docker Desktop wakes its virtual machine for a request, which takes several seconds. */
const pingMs = 20_000;

/** Rejects unless an engine responds at the address. */
export async function connectTo(address: EngineAddress): Promise<ConnectedEngine> {
  // Loaded on demand: the other drivers start faster without it.
  const { default: Engine } = await import('dockerode');
  const docker = new Engine(address.options);
  await (docker.ping as (options: object) => Promise<unknown>)({ abortSignal: AbortSignal.timeout(pingMs) });
  return { docker, address };
}

/**
 * Connects to the engine that the docker command would use, or else to Podman. Throws ClusterError if none responds.
 */
export async function connectEngine(env: Environment = process.env): Promise<ConnectedEngine> {
  const failures: { readonly address: EngineAddress; readonly cause: unknown }[] = [];
  for (const address of engineAddresses(env))
    try {
      return await connectTo(address);
    } catch (cause) {
      failures.push({ address, cause });
    }
  const failure = failures.length === 1 ? failures[0] : failures.find(({ cause }) => errorCode(cause) !== 'ENOENT');
  const start = 'start Docker, or Podman\'s service ("systemctl --user start podman.socket" or "podman machine start")';
  if (failure === undefined) throw new ClusterError('missing-program', 'neither Docker nor Podman is running', start);
  const { address, cause } = failure;
  throw new ClusterError(
    'missing-program',
    `no container engine responds at ${address.url} (${address.origin}): ${errorMessage(cause)}`,
    errorCode(cause) === 'EACCES' ? 'add yourself to the group "docker" and log in again, or use sudo' : start,
    { cause },
  );
}

/** Whether the engine rejected a request with one of these HTTP status codes. */
export function hasStatus(err: unknown, ...codes: readonly number[]): boolean {
  return codes.includes((err as { readonly statusCode?: number }).statusCode ?? 0);
}

/** Resolves to undefined if the engine responds with 404. */
export function unlessMissing<T>(response: Promise<T>): Promise<T | undefined> {
  return response.catch((err: unknown) => {
    if (hasStatus(err, 404)) return undefined;
    throw err;
  });
}

/** Removes an image, a volume or a network, unless it is in use or missing. */
export async function removeIfUnused(object: { remove(): Promise<unknown> }): Promise<void> {
  await object.remove().catch(() => undefined);
}

/**
 * The Docker API reports these conflicts only in the text of its errors, so they are recognized here and nowhere else.
 */
const conflictPatterns = {
  port: /address already in use|port is already allocated|ports are not available/i,
  pools: /could not find (an available|free subnet)|fully subnetted/,
  subnet: /overlaps|already used/,
  name: /name .*is already in use/,
  mount: /bind source path does not exist|mounts denied|statfs /i,
  propagation: /is not a shared or slave mount/,
} as const;

/** Whether the engine rejected a request because of a host port, its address pools, a subnet, a name or a mount. */
export function isConflict(err: unknown, resource: keyof typeof conflictPatterns): boolean {
  return conflictPatterns[resource].test(errorMessage(err));
}

/** The fix for a request that a reachable engine rejects. */
export const engineRefusalFix =
  'check that the engine has free disk space and allows containers with added capabilities, or restart it';

const privateMountFix =
  'remove "propagation" from the kind file, or run "mount --make-rshared" for that mount on the engine\'s host';

/** Starts a container. `what` names it in an error. */
export async function startContainer(container: Pick<Docker.Container, 'start'>, what: string): Promise<void> {
  await container.start().catch((cause: unknown) => {
    const message = `cannot start ${what}: ${errorMessage(cause)}`;
    if (isConflict(cause, 'port'))
      throw new ClusterError('port-taken', message, 'free that port, or choose another one', { cause });
    const fix = isConflict(cause, 'propagation') ? privateMountFix : engineRefusalFix;
    throw new ClusterError('boot-failed', message, fix, { cause });
  });
}

/** A progress message of a pull, build or load. */
export interface EngineProgress {
  readonly error?: string;
  /** Output of a build step. */
  readonly stream?: string;
  /** Further data of a build, whose kind is in `id`. */
  readonly aux?: unknown;
  /** The layer that a pull message refers to. */
  readonly id?: string;
  readonly status?: string;
  readonly progressDetail?: { readonly current?: number; readonly total?: number };
}

/** Resolves when the engine's operation ends, and rejects with the error that the engine reports. */
export function followEngine(
  { modem }: Pick<Docker, 'modem'>,
  response: NodeJS.ReadableStream,
  onRow: (row: EngineProgress) => void = () => undefined,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const ended = (err: Error | null, rows: readonly EngineProgress[] | null): void => {
      const failure = err?.message ?? rows?.find(({ error }) => error !== undefined)?.error;
      if (failure === undefined) resolve();
      else reject(new Error(failure));
    };
    modem.followProgress(response, ended, onRow);
  });
}
