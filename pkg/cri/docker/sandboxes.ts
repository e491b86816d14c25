import { randomUUID } from 'node:crypto';
import type Docker from 'dockerode';
import type {
  ListPodSandboxRequest,
  PodSandbox,
  PodSandboxConfig,
  PodSandboxStatus,
  PodSandboxStatusResponse,
  RunPodSandboxRequest,
} from '../../generated/grpc/cri.ts';
import { errorMessage } from '../../base/errors.ts';
import { createContainer } from './create-container.ts';
import { sandboxOptions } from './create-options.ts';
import type { Images } from './images.ts';
import type { Listed, Listing } from './listing.ts';
import { podBandwidth } from './network/bandwidth.ts';
import type { PodNetwork } from './network/pod-network.ts';
import type { SandboxRecord } from './record.ts';
import { ifFound, isRuntimeError, RuntimeError, runtimeError } from './runtime-error.ts';
import type { HostEnvironment } from './host-environment.ts';

export interface SandboxDeps {
  readonly docker: Docker;
  readonly listing: Listing;
  readonly network: PodNetwork;
  readonly images: Images;
  readonly environment: HostEnvironment;
  readonly nowNs: () => string;
}

/** Manages pod sandboxes: pause containers that hold the namespaces that a pod's containers join. */
export class Sandboxes {
  readonly #deps: SandboxDeps;
  constructor(deps: SandboxDeps) {
    this.#deps = deps;
  }

  async run({ config, runtime_handler: runtimeHandler = '' }: RunPodSandboxRequest): Promise<string> {
    if ((config?.metadata?.name ?? '') === '')
      throw new RuntimeError('invalid', 'sandbox config must include metadata');
    const { docker, images, listing, environment } = this.#deps;
    await images.ensure(environment.pauseImage);
    const record: SandboxRecord = {
      kind: 'sandbox',
      metadata: config?.metadata ?? {},
      namespaces: config?.linux?.security_context?.namespace_options ?? {},
      runtimeHandler,
      logDirectory: config?.log_directory ?? '',
      cgroupParent: config?.linux?.cgroup_parent ?? '',
      labels: config?.labels ?? {},
      annotations: config?.annotations ?? {},
      createdNs: this.#deps.nowNs(),
    };
    let id: string | undefined;
    try {
      const container = await this.#create(() => sandboxOptions(config ?? {}, record, environment));
      id = container.id;
      await container.start();
      if (record.namespaces.network !== 'NODE') await this.#connect(id, config ?? {});
      return id;
    } catch (err) {
      if (id !== undefined)
        await docker
          .getContainer(id)
          .remove({ force: true, v: true })
          .catch(() => undefined);
      throw runtimeError(err);
    } finally {
      listing.invalidate();
    }
  }

  /** An attempt that was interrupted before network setup still holds its name. */
  async #create(makeOptions: () => Docker.ContainerCreateOptions): Promise<Docker.Container> {
    const { docker, network, environment } = this.#deps;
    try {
      return await createContainer(docker, environment, makeOptions);
    } catch (err) {
      if (!isRuntimeError(err, 'precondition')) throw err;
      const options = makeOptions();
      const old = await ifFound(docker.getContainer(options.name ?? '').inspect());
      if (old === undefined) return docker.createContainer(options);
      if (old.State.Running && network.addresses(old.Id) !== undefined)
        throw new RuntimeError('exists', `sandbox name "${options.name ?? ''}" is reserved for "${old.Id}"`);
      await docker.getContainer(old.Id).rename({ name: `${options.name ?? ''}_${randomUUID().slice(0, 8)}` });
      return docker.createContainer(options);
    }
  }

  async #connect(id: string, config: PodSandboxConfig): Promise<void> {
    const { metadata, port_mappings: ports = [], annotations = {} } = config;
    const namespace = await this.namespace(id);
    const args = {
      IgnoreUnknown: '1',
      K8S_POD_NAMESPACE: metadata?.namespace ?? '',
      K8S_POD_NAME: metadata?.name ?? '',
      K8S_POD_INFRA_CONTAINER_ID: id,
      K8S_POD_UID: metadata?.uid ?? '',
    };
    const portMappings = ports
      .filter((port) => (port.host_port ?? 0) > 0)
      .map((port) => ({
        hostPort: port.host_port,
        containerPort: port.container_port,
        protocol: (port.protocol ?? 'TCP').toLowerCase(),
        hostIP: port.host_ip ?? '',
      }));
    try {
      const bandwidth = podBandwidth(annotations);
      await this.#deps.network.add({
        containerId: id,
        namespace,
        args: Object.entries(args)
          .map((pair) => pair.join('='))
          .join(';'),
        capabilities: {
          ...(portMappings.length > 0 && { portMappings }),
          ...(bandwidth !== undefined && { bandwidth }),
        },
      });
    } catch (cause) {
      throw new RuntimeError('failed', `failed to setup network for sandbox "${id}": ${errorMessage(cause)}`, {
        cause,
      });
    }
  }

  /** Returns the path of the network namespace, or '' if the sandbox does not run. */
  async namespace(id: string): Promise<string> {
    const state = (await ifFound(this.#deps.docker.getContainer(id).inspect()))?.State;
    return state?.Running === true ? `/proc/${state.Pid}/ns/net` : '';
  }

  /** Stops all containers, tears down the network and stops the sandbox. Succeeds if it is gone or already stopped. */
  async stop(id: string): Promise<void> {
    const { docker, listing, network } = this.#deps;
    const full = (await this.#find(id))?.id;
    if (full === undefined) return;
    try {
      const running = (await listing.containers()).filter(
        ({ record, state }) => record.sandboxId === full && state === 'running',
      );
      await Promise.all(running.map((row) => ifFound(docker.getContainer(row.id).kill()).catch(ignoreStopped)));
      await network.remove(full, await this.namespace(full));
      await ifFound(docker.getContainer(full).kill()).catch(ignoreStopped);
    } catch (err) {
      throw runtimeError(err);
    } finally {
      listing.invalidate();
    }
  }

  /** Stops it first, and removes its containers too. */
  async remove(id: string): Promise<void> {
    const { docker, listing } = this.#deps;
    const full = (await this.#find(id))?.id;
    if (full === undefined) return;
    await this.stop(full);
    try {
      const own = (await listing.containers()).filter(({ record }) => record.sandboxId === full);
      for (const row of [...own, { id: full }])
        await ifFound(docker.getContainer(row.id).remove({ force: true, v: true }));
    } finally {
      listing.invalidate();
    }
  }

  async #find(id: string): Promise<Listed<SandboxRecord> | undefined> {
    const matches = (await this.#deps.listing.sandboxes()).filter((row) => id !== '' && row.id.startsWith(id));
    return matches.length === 1 ? matches[0] : undefined;
  }
  /** Accepts a unique ID prefix, as containerd does. Rejects with `notFound`. */
  async get(id: string): Promise<Listed<SandboxRecord>> {
    const found = await this.#find(id);
    if (found === undefined)
      throw new RuntimeError('notFound', `an error occurred when try to find sandbox: not found: ${id}`);
    return found;
  }

  async status({
    pod_sandbox_id: id = '',
    verbose = false,
  }: {
    readonly pod_sandbox_id?: string | undefined;
    readonly verbose?: boolean | undefined;
  }): Promise<PodSandboxStatusResponse> {
    const status = this.statusOf(await this.get(id));
    if (!verbose) return { status };
    return { status, info: { info: JSON.stringify({ image: this.#deps.environment.pauseImage }) } };
  }

  statusOf(row: Listed<SandboxRecord>): PodSandboxStatus {
    const { record } = row;
    const [ip = '', ...more] = this.#deps.network.addresses(row.id) ?? [];
    return {
      id: row.id,
      metadata: record.metadata,
      state: this.#state(row),
      created_at: record.createdNs,
      network: { ip, additional_ips: more.map((address) => ({ ip: address })) },
      linux: { namespaces: { options: record.namespaces } },
      labels: record.labels,
      annotations: record.annotations,
      runtime_handler: record.runtimeHandler,
    };
  }

  /** A running sandbox is not ready if its network is incomplete or has been removed. */
  #state({ id, state, record }: Listed<SandboxRecord>): 'SANDBOX_READY' | 'SANDBOX_NOTREADY' {
    const connected = record.namespaces.network === 'NODE' || this.#deps.network.addresses(id) !== undefined;
    return state === 'running' && connected ? 'SANDBOX_READY' : 'SANDBOX_NOTREADY';
  }

  async list({ filter }: ListPodSandboxRequest): Promise<readonly PodSandbox[]> {
    const wanted = Object.entries(filter?.label_selector ?? {});
    return (await this.#deps.listing.sandboxes())
      .map((row) => ({
        id: row.id,
        metadata: row.record.metadata,
        state: this.#state(row),
        created_at: row.record.createdNs,
        labels: row.record.labels,
        annotations: row.record.annotations,
        runtime_handler: row.record.runtimeHandler,
      }))
      .filter(
        (row) =>
          row.id.startsWith(filter?.id ?? '') &&
          (filter?.state === undefined || (filter.state.state ?? 'SANDBOX_READY') === row.state) &&
          wanted.every(([name, value]) => row.labels[name] === value),
      );
  }
}

/** Docker returns an error when it kills a container that is not running. */
export function ignoreStopped(err: unknown): undefined {
  if (isRuntimeError(err, 'precondition')) return undefined;
  throw err;
}
