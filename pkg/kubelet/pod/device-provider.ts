import type { ContainerConfig } from '../../cri/client/messages.ts';
import type { Container, Pod, PodStatus } from '../../generated/types/core-v1.ts';
import type { PodRejection } from './admission.ts';

/** What a container wants of things that can be counted. Each thing is given as the ids of its NUMA nodes. */
export interface Demand {
  readonly count: number;
  readonly all: readonly (readonly number[])[];
  readonly free: readonly (readonly number[])[];
  /** What ended init containers of the same pod leave. It must be used. */
  readonly reusable: readonly (readonly number[])[];
}

/** Returns the ids of the NUMA nodes that a container's devices should be close to; undefined if it does not matter. */
export type Place = (container: Container) => readonly number[] | undefined;

/** What a container needs to use its devices. */
export interface DeviceAccess {
  readonly environment: ReadonlyMap<string, string>;
  /** Adds the rest to a container's configuration, which has the environment. Throws if this runtime cannot do it. */
  addTo(config: ContainerConfig): ContainerConfig;
}

/** Gives the pods of this node devices that belong to one container each. */
export interface DeviceProvider {
  /**
   * Gives a new pod its devices, or returns why it cannot have them. `place` is called for one container after another,
   * before each gets its devices, and throws if the container has no place on this node.
   */
  admit(pod: Pod, place?: Place): Promise<PodRejection | undefined>;
  /** Returns what a container, or the whole pod, wants of devices that are close to certain NUMA nodes. */
  demands(pod: Pod, container?: Container): readonly Demand[];
  /** Makes ready what the whole pod must have before its sandbox. Rejects with the reason if that fails. */
  prepare(pod: Pod): Promise<void>;
  /** The devices of the container are ready when this resolves. */
  forContainer(pod: Pod, container: Container): Promise<DeviceAccess>;
  /** Adds the health of the devices to the pod's status. */
  withHealth(pod: Pod, status: PodStatus): PodStatus;
  /** Call when the pod's containers have ended for good. Rejects while a driver cannot clean up. */
  release(uid: string): Promise<void>;
}
