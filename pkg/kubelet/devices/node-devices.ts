import path from 'node:path';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { ApiClient } from '../../client/api-client.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ResourceClaim } from '../../generated/types/resource-v1.ts';
import { placementRejection } from '../pinning/placement-error.ts';
import type { PodRejection as Refusal } from '../pod/admission.ts';
import { podUid } from '../contracts/labels.ts';
import type { PluginHandler } from '../plugins/plugin-registry.ts';
import { SocketServer } from '../plugins/socket-server.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { ClaimManager } from './claim-manager.ts';
import { DeviceManager } from './device-manager.ts';
import { DeviceRegistration } from './device-registration.ts';
import { DraDrivers } from './dra-drivers.ts';
import { PodDevices } from './pod-devices.ts';
import { type ContainerPinning, podResourcesCalls } from './pod-resources.ts';

export type DeviceAmounts = ReturnType<DeviceManager['offers']['amounts']>;

export interface NodeDevicesDeps extends ServiceDependencies {
  readonly rootDir: string;
  /** Returns the current claim in the API. */
  readonly claim: (namespace: string, name: string) => Promise<ResourceClaim | undefined>;
  /** The known pods that have not terminated. */
  readonly activePods: () => readonly Pod[];
  /** Whether all pods of the node are known, so that the devices of other pods can be freed. */
  readonly allPodsKnown: () => boolean;
  readonly runtime: Pick<ContainerRuntime, 'looksUpCdi'>;
  /** Called with the number of devices of each resource, at the start and when it may have changed. */
  readonly onChange: (amounts: DeviceAmounts) => void;
  readonly onPodChange: (uid: string) => void;
  readonly runs: (uid: string, container: string) => boolean;
  /** Fails a pod whose devices are gone. */
  readonly end: (uid: string, why: Refusal) => void;
}

/** Wires up device plugins and DRA drivers. */
export class NodeDevices {
  /** The devices allocated to this node's pods. */
  readonly ofPods: PodDevices;
  /** Handlers for discovered plugins, by plugin type. */
  readonly handlers: Readonly<Record<'DevicePlugin' | 'DRAPlugin', PluginHandler>>;
  readonly services: readonly Runnable[];
  readonly #deps: NodeDevicesDeps;
  readonly #plugins: DeviceManager;
  readonly #claims: ClaimManager;
  readonly #drivers: DraDrivers;
  constructor(deps: NodeDevicesDeps) {
    this.#deps = deps;
    const { rootDir, clock, logger } = deps;
    const activePods = (): ReadonlySet<string> | undefined =>
      deps.allPodsKnown() ? new Set(deps.activePods().map(podUid)) : undefined;
    const directory = path.join(rootDir, 'device-plugins');
    const onLost = (uid: string, cause: Error): void => deps.end(uid, placementRejection(cause));
    const onChange = (): void => this.#report();
    this.#plugins = new DeviceManager({ ...deps, directory, activePods, onChange, onLost });
    this.#drivers = new DraDrivers(clock);
    this.#claims = new ClaimManager({
      file: path.join(rootDir, 'dra_manager_state'),
      drivers: this.#drivers,
      claim: deps.claim,
      activePods,
      clock,
      logger,
    });
    this.ofPods = new PodDevices(this.#plugins, this.#claims, deps.runtime);
    const registration = new DeviceRegistration(directory, this.#plugins.offers, { clock, logger });
    this.handlers = { DevicePlugin: registration, DRAPlugin: this.#drivers };
    this.services = [registration, this.#claims];
  }

  #report(): void {
    this.#deps.onChange(this.#plugins.offers.amounts());
  }

  /** Returns the pod resources API server, which reports the devices, CPUs and memory assigned to pods. */
  podResources(paths: ContainerPinning): Runnable {
    return new SocketServer(
      path.join(this.#deps.rootDir, 'pod-resources', 'kubelet.sock'),
      {
        name: 'v1.PodResourcesLister',
        calls: podResourcesCalls(
          this.#plugins,
          () => this.#deps.activePods(),
          (pod, container) => this.#claims.resources(pod, container),
          paths,
        ),
      },
      { clock: this.#deps.clock },
    );
  }

  /** Loads the checkpoints. Call this before `services` run. */
  async load(): Promise<void> {
    await this.#plugins.load();
    await this.#claims.load();
    this.#report();
  }

  /** Whether devices of this resource come from a plugin. */
  manages(resource: string): boolean {
    return this.#plugins.manages(resource);
  }
  /** Deletes the ResourceSlices of drivers that are gone. */
  sliceCleanup(client: ApiClient, nodeName: string): Runnable {
    return this.#drivers.sliceCleanup(client, nodeName, this.#deps.logger);
  }

  /** Cancels all calls to plugins and drivers, so that none delays shutdown. */
  close(): void {
    this.#drivers.close();
    for (const name of this.#plugins.offers.resources()) this.#plugins.offers.get(name)?.plugin?.close();
  }
  /** Resolves when all pending writes have finished. */
  async settled(): Promise<void> {
    await this.#plugins.settled();
    this.#drivers.close();
  }
}
