import fs, { existsSync } from 'node:fs';
import path from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { aborted, untilAborted } from '../../base/signals.ts';
import type { CallOptions } from '../../cri/client/cri-channel.ts';
import type { ContainerStorage } from '../../cri/client/container-storage.ts';
import { CriError } from '../../cri/client/cri-error.ts';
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
  RuntimeHandler,
  RuntimeStatus,
  RuntimeVersion,
  Sandbox,
  SandboxConfig,
  SandboxStatus,
} from '../../cri/client/messages.ts';
import type { AuthConfig } from '../../generated/grpc/cri.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';

type Changing<T> = { -readonly [K in keyof T]: T[K] };
type Labels = Readonly<Record<string, string>>;

interface Made extends Changing<ContainerStatus> {
  readonly sandboxId: string;
  readonly config: ContainerConfig;
}

/**
 * An in-memory container runtime for tests: sandboxes get addresses, containers run until they are stopped or `exit` is
 * called. Nothing is executed, every image exists, and the clock is virtual. Streams are not supported.
 */
export class MemoryRuntime implements ContainerRuntime {
  readonly #clock: Clock;
  readonly #sandboxes = new Map<string, Changing<SandboxStatus>>();
  readonly #containers = new Map<string, Made>();
  readonly #images = new Map<string, Image>();
  readonly #calls = new Map<string, number>();
  /** The memory usage reported for each container. */
  memoryUsageBytes = 0;
  /** The exit codes of commands, by container name. */
  readonly exitCodes = new Map<string, number>();
  /** The process ids that the runtime reports, by container name or sandbox ID. */
  readonly pids = new Map<string, number>();
  /** Returns the directory with a container's own files. Without it, the runtime reports none. */
  upperDirectory: ((id: string) => string) | undefined;
  /** Names of containers that ignore a stop request until `exit` is called. */
  readonly busy = new Set<string>();
  /** Names of containers that exit with 0 when stopped. */
  readonly polite = new Set<string>();
  readonly #stopping = new Map<string, () => void>();
  /** The grace periods of stop calls, in call order. */
  readonly graceSeconds: number[] = [];
  /** Images whose pulls hang until they are cancelled. */
  readonly endless = new Set<string>();
  #closing = new AbortController();
  /** Whether the runtime reports the systemd cgroup driver. */
  systemdCgroups: boolean | undefined;
  /** The handlers that the runtime reports. */
  handlers: readonly RuntimeHandler[] = [];
  /** Whether the runtime reports support for supplementalGroupsPolicy. If so, it also reports container users. */
  supplementalGroupsPolicy: boolean | undefined;
  /** The configurations of all sandboxes, in the order of their creation. */
  readonly sandboxConfigs: SandboxConfig[] = [];
  /** The names of all containers that were started, in this order. */
  readonly starts: string[] = [];
  /** Simulates an unreachable runtime. */
  isAway = false;
  #serial = 0;
  /** Called for each call to decide whether it fails without effect. */
  fails: (name: keyof ContainerRuntime) => boolean = () => false;
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the number of calls by name since the last `takeCalls`. */
  takeCalls(): Readonly<Record<string, number>> {
    const calls = Object.fromEntries(this.#calls);
    this.#calls.clear();
    return calls;
  }
  /** Returns the containers with this name, newest first. */
  named(name: string): readonly Made[] {
    return [...this.#containers.values()].filter((container) => container.name === name).reverse();
  }
  get running(): readonly Made[] {
    return [...this.#containers.values()].filter(({ state }) => state === 'CONTAINER_RUNNING');
  }
  /** Makes the newest container with this name exit. */
  exit(name: string, exitCode: number): void {
    const [newest] = this.named(name);
    if (newest?.state !== 'CONTAINER_RUNNING') throw new Error(`no container ${name} runs`);
    this.#end(newest, exitCode);
  }
  /** Simulates a reboot or killed pause processes. Sandboxes become not ready, and by default all processes exit. */
  loseSandboxes({ areProcessesLeft = false } = {}): void {
    for (const sandbox of this.#sandboxes.values()) sandbox.state = 'SANDBOX_NOTREADY';
    if (areProcessesLeft) return;
    for (const container of this.#containers.values())
      if (container.state === 'CONTAINER_RUNNING') this.#end(container, 137);
  }

  #end(container: Made, exitCode: number): void {
    Object.assign(container, {
      state: 'CONTAINER_EXITED',
      exitCode,
      finishedAtNs: this.#nowNs(),
      reason: exitCode === 0 ? 'Completed' : 'Error',
    });
    this.#stopping.get(container.id)?.();
  }
  /** Returns a unique time, since lists are sorted by it. */
  #nowNs(): number {
    return this.#clock.nowMs() * 1e6 + this.#serial++ * 1000;
  }
  #find<T>(map: ReadonlyMap<string, T>, id: string): T {
    const found = map.get(id);
    if (found === undefined) throw new CriError('notFound', `an error occurred when try to find ${id}: not found`);
    return found;
  }
  /** Counts every call, resolves it asynchronously, and rejects if `work` throws. */
  async #call<T>(name: keyof ContainerRuntime, work: () => T): Promise<T> {
    this.#calls.set(name, (this.#calls.get(name) ?? 0) + 1);
    await Promise.resolve();
    if (this.isAway || this.fails(name)) throw new CriError('unavailable', 'connection refused');
    return work();
  }
  #reject(name: keyof ContainerRuntime): Promise<never> {
    return this.#call(name, () => {
      throw new CriError('unimplemented', `this runtime has no ${name}`);
    });
  }

  close(): void {
    this.#closing.abort(new CriError('cancelled', 'the call was cancelled'));
    // The next kubelet connects again.
    this.#closing = new AbortController();
  }
  version(): Promise<RuntimeVersion> {
    return this.#call('version', () => ({ runtimeName: 'memory', runtimeVersion: '1.0.0' }));
  }
  status(): Promise<RuntimeStatus> {
    return this.#call('status', () => ({
      conditions: ['RuntimeReady', 'NetworkReady'].map((type) => ({ type, status: true, reason: '', message: '' })),
      handlers: this.handlers,
      supplementalGroupsPolicy: this.supplementalGroupsPolicy,
    }));
  }

  runPodSandbox(config: SandboxConfig): Promise<string> {
    return this.#call('runPodSandbox', () => {
      const id = `sandbox${this.#serial++}`;
      this.sandboxConfigs.push(config);
      const hostNetwork = config.linux.security_context.namespace_options?.network === 'NODE';
      this.#sandboxes.set(id, {
        id,
        metadata: { attempt: 0, ...config.metadata },
        state: 'SANDBOX_READY',
        createdAtNs: this.#nowNs(),
        labels: config.labels,
        annotations: config.annotations,
        hostNetwork,
        ips: hostNetwork ? [] : [`172.16.0.${this.#sandboxes.size + 2}`],
      });
      return id;
    });
  }
  stopPodSandbox(id: string): Promise<void> {
    return this.#call('stopPodSandbox', () => {
      const sandbox = this.#sandboxes.get(id);
      if (sandbox !== undefined) Object.assign(sandbox, { state: 'SANDBOX_NOTREADY', ips: [] });
    });
  }
  removePodSandbox(id: string): Promise<void> {
    return this.#call('removePodSandbox', () => void this.#sandboxes.delete(id));
  }
  podSandboxStatus(id: string): Promise<SandboxStatus> {
    return this.#call('podSandboxStatus', () => ({ ...this.#find(this.#sandboxes, id) }));
  }
  sandboxImage(): Promise<string> {
    return this.#call('sandboxImage', () => 'registry.k8s.io/pause:3.10');
  }
  sandboxPid(id: string): Promise<number | undefined> {
    return this.#call('sandboxPid', () => this.pids.get(id));
  }
  listPodSandboxes(labels: Labels = {}): Promise<readonly Sandbox[]> {
    return this.#call('listPodSandboxes', () => matching(this.#sandboxes, labels));
  }

  createContainer(sandboxId: string, config: ContainerConfig, sandbox: SandboxConfig): Promise<string> {
    return this.#call('createContainer', () => {
      const id = `container${this.#serial++}`;
      const {
        run_as_user: user,
        run_as_group: group,
        supplemental_groups: groups = [],
      } = config.linux.security_context;
      const gid = Number(group?.value ?? 0);
      this.#containers.set(id, {
        id,
        sandboxId,
        config,
        name: config.metadata.name,
        attempt: config.metadata.attempt,
        state: 'CONTAINER_CREATED',
        createdAtNs: this.#nowNs(),
        imageRef: config.image.image,
        image: config.image.user_specified_image ?? '',
        labels: config.labels,
        annotations: config.annotations,
        startedAtNs: 0,
        finishedAtNs: 0,
        exitCode: 0,
        reason: '',
        message: '',
        logPath: path.join(sandbox.log_directory, config.log_path),
        mounts: config.mounts,
        stopSignal: '',
        ...(this.supplementalGroupsPolicy === true && {
          user: { uid: Number(user?.value ?? 0), gid, groups: [gid, ...groups.map(Number)] },
        }),
      });
      return id;
    });
  }
  startContainer(id: string): Promise<void> {
    return this.#call('startContainer', () => {
      const container = this.#find(this.#containers, id);
      Object.assign(container, { state: 'CONTAINER_RUNNING', startedAtNs: this.#nowNs() });
      this.starts.push(container.name);
      openLog(container);
    });
  }
  updateContainerResources(id: string, resources: LinuxResources): Promise<void> {
    return this.#call('updateContainerResources', () => {
      const container = this.#find(this.#containers, id);
      container.resources = { ...container.resources, ...resources };
    });
  }
  async stopContainer(id: string, timeoutSeconds: number): Promise<void> {
    const container = await this.#call('stopContainer', () => this.#containers.get(id));
    if (container?.state !== 'CONTAINER_RUNNING') return;
    this.graceSeconds.push(timeoutSeconds);
    if (this.busy.has(container.name))
      await this.#unlessClosed(
        new Promise<void>((resolve) => {
          const before = this.#stopping.get(id);
          this.#stopping.set(id, () => {
            before?.();
            resolve();
          });
        }),
      );
    else this.#end(container, this.polite.has(container.name) ? 0 : 143);
  }
  async #unlessClosed(work: Promise<void>): Promise<void> {
    await untilAborted(work, this.#closing.signal);
  }
  removeContainer(id: string): Promise<void> {
    return this.#call('removeContainer', () => void this.#containers.delete(id));
  }
  containerStatus(id: string): Promise<ContainerStatus> {
    return this.#call('containerStatus', () => ({ ...this.#find(this.#containers, id) }));
  }
  containerPid(id: string): Promise<number | undefined> {
    return this.#call('containerPid', () => this.pids.get(this.#find(this.#containers, id).name));
  }
  containerStorage(id: string): Promise<ContainerStorage> {
    return this.#call('containerStorage', () => ({ upperDirectory: this.upperDirectory?.(id), imageVolumes: {} }));
  }
  listContainers(labels: Labels = {}): Promise<readonly Container[]> {
    return this.#call('listContainers', () => matching(this.#containers, labels));
  }
  listContainerStats(labels: Labels = {}): Promise<readonly ContainerStats[]> {
    return this.#call('listContainerStats', () =>
      matching(this.#containers, labels).map(({ id: containerId, name, labels: own }) => ({
        containerId,
        name,
        labels: own,
        timestampNs: this.#clock.nowMs() * 1e6,
        cpuNs: 0,
        workingSetBytes: this.memoryUsageBytes,
        usageBytes: this.memoryUsageBytes,
        rssBytes: this.memoryUsageBytes,
        pageFaults: 0,
        majorPageFaults: 0,
        writableLayerBytes: 0,
        writableLayerInodes: 0,
      })),
    );
  }
  reopenContainerLog(id: string): Promise<void> {
    return this.#call('reopenContainerLog', () => openLog(this.#find(this.#containers, id)));
  }

  execSync(id: string): Promise<ExecResult> {
    return this.#call('execSync', () => {
      const exitCode = this.exitCodes.get(this.#find(this.#containers, id).name) ?? 0;
      return { exitCode, stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };
    });
  }
  exec(): Promise<string> {
    return this.#reject('exec');
  }
  attach(): Promise<string> {
    return this.#reject('attach');
  }
  portForward(): Promise<string> {
    return this.#reject('portForward');
  }

  listImages(): Promise<readonly Image[]> {
    return this.#call('listImages', () => [...this.#images.values()]);
  }
  imageStatus(image: string): Promise<Image> {
    return this.#call('imageStatus', () => {
      const found = this.#images.get(image) ?? {
        id: image,
        tags: [image],
        digests: [],
        sizeBytes: 2 ** 20,
        uid: undefined,
        username: '',
        pinned: false,
      };
      this.#images.set(image, found);
      return found;
    });
  }
  async pullImage(
    { image }: ImageSpec,
    _auth?: AuthConfig,
    _sandbox?: SandboxConfig,
    { signal }: CallOptions = {},
  ): Promise<string> {
    await this.#call('pullImage', () => image);
    if (!this.endless.has(image)) return image;
    await this.#unlessClosed(aborted(signal ?? this.#closing.signal));
    throw new CriError('cancelled', 'the call was cancelled');
  }
  removeImage(image: string): Promise<void> {
    return this.#call('removeImage', () => void this.#images.delete(image));
  }
  imageFilesystems(): Promise<readonly FilesystemUsage[]> {
    return this.#call('imageFilesystems', () => []);
  }
  imageStopSignal(): Promise<string> {
    return this.#call('imageStopSignal', () => 'SIGTERM');
  }
  imageChainId(): Promise<undefined> {
    return this.#call('imageChainId', () => undefined);
  }
  usesSystemdCgroups(): Promise<boolean | undefined> {
    return this.#call('usesSystemdCgroups', () => this.systemdCgroups);
  }
  looksUpCdi(): Promise<boolean> {
    return this.#call('looksUpCdi', () => true);
  }
  snapshotter(): Promise<undefined> {
    return this.#call('snapshotter', () => undefined);
  }
}

/** Captured before a test intercepts file writes, because logs are written by the runtime, not the kubelet. */
const append = fs.appendFileSync;

/** Creates the log file if the kubelet has created its directory. */
function openLog({ logPath }: ContainerStatus): void {
  if (existsSync(path.dirname(logPath))) append(logPath, '');
}

function matching<T extends { readonly labels: Labels }>(items: ReadonlyMap<string, T>, wanted: Labels): readonly T[] {
  return [...items.values()]
    .filter(({ labels }) => Object.entries(wanted).every(([name, value]) => labels[name] === value))
    .map((item) => ({ ...item }));
}
