import type { Container, ContainerStatus, Pod, PodStatus } from '../../generated/types/core-v1.ts';
import type { PodRejection } from '../pod/admission.ts';
import type { Demand, DeviceAccess, DeviceProvider, Place } from '../pod/device-provider.ts';
import { placementRejection } from '../pinning/placement-error.ts';
import { podUid } from '../contracts/labels.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { cdiEdits, cdiDirectories } from './cdi-files.ts';
import type { ClaimManager } from './claim-manager.ts';
import { withDevices } from './container-devices.ts';
import type { DeviceManager } from './device-manager.ts';

/** All devices of the pods on this node: from device plugins, and from drivers of ResourceClaims. */
export class PodDevices implements DeviceProvider {
  readonly #plugins: DeviceManager;
  readonly #claims: ClaimManager;
  readonly #runtime: Pick<ContainerRuntime, 'looksUpCdi'>;
  constructor(plugins: DeviceManager, claims: ClaimManager, runtime: Pick<ContainerRuntime, 'looksUpCdi'>) {
    this.#plugins = plugins;
    this.#claims = claims;
    this.#runtime = runtime;
  }

  async admit(pod: Pod, place?: Place): Promise<PodRejection | undefined> {
    try {
      await this.#plugins.allocate(pod, place);
      return undefined;
    } catch (err) {
      return placementRejection(err);
    }
  }

  demands(pod: Pod, container?: Container): readonly Demand[] {
    return this.#plugins.demands(pod, container);
  }

  async forContainer(pod: Pod, container: Container): Promise<DeviceAccess> {
    const given = await this.#plugins.forContainer(pod, container);
    const cdiDevices = new Set([...given.cdiDevices, ...this.#claims.cdiDevices(pod, container)]);
    const isLookedUp = cdiDevices.size === 0 || (await this.#runtime.looksUpCdi());
    const edits = isLookedUp ? {} : { cdiEdits: await cdiEdits(cdiDevices, cdiDirectories) };
    return {
      environment: given.environment,
      addTo: (config) => withDevices(config, { ...given, cdiDevices, ...edits }),
    };
  }

  async prepare(pod: Pod): Promise<void> {
    await this.#claims.prepare(pod);
  }

  async release(uid: string): Promise<void> {
    await this.#claims.release(uid);
  }

  withHealth(pod: Pod, status: PodStatus): PodStatus {
    const of = (container: ContainerStatus): ContainerStatus => {
      const devices = this.#plugins.status(podUid(pod), container.name);
      return devices.length === 0 ? container : { ...container, allocatedResourcesStatus: devices };
    };
    return status.containerStatuses === undefined
      ? status
      : { ...status, containerStatuses: status.containerStatuses.map(of) };
  }
}
