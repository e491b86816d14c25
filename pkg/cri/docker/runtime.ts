import type Docker from 'dockerode';
import type { ServiceDependencies } from '../../base/lifecycle.ts';
import { Commands } from './commands.ts';
import { Containers } from './containers.ts';
import { ImageMounts } from './image-mounts.ts';
import { Images } from './images.ts';
import { Listing } from './listing.ts';
import { ContainerLogs } from './logs/container-logs.ts';
import { PodNetwork, type PodNetworkOptions } from './network/pod-network.ts';
import { Sandboxes } from './sandboxes.ts';
import type { HostEnvironment } from './host-environment.ts';
import { Stats } from './stats.ts';
import { StreamingServer } from './streaming/streaming-server.ts';

export interface RuntimeOptions extends ServiceDependencies {
  readonly docker: Docker;
  readonly environment: HostEnvironment;
  readonly network: PodNetworkOptions;
  readonly imageMirror: string | undefined;
  /** Images that are missing from the mirror are pulled from their own registries. */
  readonly isMirrorOptional?: boolean;
  /** The directory for image mounts. */
  readonly stateDir: string;
  readonly streamingAddress: string;
  readonly streamingPort: number;
  /** Stops log writing. */
  readonly signal: AbortSignal;
}

/** Wires up the runtime's components. */
export class Runtime {
  readonly docker: Docker;
  readonly listing: Listing;
  readonly network: PodNetwork;
  readonly images: Images;
  readonly imageMounts: ImageMounts;
  readonly logs: ContainerLogs;
  readonly sandboxes: Sandboxes;
  readonly containers: Containers;
  readonly commands: Commands;
  readonly stats: Stats;
  readonly streaming: StreamingServer;

  constructor(options: RuntimeOptions) {
    const { docker, environment, clock, logger, signal } = options;
    const nowNs = (): string => `${Math.floor(clock.nowMs())}000000`;
    this.docker = docker;
    this.listing = new Listing(docker, { clock, logger });
    this.network = new PodNetwork(options.network);
    this.images = new Images(docker, clock, options.imageMirror, environment.pauseImage, options.isMirrorOptional);
    this.imageMounts = new ImageMounts(options.stateDir, this.images);
    this.logs = new ContainerLogs(docker, { clock, logger, signal });
    const { listing, network, images, imageMounts, logs } = this;
    this.sandboxes = new Sandboxes({ docker, listing, network, images, environment, nowNs });
    const { sandboxes } = this;
    this.containers = new Containers({ docker, listing, sandboxes, images, imageMounts, logs, environment, nowNs });
    this.commands = new Commands(docker, clock);
    this.stats = new Stats({ docker, clock, listing, sandboxes, containers: this.containers });
    this.streaming = new StreamingServer(options.streamingAddress, options.streamingPort, { clock, logger });
    listing.onConnected(() => {
      this.#resume().catch((err: unknown) => {
        logger.warn({ err }, 'failed to resume existing containers');
      });
    });
  }

  /** Resumes work that was interrupted by a restart of this process or the engine. */
  async #resume(): Promise<void> {
    await this.containers.load();
    // Exited containers may have output that is not in their logs yet.
    for (const row of await this.listing.containers()) if (row.state !== 'created') await this.logs.follow(row);
  }
}
