import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import type Docker from 'dockerode';
import type {
  Container,
  ContainerConfig,
  ContainerStatus,
  CreateContainerRequest,
  LinuxContainerResources,
  ListContainersRequest,
  UpdateContainerResourcesRequest,
} from '../../generated/grpc/cri.ts';
import type { ContainerStorage } from '../client/container-storage.ts';
import { createContainer } from './create-container.ts';
import { containerOptions } from './create-options.ts';
import { bindMount, mountStatus, resourceConfig, type DockerMount } from './host-config.ts';
import type { ImageMounts } from './image-mounts.ts';
import type { Images } from './images.ts';
import type { Listed, Listing, RunState } from './listing.ts';
import type { ContainerLogs } from './logs/container-logs.ts';
import type { ContainerRecord } from './record.ts';
import { ifFound, isRuntimeError, RuntimeError, runtimeError } from './runtime-error.ts';
import { ignoreStopped, type Sandboxes } from './sandboxes.ts';
import type { HostEnvironment } from './host-environment.ts';
import { nanoseconds } from './timestamps.ts';

export interface ContainerDeps {
  readonly docker: Docker;
  readonly listing: Listing;
  readonly sandboxes: Sandboxes;
  readonly images: Images;
  readonly imageMounts: ImageMounts;
  readonly logs: ContainerLogs;
  readonly environment: HostEnvironment;
  readonly nowNs: () => string;
}

const states = { created: 'CONTAINER_CREATED', running: 'CONTAINER_RUNNING', exited: 'CONTAINER_EXITED' } as const;
const failedStartCode = 128;

export class Containers {
  readonly #deps: ContainerDeps;
  /** Containers whose start failed, which Docker lists as created. */
  readonly #failedStarts = new Set<string>();
  constructor(deps: ContainerDeps) {
    this.#deps = deps;
  }

  /** Finds containers that failed to start before this process was restarted. */
  async load(): Promise<void> {
    for (const { id, state } of await this.#deps.listing.containers()) {
      if (state !== 'created') continue;
      const found = await ifFound(this.#deps.docker.getContainer(id).inspect());
      if ((found?.State.ExitCode ?? 0) !== 0) this.#failedStarts.add(id);
    }
  }

  async create({
    pod_sandbox_id: sandboxId = '',
    config,
    sandbox_config: pod,
  }: CreateContainerRequest): Promise<string> {
    const { docker, images, listing, sandboxes, environment } = this.#deps;
    if ((config?.metadata?.name ?? '') === '')
      throw new RuntimeError('invalid', 'container config must include metadata');
    const sandbox = await sandboxes.get(sandboxId);
    if (sandbox.state !== 'running')
      throw new RuntimeError('precondition', `sandbox container "${sandbox.id}" is not running`);
    const image = await images.find(config?.image?.image ?? '');
    if (image === undefined) throw new RuntimeError('notFound', `image "${config?.image?.image ?? ''}" not found`);
    const logDir = pod?.log_directory ?? sandbox.record.logDirectory;
    const record: ContainerRecord = {
      kind: 'container',
      metadata: config?.metadata ?? {},
      sandboxId: sandbox.id,
      image: config?.image ?? {},
      logPath: (config?.log_path ?? '') === '' || logDir === '' ? '' : path.join(logDir, config?.log_path ?? ''),
      tty: config?.tty === true,
      labels: config?.labels ?? {},
      annotations: config?.annotations ?? {},
      createdNs: this.#deps.nowNs(),
    };
    const mounts = await this.#mounts(config ?? {});
    const parts = { record, sandbox: sandbox.record, image: image.Id, mounts };
    try {
      return (await createContainer(docker, environment, () => containerOptions(config ?? {}, parts, environment))).id;
    } catch (err) {
      if (isRuntimeError(err, 'precondition'))
        throw new RuntimeError('exists', runtimeError(err).message, { cause: err });
      throw runtimeError(err);
    } finally {
      listing.invalidate();
    }
  }

  async #mounts(config: ContainerConfig): Promise<readonly DockerMount[]> {
    const mounts: DockerMount[] = [];
    for (const mount of config.mounts ?? []) {
      if (mount.image !== undefined && (mount.image.image ?? '') !== '') {
        mounts.push(await this.#deps.imageMounts.mount(mount));
        continue;
      }
      // As with containerd, a missing path is created as a directory. The kubelet has already checked those that must
      // exist.
      await mkdir(mount.host_path ?? '', { recursive: true }).catch((err: NodeJS.ErrnoException) => {
        if (err.code !== 'EEXIST')
          throw new RuntimeError('failed', `failed to mkdir "${mount.host_path}": ${err.message}`);
      });
      mounts.push(bindMount(mount));
    }
    return mounts;
  }

  async start(id: string): Promise<void> {
    const { docker, listing, logs } = this.#deps;
    const row = await this.get(id);
    if (row.state !== 'created' || this.#failedStarts.has(row.id))
      throw new RuntimeError('precondition', `container "${row.id}" is in ${this.#state(row)} state`);
    try {
      await docker.getContainer(row.id).start();
      await logs.follow(row);
    } catch (err) {
      this.#failedStarts.add(row.id);
      throw runtimeError(err);
    } finally {
      listing.invalidate();
    }
  }

  /** Resolves when the container has exited. Succeeds for one that is gone or does not run. */
  async stop(id: string, timeoutSeconds: number, signal: AbortSignal): Promise<void> {
    const row = await ifFound(this.get(id));
    if (row?.state !== 'running') return;
    try {
      const container = this.#deps.docker.getContainer(row.id);
      if (timeoutSeconds > 0) await ifFound(container.stop({ t: timeoutSeconds, abortSignal: signal }));
      else await ifFound(container.kill()).catch(ignoreStopped);
    } catch (err) {
      throw runtimeError(err);
    } finally {
      this.#deps.listing.invalidate();
    }
  }

  async remove(id: string): Promise<void> {
    const row = await ifFound(this.get(id));
    if (row === undefined) return;
    try {
      await ifFound(this.#deps.docker.getContainer(row.id).remove({ force: true, v: true }));
      this.#failedStarts.delete(row.id);
    } finally {
      this.#deps.listing.invalidate();
    }
  }

  /** Accepts a unique ID prefix, as containerd does. Rejects with `notFound`. */
  async get(id: string): Promise<Listed<ContainerRecord>> {
    const matches = (await this.#deps.listing.containers()).filter((row) => id !== '' && row.id.startsWith(id));
    const [found, ...more] = matches;
    if (found === undefined || more.length > 0)
      throw new RuntimeError('notFound', `an error occurred when try to find container "${id}": not found`);
    return found;
  }

  /** Rejects unless the container runs. */
  async running(id: string): Promise<Listed<ContainerRecord>> {
    const row = await this.get(id);
    if (row.state !== 'running')
      throw new RuntimeError('precondition', `container "${row.id}" is in ${this.#state(row)} state`);
    return row;
  }

  #state({ id, state }: { readonly id: string; readonly state: RunState }): (typeof states)[RunState] {
    return this.#failedStarts.has(id) ? 'CONTAINER_EXITED' : states[state];
  }

  async list({ filter }: ListContainersRequest): Promise<readonly Container[]> {
    const wanted = Object.entries(filter?.label_selector ?? {});
    return (await this.#deps.listing.containers())
      .map((row) => ({
        id: row.id,
        pod_sandbox_id: row.record.sandboxId,
        metadata: row.record.metadata,
        image: row.record.image,
        image_ref: row.imageId,
        image_id: row.imageId,
        state: this.#state(row),
        created_at: row.record.createdNs,
        labels: row.record.labels,
        annotations: row.record.annotations,
      }))
      .filter(
        (row) =>
          row.id.startsWith(filter?.id ?? '') &&
          row.pod_sandbox_id.startsWith(filter?.pod_sandbox_id ?? '') &&
          (filter?.state === undefined || (filter.state.state ?? 'CONTAINER_CREATED') === row.state) &&
          wanted.every(([name, value]) => row.labels[name] === value),
      );
  }

  /** An exited container is reported only once its log is complete, which may hold its termination message. */
  async status(id: string): Promise<{ readonly status: ContainerStatus; readonly pid: number } & ContainerStorage> {
    const { docker, images, logs } = this.#deps;
    const { record, ...row } = await this.get(id);
    const found = await docker
      .getContainer(row.id)
      .inspect()
      .catch((err: unknown) => {
        throw runtimeError(err);
      });
    const { State: engine } = found;
    const running = engine.Running || engine.Paused;
    const neverRan = !running && nanoseconds(engine.StartedAt) === '0';
    const failed = neverRan && (engine.ExitCode !== 0 || engine.Error !== '');
    const state: RunState = running ? 'running' : neverRan && !failed ? 'created' : 'exited';
    if (state === 'exited') await logs.complete(row.id);
    const image = await images.names(found.Image);
    const status: ContainerStatus = {
      id: row.id,
      metadata: record.metadata,
      state: states[state],
      created_at: record.createdNs,
      started_at: failed ? record.createdNs : nanoseconds(engine.StartedAt),
      finished_at: state === 'exited' ? (failed ? record.createdNs : nanoseconds(engine.FinishedAt)) : '0',
      ...(state === 'exited' ? ending(engine, failed) : {}),
      image: { ...record.image, image: image.tag ?? record.image.image ?? '' },
      image_ref: image.digest ?? found.Image,
      image_id: found.Image,
      labels: record.labels,
      annotations: record.annotations,
      mounts: (found.Mounts ?? []).map(mountStatus),
      log_path: record.logPath,
      resources: { linux: limits(found.HostConfig, this.#deps.environment) },
      stop_signal: (found.Config as { readonly StopSignal?: string }).StopSignal as ContainerStatus['stop_signal'],
    };
    const volumes = (found.Mounts ?? []).filter(({ Type }) => Type === 'volume');
    return {
      status,
      pid: engine.Pid,
      upperDirectory: (found.GraphDriver?.Data as { readonly UpperDir?: string } | null | undefined)?.UpperDir,
      imageVolumes: Object.fromEntries(volumes.map(({ Destination, Source }) => [Destination, Source])),
    };
  }

  async update({ container_id: id = '', linux }: UpdateContainerResourcesRequest): Promise<void> {
    const row = await this.get(id);
    const { OomScoreAdj: _fixed, ...config } = resourceConfig(linux, this.#deps.environment);
    // Zero leaves a limit unchanged.
    const changes = Object.fromEntries(Object.entries(config).filter(([, value]) => value !== 0 && value !== ''));
    try {
      await this.#deps.docker.getContainer(row.id).update(changes);
    } catch (err) {
      throw runtimeError(err);
    }
  }
}

function ending(
  state: Docker.ContainerInspectInfo['State'],
  failed: boolean,
): Pick<ContainerStatus, 'exit_code' | 'reason' | 'message'> {
  if (failed) return { exit_code: state.ExitCode || failedStartCode, reason: 'StartError', message: state.Error };
  const reason = state.OOMKilled ? 'OOMKilled' : state.ExitCode === 0 ? 'Completed' : 'Error';
  return { exit_code: state.ExitCode, reason, message: state.Error };
}

function limits(config: Docker.HostConfig, { memoryBytes }: HostEnvironment): LinuxContainerResources {
  return {
    cpu_period: config.CpuPeriod ?? 0,
    cpu_quota: config.CpuQuota ?? 0,
    cpu_shares: config.CpuShares ?? 0,
    memory_limit_in_bytes: config.Memory === memoryBytes ? 0 : (config.Memory ?? 0),
    memory_swap_limit_in_bytes: config.MemorySwap ?? 0,
    oom_score_adj: config.OomScoreAdj ?? 0,
    cpuset_cpus: config.CpusetCpus ?? '',
    cpuset_mems: config.CpusetMems ?? '',
  };
}
