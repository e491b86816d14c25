import { existsSync } from 'node:fs';
import path from 'node:path';
import type Docker from 'dockerode';
import type { Container } from 'dockerode';
import type { ClusterSettings } from '../cluster-settings.ts';
import { MachineError, type Machine, type MachineDriver } from '../machine.ts';
import { apiPort, machineSpecs, machinesOf, nodeImage, type MachineSpec } from '../topology.ts';
import { DockerMachine } from './docker-machine.ts';
import { removeBuilds } from './container-build.ts';
import { nodeContainer } from './node-container.ts';
import { buildPlace, ensureNodeImage, hasNodeImage, type BuildPlace } from './node-image.ts';

export interface DockerDriverOptions {
  /** Names the cluster: its containers bear this path as a label. */
  readonly stateDirectory: string;
  readonly deployDirectory: string;
  readonly bundle: string;
  /** Where 127.0.0.1 listens for the API of a cluster that is made. */
  readonly hostPort: number;
  /** Undefined: those that the cluster was made with, or else the usual three. */
  readonly machines?: readonly MachineSpec[] | undefined;
  /** Where the image of a node is built when Docker has none of this build. */
  readonly buildIn?: BuildPlace | undefined;
  /** Applied when the cluster is created. Without them, a new cluster gets the defaults. */
  readonly settings?: ClusterSettings | undefined;
}

const clusterLabel = 'io.coxswain.cluster';
const portLabel = 'io.coxswain.port';
const workersLabel = 'io.coxswain.workers';

/** Machines that are containers of a Docker Engine, on a bridge network of their own. */
export class DockerDriver implements MachineDriver {
  readonly name = 'docker';
  readonly #options: DockerDriverOptions;
  #engine: Docker | undefined;
  /** As the machines were made, which keep it. Known after the first look at them. */
  #port: number | undefined;
  /** How many were asked for when the last machine was made. */
  #workers: number | undefined;
  constructor(options: DockerDriverOptions) {
    this.#options = options;
  }

  get #hostPort(): number {
    return this.#port ?? this.#options.hostPort;
  }

  get apiServer(): string {
    return `https://127.0.0.1:${this.#hostPort}`;
  }

  /** Containers and networks have names of the whole engine. */
  get #prefix(): string {
    return this.#hostPort === apiPort ? 'coxswain' : `coxswain-${this.#hostPort}`;
  }

  get #labels(): Readonly<Record<string, string>> {
    return { [clusterLabel]: this.#options.stateDirectory };
  }

  get #filters(): string {
    return JSON.stringify({ label: [`${clusterLabel}=${this.#options.stateDirectory}`] });
  }

  get #cacheDirectory(): string {
    return path.join(this.#options.stateDirectory, 'cache');
  }

  /** Loaded when it is needed: other drivers start faster without it. */
  async #docker(): Promise<Docker> {
    if (this.#engine !== undefined) return this.#engine;
    const { default: Engine } = await import('dockerode');
    const engine = new Engine();
    await engine.ping().catch((cause: unknown) => {
      throw new MachineError(
        'missing-program',
        `no Docker Engine answers: ${String((cause as Error).message)}`,
        (cause as NodeJS.ErrnoException).code === 'EACCES'
          ? 'add yourself to the group "docker" and log in again, or run the command with sudo'
          : 'start Docker, or name its address in DOCKER_HOST',
        { cause },
      );
    });
    this.#engine = engine;
    return engine;
  }

  async machines(): Promise<readonly DockerMachine[]> {
    const docker = await this.#docker();
    const rows = await docker.listContainers({ all: true, filters: this.#filters });
    const port = Number(rows.find(({ Labels }) => portLabel in Labels)?.Labels[portLabel]);
    this.#port = port > 0 ? port : undefined;
    const workers = rows.map(({ Labels }) => Labels[workersLabel]).filter((label) => label !== undefined);
    this.#workers = workers.length > 0 ? Math.max(...workers.map(Number)) : undefined;
    const found = rows.map(({ Id, State, Labels }) => {
      const name = Labels['io.coxswain.machine'] ?? '';
      const ip = Labels['io.coxswain.ip'] ?? '';
      return new DockerMachine(name, ip, State === 'running', docker.getContainer(Id));
    });
    return found.sort((a, b) => a.name.localeCompare(b.name));
  }

  /** What `up` makes, as far as it is missing. Known after a look at the machines. */
  get wanted(): readonly MachineSpec[] {
    return this.#options.machines ?? (this.#workers === undefined ? machineSpecs : machinesOf(1, this.#workers));
  }

  async hasImages(): Promise<boolean> {
    // A build in a container makes them there.
    return (
      (await hasNodeImage(await this.#docker(), this.#options)) || buildPlace(this.#options.buildIn) === 'container'
    );
  }

  async up(images: string, progress: (detail: string) => void): Promise<readonly Machine[]> {
    const docker = await this.#docker();
    await ensureNodeImage(
      docker,
      { ...this.#options, cacheDirectory: this.#cacheDirectory, layout: () => Promise.resolve(images) },
      progress,
    );
    const existing = await this.machines();
    const missing = this.wanted.filter((spec) => !existing.some(({ name }) => name === spec.name));
    if (missing.length > 0) {
      const network = await this.#network(docker);
      const workers = this.wanted.filter(({ role }) => role === 'worker').length;
      for (const spec of missing) await this.#create(docker, spec, { network, images, workers });
    }
    const machines = await this.machines();
    progress('booting');
    await Promise.all(machines.map((machine) => (machine.isUp ? undefined : machine.powerOn())));
    return machines;
  }

  /** Returns the first three numbers of the network's addresses. Docker chooses them, so that they are free. */
  async #network(docker: Docker): Promise<string> {
    const subnetOf = async (id: string): Promise<string> =>
      ((await docker.getNetwork(id).inspect()) as { IPAM: { Config: { Subnet: string }[] } }).IPAM.Config[0]?.Subnet ??
      '';
    const [present] = await docker.listNetworks({ filters: this.#filters });
    const create = (subnet?: string): Promise<Docker.Network> =>
      docker.createNetwork({
        Name: this.#prefix,
        Labels: this.#labels,
        ...(subnet === undefined ? {} : { IPAM: { Driver: 'default', Config: [{ Subnet: subnet }] } }),
      });
    let id = present?.Id;
    if (id === undefined) {
      // A machine may keep its address only in a range that was asked for.
      const chosen = await create();
      const subnet = await subnetOf(chosen.id);
      await chosen.remove();
      ({ id } = await create(subnet));
    }
    return (await subnetOf(id)).split('.').slice(0, 3).join('.');
  }

  async #create(
    docker: Docker,
    spec: MachineSpec,
    { network, images, workers }: { readonly network: string; readonly images: string; readonly workers: number },
  ): Promise<Container> {
    const ip = `${network}.${spec.ip.split('.')[3] ?? ''}`;
    const isControl = spec.role === 'control-plane';
    const port = `${apiPort}/tcp`;
    return docker
      .createContainer({
        name: `${this.#prefix}-${spec.name}`,
        Image: nodeImage,
        Cmd: ['machine'],
        Hostname: spec.name,
        Labels: {
          ...this.#labels,
          'io.coxswain.machine': spec.name,
          'io.coxswain.ip': ip,
          [portLabel]: String(this.#hostPort),
          [workersLabel]: String(workers),
        },
        HostConfig: {
          ...(nodeContainer.HostConfig as unknown as Docker.HostConfig),
          NetworkMode: this.#prefix,
          RestartPolicy: { Name: 'no' },
          ...(isControl && {
            PortBindings: { [port]: [{ HostIp: '127.0.0.1', HostPort: String(this.#hostPort) }] },
            ...(existsSync(images) && { Binds: [`${images}:/var/lib/coxswain/layout:ro`] }),
          }),
        },
        NetworkingConfig: {
          EndpointsConfig: { [this.#prefix]: { Aliases: [spec.name], IPAMConfig: { IPv4Address: ip } } },
        },
      })
      .catch((cause: unknown) => {
        throw new MachineError(
          'boot-failed',
          `Docker makes no container for ${spec.name}: ${String((cause as Error).message)}`,
          'take another port ("make up MACHINES=docker PORT=7443") if this one is in use; "docker ps -a" names the containers that there are',
          { cause },
        );
      });
  }

  async halt(): Promise<void> {
    await Promise.all((await this.machines()).map((machine) => machine.powerOff()));
  }

  async down({ purge }: { readonly purge: boolean }): Promise<void> {
    const docker = await this.#docker();
    const rows = await docker.listContainers({ all: true, filters: this.#filters });
    await Promise.all(rows.map(({ Id }) => docker.getContainer(Id).remove({ force: true, v: true })));
    for (const { Id } of await docker.listNetworks({ filters: this.#filters })) await docker.getNetwork(Id).remove();
    if (!purge) return;
    await docker
      .getImage(nodeImage)
      .remove({ force: true })
      .catch(() => undefined);
    await removeBuilds(docker, this.#cacheDirectory);
  }
}
