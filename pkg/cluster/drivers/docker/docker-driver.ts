import path from 'node:path';
import type Docker from 'dockerode';
import { errorMessage } from '../../../base/errors.ts';
import { untilAborted } from '../../../base/signals.ts';
import { allRanges, rangesOf } from '../../config/address-ranges.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { kindHostname } from '../../contracts/topology.ts';
import type { Progress } from '../../contracts/progress.ts';
import { hostRoutes } from '../../host/host-networks.ts';
import { invokingUser } from '../../host/host-user.ts';
import { hostCaBundle } from '../../images/host-cas.ts';
import { hostDockerConfig } from '../../images/host-credentials.ts';
import { buildImages } from '../../rootfs/build-images.ts';
import {
  buildPlace,
  hasImage,
  importedImage,
  importRootfs,
  officialImage,
  pullOfficialImage,
  type BuildPlace,
} from './base-image.ts';
import { ClusterContainer, containerCommand } from './cluster-container.ts';
import { clusterLabel, labelFilter } from './cluster-engine.ts';
import { createNetwork } from './cluster-network.ts';
import { configLabel, containerConfig, containerName, portLabel, withKernelModules } from './container-config.ts';
import { waitForBoot } from './container-exec.ts';
import { archiveOf } from './container-files.ts';
import { engineRefusalFix, isConflict, startContainer } from './engine.ts';
import { type CompleteSpec, clusterSettingsOf } from '../../settings/cluster-spec.ts';
import type { EngineObjects } from './engine-objects.ts';
import type { Installation } from '../../host/package-directory.ts';

export interface DockerDriverOptions extends Installation {
  /** Identifies the cluster. Its container has this path as a label. */
  readonly stateDirectory: string;
  readonly spec: CompleteSpec;
}

export interface ContainerStart {
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
  /** Stops a running cluster whose container must be replaced. */
  readonly shutDown: () => Promise<void>;
}

/**
 * Runs a cluster in one Docker or Podman container, where the namespaces driver provides the nodes. The container has
 * no data of its own, so it is replaced when its settings change. The docker back end drives the cluster in it.
 */
export class DockerDriver {
  readonly #options: DockerDriverOptions;
  readonly #objects: EngineObjects;
  #hostCache: string | undefined;
  #place: BuildPlace | undefined;
  constructor(options: DockerDriverOptions, objects: EngineObjects) {
    this.#options = options;
    this.#objects = objects;
  }

  /** A running cluster keeps its port. */
  get hostPort(): number {
    const { rows, apiPort } = this.#objects;
    return (rows[0]?.State === 'running' ? apiPort : undefined) ?? this.#options.spec.apiPort;
  }

  async runningContainer(): Promise<ClusterContainer | undefined> {
    const [row] = await this.#objects.list();
    const { docker, label } = this.#objects.engine;
    return row?.State === 'running' ? new ClusterContainer(docker.getContainer(row.Id), label) : undefined;
  }

  /** Starts the cluster's container with this installation and the host's current settings, but not its nodes. */
  async startContainer(start: ContainerStart): Promise<ClusterContainer> {
    const rows = await this.#objects.list();
    const { docker, label } = this.#objects.engine;
    const { spec } = this.#options;
    const settings = clusterSettingsOf(spec);
    const [engine, cas] = await Promise.all([this.#objects.facts(), hostCaBundle(process.env, spec.caFiles)]);
    const aliases = ['m-k8s', ...(spec.kindName === undefined ? [] : [kindHostname(spec.kindName, 'm-k8s')])];
    const config = containerConfig({
      label,
      settings,
      engine,
      env: process.env,
      cas,
      hostPort: this.hostPort,
      aliases,
    });
    const [row] = rows;
    const fits =
      row !== undefined && [configLabel, portLabel].every((name) => row.Labels[name] === config.Labels?.[name]);
    if (row?.State === 'running' && !fits) await start.shutDown();
    const container = fits ? docker.getContainer(row.Id) : await this.#replaceContainer(config, start);
    const cluster = new ClusterContainer(container, label);
    const hostBuild =
      !(await cluster.hasImages()) && (await this.#buildPlace()) === 'host'
        ? await this.#buildOnHost(start)
        : undefined;
    await start.progress.phase('container started', async (detail) => {
      detail('copying Coxswain');
      await cluster.install(this.#options);
      if (hostBuild !== undefined) await cluster.seedImages(hostBuild);
      const { offline, mirrors } = settings.network;
      const logins = offline && mirrors.length === 0 ? '{}' : await hostDockerConfig(invokingUser(process.env));
      const files = [
        { target: '/etc/ssl/certs/ca-certificates.crt', content: cas, mode: 0o644 },
        { target: '/root/.docker/config.json', content: logins, mode: 0o600 },
      ];
      await container.putArchive(archiveOf(files), { path: '/' });
      if (!fits || row.State !== 'running') {
        await this.#objects.forwarder.cleanUp();
        await startContainer(container, "the cluster's container");
      }
      await waitForBoot(container, "the cluster's container");
    });
    await this.#objects.list();
    this.#objects.forwarder.start(this.#options.bundle);
    return cluster;
  }

  async #buildPlace(): Promise<BuildPlace> {
    const { stateDirectory, spec } = this.#options;
    const { architecture } = await this.#objects.facts();
    return (this.#place ??= await buildPlace({ stateDirectory, architecture }, spec.build));
  }

  /** Returns the host's cache. */
  async #buildOnHost({ progress, signal }: ContainerStart): Promise<string> {
    const { caFiles } = this.#options.spec;
    return (this.#hostCache ??= path.dirname(await buildImages({ ...this.#options, progress, signal, caFiles })));
  }

  async #ensureImage(docker: Docker, start: ContainerStart): Promise<string> {
    const image = (await this.#buildPlace()) === 'host' ? importedImage : officialImage;
    const { architecture } = await this.#objects.facts();
    if (await hasImage(docker, image, architecture)) return image;
    const cache = image === importedImage ? await this.#buildOnHost(start) : undefined;
    await start.progress.phase(`image ${image}`, (detail) =>
      untilAborted(
        cache === undefined ? pullOfficialImage(docker, detail, { architecture }) : importRootfs(docker, cache),
        start.signal,
      ),
    );
    return image;
  }

  async #replaceContainer(config: Docker.ContainerCreateOptions, start: ContainerStart): Promise<Docker.Container> {
    const rows = await this.#objects.list();
    const { docker, label } = this.#objects.engine;
    const image = await this.#ensureImage(docker, start);
    await this.#objects.record(image);
    for (const { Id } of rows) await docker.getContainer(Id).remove({ force: true });
    const name = containerName(label);
    if (!(await docker.listNetworks({ filters: labelFilter(label) })).some(({ Name }) => Name === name)) {
      const reserved = [...allRanges(rangesOf(this.#options.spec)), this.#options.spec.nodeNetwork];
      await createNetwork(docker, { name, labels: { [clusterLabel]: label }, reserved, hostRoutes: hostRoutes() });
    }
    const command = { Image: image, Entrypoint: containerCommand(label), Cmd: ['boot'] };
    const created = docker.createContainer({ ...withKernelModules(config), ...command }).catch((err: unknown) => {
      // Only the engine knows whether its host has that directory.
      if (isConflict(err, 'mount')) return docker.createContainer({ ...config, ...command });
      throw err;
    });
    return created.catch((cause: unknown) => {
      const message = `cannot create the cluster's container: ${errorMessage(cause)}`;
      const fix = isConflict(cause, 'mount')
        ? "share that path with the engine's virtual machine, or omit --mount; a remote engine has none of your files"
        : engineRefusalFix;
      throw new ClusterError('boot-failed', message, fix, { cause });
    });
  }
}
