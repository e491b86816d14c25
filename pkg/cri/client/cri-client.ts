import type {
  AuthConfig,
  ContainerStatusResponse,
  CreateContainerResponse,
  ExecResponse,
  ExecSyncResponse,
  ImageFsInfoResponse,
  ImageStatusResponse,
  ListContainersResponse,
  ListContainerStatsResponse,
  ListImagesResponse,
  ListPodSandboxResponse,
  PodSandboxStatusResponse,
  PullImageResponse,
  RunPodSandboxResponse,
  RuntimeConfigResponse,
  StatusResponse,
  VersionResponse,
} from '../../generated/grpc/cri.ts';
import type { Clock } from '../../base/clock.ts';
import { Counter, Histogram, exponentialBounds, published } from '../../base/metrics/instruments.ts';
import { workListener } from '../../base/tracing/work-listener.ts';
import { type ContainerStorage, readContainerStorage } from './container-storage.ts';
import { CriChannel, type CallOptions } from './cri-channel.ts';
import { CriError, ignoreCriCodes, isCriError } from './cri-error.ts';
import { ListCache } from './list-cache.ts';
import type {
  Container,
  ContainerConfig,
  ContainerStats,
  ContainerStatus,
  ExecResult,
  FilesystemUsage,
  Image,
  ImageSpec,
  LinuxResources,
  RuntimeStatus,
  RuntimeVersion,
  Sandbox,
  SandboxConfig,
  SandboxStatus,
} from './messages.ts';
import {
  readContainer,
  readContainerStatus,
  readImage,
  looksUpCdi,
  readInfo,
  readPid,
  readSandbox,
  readSandboxStatus,
  readStats,
} from './wire-shapes.ts';

const operations = published(
  new Counter('kubelet_runtime_operations_total', 'Cumulative number of runtime operations.', ['operation_type']),
);
const operationErrors = published(
  new Counter('kubelet_runtime_operations_errors_total', 'Cumulative number of runtime operation errors.', [
    'operation_type',
  ]),
);
const operationTimes = published(
  new Histogram(
    'kubelet_runtime_operations_duration_seconds',
    'Duration in seconds of runtime operations.',
    ['operation_type'],
    exponentialBounds(0.005, 2.5, 14),
  ),
);

/** ListPodSandbox -> list_podsandbox, as upstream names it. */
function operationOf(method: string): string {
  return method
    .replace('PodSandbox', 'Podsandbox')
    .replace(/(?<=[a-z])[A-Z]/g, '_$&')
    .toLowerCase();
}

/** Timeouts by kind of call. Stopping and executing add the timeout given by the caller. */
export interface CriTimeouts {
  readonly queryMs: number;
  readonly changeMs: number;
  readonly pullMs: number;
}

export const defaultCriTimeouts: CriTimeouts = { queryMs: 20_000, changeMs: 120_000, pullMs: 30 * 60_000 };

export interface ExecStreams {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

/**
 * A container runtime, over CRI `runtime.v1`. Every method rejects with CriError. Removing or stopping something that
 * no longer exists succeeds.
 */
export class CriClient {
  readonly #channel: CriChannel;
  readonly #timeouts: CriTimeouts;
  readonly #clock: Clock;
  readonly #sandboxes = new ListCache<readonly Sandbox[]>(3);
  readonly #containers = new ListCache<readonly Container[]>(6);
  constructor(endpoint: string, deps: { readonly clock: Clock; readonly timeouts?: CriTimeouts }) {
    this.#channel = new CriChannel(endpoint, deps.clock);
    this.#timeouts = deps.timeouts ?? defaultCriTimeouts;
    this.#clock = deps.clock;
  }

  close(): void {
    this.#channel.close();
  }

  /**
   * Calls `onEvent` whenever a container changes. Resolves when the runtime closes the stream. Rejects with
   * `unimplemented` if the runtime does not support events.
   */
  async followContainers(onEvent: () => void, options?: CallOptions): Promise<void> {
    await this.#channel.receive('RuntimeService', 'GetContainerEvents', onEvent, options);
  }

  /** Counts and times a call. */
  #watched<T>(method: string, call: () => Promise<T>): Promise<T> {
    const labels = [operationOf(method)];
    operations.add(labels);
    return operationTimes.time(
      this.#clock,
      (succeeded) => {
        if (!succeeded) operationErrors.add(labels);
        return labels;
      },
      workListener.called === undefined ? call : () => this.#reported(method, call),
    );
  }

  /** Traces mutating calls, with upstream's span name. */
  async #reported<T>(method: string, call: () => Promise<T>): Promise<T> {
    const startMs = this.#clock.monotonicMs();
    try {
      return await call();
    } finally {
      const service = method === 'PullImage' ? 'ImageService' : 'RuntimeService';
      if (/^(Run|Pull|Create|Start|Stop|Remove)/.test(method))
        workListener.called?.(`runtime.v1.${service}/${method}`, this.#clock.monotonicMs() - startMs);
    }
  }
  #query<T>(method: string, request: object, options?: CallOptions): Promise<T> {
    return this.#watched(method, () =>
      this.#channel.call<T>('RuntimeService', method, request, this.#timeouts.queryMs, options),
    );
  }
  #change<T>(method: string, request: object, extraMs = 0): Promise<T> {
    return this.#watched(method, () =>
      this.#channel.call<T>('RuntimeService', method, request, this.#timeouts.changeMs + extraMs),
    );
  }
  #image<T>(method: string, request: object, options?: CallOptions, timeoutMs = this.#timeouts.queryMs): Promise<T> {
    return this.#watched(method, () => this.#channel.call<T>('ImageService', method, request, timeoutMs, options));
  }

  async version(options?: CallOptions): Promise<RuntimeVersion> {
    const { runtime_name: name, runtime_version: version } = await this.#query<VersionResponse>('Version', {}, options);
    return { runtimeName: name ?? '', runtimeVersion: version ?? '' };
  }
  async status(): Promise<RuntimeStatus> {
    const response = await this.#query<StatusResponse>('Status', {});
    const { status, runtime_handlers: handlers, features: known } = response;
    return {
      conditions: (status?.conditions ?? []).map((row) => ({
        type: row.type ?? '',
        status: row.status ?? false,
        reason: row.reason ?? '',
        message: row.message ?? '',
      })),
      handlers: (handlers ?? []).map(({ name, features }) => ({
        name: name ?? '',
        userNamespaces: features?.user_namespaces ?? false,
      })),
      supplementalGroupsPolicy:
        known === undefined || known === null ? undefined : known.supplemental_groups_policy === true,
    };
  }

  /** Reports whether the runtime injects CDI devices into containers. */
  async looksUpCdi(): Promise<boolean> {
    const [version, { info }] = await Promise.all([
      this.version(),
      this.#query<StatusResponse>('Status', { verbose: true }),
    ]);
    return looksUpCdi(version, info?.['config']);
  }

  /** Returns the name of containerd's snapshotter for images, or undefined if the runtime does not report it. */
  async snapshotter(): Promise<string | undefined> {
    const { info } = await this.#query<StatusResponse>('Status', { verbose: true });
    const name = readInfo(info?.['config'], 'containerd', 'snapshotter');
    return typeof name === 'string' ? name : undefined;
  }

  /**
   * Reports whether the runtime uses the systemd cgroup driver, or undefined if unknown. containerd before 2.0 exposes
   * this only in its own configuration.
   */
  async usesSystemdCgroups(options?: CallOptions): Promise<boolean | undefined> {
    try {
      const { linux } = await this.#query<RuntimeConfigResponse>('RuntimeConfig', {}, options);
      // The first value of an enum is not transmitted.
      if (linux !== undefined && linux !== null) return (linux.cgroup_driver ?? 'SYSTEMD') === 'SYSTEMD';
    } catch (err) {
      if (!isCriError(err, 'unimplemented')) throw err;
    }
    const { info } = await this.#query<StatusResponse>('Status', { verbose: true }, options);
    const config = info?.['config'];
    const name = readInfo(config, 'containerd', 'defaultRuntimeName');
    if (typeof name !== 'string') return undefined;
    const found = readInfo(config, 'containerd', 'runtimes', name, 'options', 'SystemdCgroup');
    return typeof found === 'boolean' ? found : undefined;
  }

  /** Creates the pod's namespaces and network. Returns the sandbox's id. */
  async runPodSandbox(config: SandboxConfig, runtimeHandler = ''): Promise<string> {
    const response = await this.#change<RunPodSandboxResponse>(
      'RunPodSandbox',
      { config, runtime_handler: runtimeHandler },
      this.#timeouts.changeMs,
    );
    return response.pod_sandbox_id ?? '';
  }
  async stopPodSandbox(id: string): Promise<void> {
    await this.#change('StopPodSandbox', { pod_sandbox_id: id }).catch(ignoreCriCodes('notFound'));
  }
  async removePodSandbox(id: string): Promise<void> {
    await this.#change('RemovePodSandbox', { pod_sandbox_id: id }).catch(ignoreCriCodes('notFound'));
  }
  async podSandboxStatus(id: string): Promise<SandboxStatus> {
    const { status } = await this.#query<PodSandboxStatusResponse>('PodSandboxStatus', { pod_sandbox_id: id });
    if (status === undefined || status === null)
      throw new CriError('failed', `the runtime returned no status for sandbox ${id}`);
    return readSandboxStatus(status);
  }
  /** Returns the image of the sandbox's own container, or '' if the runtime does not report it. */
  async sandboxImage(id: string): Promise<string> {
    const request = { pod_sandbox_id: id, verbose: true };
    const { info } = await this.#query<PodSandboxStatusResponse>('PodSandboxStatus', request);
    const image = readInfo(info?.['info'], 'image');
    return typeof image === 'string' ? image : '';
  }
  /** Returns the PID of the sandbox's own process, or undefined if the runtime does not report one. */
  async sandboxPid(id: string): Promise<number | undefined> {
    const request = { pod_sandbox_id: id, verbose: true };
    const { info } = await this.#query<PodSandboxStatusResponse>('PodSandboxStatus', request);
    return readPid(info?.['info']);
  }
  /** Returns the same array as before if all sandboxes are listed and none has changed. */
  async listPodSandboxes(labels: Readonly<Record<string, string>> = {}): Promise<readonly Sandbox[]> {
    return this.#list<ListPodSandboxResponse, Sandbox>(
      'ListPodSandbox',
      ({ items }) => (items ?? []).map(readSandbox),
      this.#sandboxes,
      labels,
    );
  }

  /** Lists items with these labels. Only the unfiltered list is cached, which the kubelet requests every second. */
  async #list<Response, Item>(
    method: string,
    itemsOf: (response: Response) => readonly Item[],
    known: ListCache<readonly Item[]>,
    labels: Readonly<Record<string, string>>,
  ): Promise<readonly Item[]> {
    const isAll = Object.keys(labels).length === 0;
    return this.#watched(method, () =>
      this.#channel.call<Response, readonly Item[]>(
        'RuntimeService',
        method,
        { filter: { label_selector: labels } },
        this.#timeouts.queryMs,
        undefined,
        (bytes, decode) => (isAll ? known.read(bytes, () => itemsOf(decode())) : itemsOf(decode())),
      ),
    );
  }

  async createContainer(sandboxId: string, config: ContainerConfig, sandbox: SandboxConfig): Promise<string> {
    const envs = config.envs.map(({ key, value }) => ({ key, value: Buffer.from(value) }));
    const request = { pod_sandbox_id: sandboxId, config: { ...config, envs }, sandbox_config: sandbox };
    return (await this.#change<CreateContainerResponse>('CreateContainer', request)).container_id ?? '';
  }
  async startContainer(id: string): Promise<void> {
    await this.#change('StartContainer', { container_id: id });
  }
  /** Sends the stop signal, and SIGKILL after `timeoutSeconds`. Resolves when the container has exited. */
  async stopContainer(id: string, timeoutSeconds: number): Promise<void> {
    await this.#change('StopContainer', { container_id: id, timeout: timeoutSeconds }, timeoutSeconds * 1000).catch(
      ignoreCriCodes('notFound'),
    );
  }
  async removeContainer(id: string): Promise<void> {
    await this.#change('RemoveContainer', { container_id: id }).catch(ignoreCriCodes('notFound'));
  }
  /** Returns the same array as before if all containers are listed and none has changed. */
  async listContainers(labels: Readonly<Record<string, string>> = {}): Promise<readonly Container[]> {
    return this.#list<ListContainersResponse, Container>(
      'ListContainers',
      ({ containers }) => (containers ?? []).map(readContainer),
      this.#containers,
      labels,
    );
  }
  async containerStatus(id: string): Promise<ContainerStatus> {
    const { status } = await this.#query<ContainerStatusResponse>('ContainerStatus', { container_id: id });
    if (status === undefined || status === null)
      throw new CriError('failed', `the runtime returned no status for container ${id}`);
    return readContainerStatus(status);
  }
  /**
   * Returns the host pid of the container's main process, or undefined if it does not run or the runtime does not
   * report it.
   */
  async containerPid(id: string): Promise<number | undefined> {
    const request = { container_id: id, verbose: true };
    const response = await this.#query<ContainerStatusResponse>('ContainerStatus', request).catch(
      ignoreCriCodes('notFound'),
    );
    return response?.status?.state === 'CONTAINER_RUNNING' ? readPid(response.info?.['info']) : undefined;
  }
  async containerStorage(id: string): Promise<ContainerStorage> {
    const request = { container_id: id, verbose: true };
    const { info } = await this.#query<ContainerStatusResponse>('ContainerStatus', request);
    return readContainerStorage(info?.['info'], id);
  }
  async updateContainerResources(id: string, linux: LinuxResources): Promise<void> {
    await this.#change('UpdateContainerResources', { container_id: id, linux });
  }
  /** Makes the runtime reopen the log file after it was renamed. */
  async reopenContainerLog(id: string): Promise<void> {
    await this.#change('ReopenContainerLog', { container_id: id });
  }

  /**
   * Runs a command and returns its output. `timeoutSeconds` 0: no limit by the runtime; the deadline of the call still
   * applies.
   */
  async execSync(id: string, command: readonly string[], timeoutSeconds: number): Promise<ExecResult> {
    const request = { container_id: id, cmd: command, timeout: timeoutSeconds };
    const response = await this.#change<ExecSyncResponse>('ExecSync', request, timeoutSeconds * 1000);
    return {
      stdout: Buffer.from(response.stdout ?? ''),
      stderr: Buffer.from(response.stderr ?? ''),
      exitCode: response.exit_code ?? 0,
    };
  }
  /** Returns the URL for the streaming connection; it can be used once. */
  async exec(id: string, command: readonly string[], streams: ExecStreams): Promise<string> {
    return (await this.#query<ExecResponse>('Exec', { container_id: id, cmd: command, ...streams })).url ?? '';
  }
  async attach(id: string, streams: ExecStreams): Promise<string> {
    return (await this.#query<ExecResponse>('Attach', { container_id: id, ...streams })).url ?? '';
  }
  async portForward(sandboxId: string, ports: readonly number[]): Promise<string> {
    return (await this.#query<ExecResponse>('PortForward', { pod_sandbox_id: sandboxId, port: ports })).url ?? '';
  }
  async listContainerStats(labels: Readonly<Record<string, string>> = {}): Promise<readonly ContainerStats[]> {
    const { stats } = await this.#query<ListContainerStatsResponse>('ListContainerStats', {
      filter: { label_selector: labels },
    });
    return (stats ?? []).map(readStats);
  }

  async listImages(): Promise<readonly Image[]> {
    return ((await this.#image<ListImagesResponse>('ListImages', {})).images ?? []).map(readImage);
  }
  /** Returns undefined if the node does not have the image. */
  async imageStatus(image: string): Promise<Image | undefined> {
    const response = await this.#image<ImageStatusResponse>('ImageStatus', { image: { image } });
    return response.image === undefined || response.image === null ? undefined : readImage(response.image);
  }
  /**
   * Returns the chain id that identifies all layers of the image, or undefined if the image does not exist or the
   * runtime does not report it.
   */
  async imageChainId(image: string): Promise<string | undefined> {
    const { info } = await this.#image<ImageStatusResponse>('ImageStatus', { image: { image }, verbose: true });
    const chainId = readInfo(info?.['info'], 'chainID');
    return typeof chainId === 'string' ? chainId : undefined;
  }
  /** Returns undefined if the image does not exist or the runtime does not report its configuration. */
  async imageStopSignal(image: string): Promise<string | undefined> {
    const { info } = await this.#image<ImageStatusResponse>('ImageStatus', { image: { image }, verbose: true });
    const config = readInfo(info?.['info'], 'imageSpec', 'config') as { readonly StopSignal?: string } | undefined;
    return config && (config.StopSignal || 'SIGTERM');
  }
  /** Returns the image reference to create containers with. */
  async pullImage(
    image: ImageSpec,
    auth: AuthConfig | undefined,
    sandbox: SandboxConfig | undefined,
    options?: CallOptions,
  ): Promise<string> {
    const request = {
      image,
      ...(auth === undefined ? {} : { auth }),
      ...(sandbox === undefined ? {} : { sandbox_config: sandbox }),
    };
    return (await this.#image<PullImageResponse>('PullImage', request, options, this.#timeouts.pullMs)).image_ref ?? '';
  }
  async removeImage(image: string): Promise<void> {
    await this.#image('RemoveImage', { image: { image } }, {}, this.#timeouts.changeMs).catch(
      ignoreCriCodes('notFound'),
    );
  }
  async imageFilesystems(): Promise<readonly FilesystemUsage[]> {
    const response = await this.#image<ImageFsInfoResponse>('ImageFsInfo', {});
    return (response.image_filesystems ?? []).map((row) => ({
      mountpoint: row.fs_id?.mountpoint ?? '',
      timestampNs: Number(row.timestamp ?? 0),
      usedBytes: Number(row.used_bytes?.value ?? 0),
      inodesUsed: Number(row.inodes_used?.value ?? 0),
    }));
  }
}
