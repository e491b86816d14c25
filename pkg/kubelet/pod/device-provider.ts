import type { ContainerConfig } from '../../cri/client/messages.ts';
import type { Container, Pod, PodStatus } from '../../generated/types/core-v1.ts';
import type { PodRejection } from './admission.ts';

/** A container's demand for countable resources. Each unit is described by the IDs of its NUMA nodes. */
export interface Demand {
  readonly count: number;
  readonly all: readonly (readonly number[])[];
  readonly free: readonly (readonly number[])[];
  /** Units left by the pod's completed init containers, which must be reused. */
  readonly reusable: readonly (readonly number[])[];
}

/** Returns the ids of the NUMA nodes that a container's devices should be close to; undefined if it does not matter. */
export type Place = (container: Container) => readonly number[] | undefined;

/** The settings that a container needs to use its devices. */
export interface DeviceAccess {
  readonly environment: ReadonlyMap<string, string>;
  /** Adds the non-environment settings to a container config. Throws if the runtime cannot apply them. */
  addTo(config: ContainerConfig): ContainerConfig;
}

/** Allocates exclusive devices to the pods of this node. */
export interface DeviceProvider {
  /**
   * Allocates devices to a new pod, or returns why it is rejected. `place` is called for each container before its
   * allocation, and throws if the container cannot be aligned.
   */
  admit(pod: Pod, place?: Place): Promise<PodRejection | undefined>;
  /** Returns the demand of a container, or of the whole pod, for devices with NUMA topology. */
  demands(pod: Pod, container?: Container): readonly Demand[];
  /** Prepares pod-level resources before the sandbox is created. Rejects if that fails. */
  prepare(pod: Pod): Promise<void>;
  /** The devices of the container are ready when this resolves. */
  forContainer(pod: Pod, container: Container): Promise<DeviceAccess>;
  /** Adds the health of the devices to the pod's status. */
  withHealth(pod: Pod, status: PodStatus): PodStatus;
  /** Call this when the pod has terminated. Rejects while a driver fails to unprepare. */
  release(uid: string): Promise<void>;
}
