/** The public types of the embedded control plane. They are separate so that users do not get the server's types. */
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';
import type { Clock } from '../../base/clock.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Logger } from '../../base/log.ts';
import type { Transport } from '../../client/transport.ts';
import type { Faults } from './faults/faults.ts';

export interface CoreOptions {
  /**
   * The Kubernetes version: `1.34` to `1.38`. Default: the version of `from`, or else 1.38. The objects of `from` are
   * upgraded or downgraded, and a downgrade that would lose data is rejected.
   */
  readonly kubernetesVersion?: string | undefined;
  /**
   * The controllers to run, as in kube-controller-manager's --controllers: `deployment-controller`, `*`,
   * `-job-controller`. Default: all. An empty list runs none.
   */
  readonly controllers?: readonly string[];
  /** Whether to run the scheduler. Default: true. Without nodes, pods stay Pending. */
  readonly scheduler?: boolean;
  /** The number of fake nodes. Their pods become Running immediately. Default: 0. */
  readonly nodes?: number;
  /**
   * With `simulated`, containers start, log, serve HTTP, crash and exit according to their image and command.
   * `simulated-strict` also fails to pull images that the simulator does not know. Default: no containers.
   */
  readonly containers?: 'simulated' | 'simulated-strict';
  /**
   * Whether to create the default StorageClass `fake`, which provisions volumes on fake nodes. Default: true if `nodes`
   * is set and `containers` is not. Has no effect together with `from`.
   */
  readonly defaultStorageClass?: boolean;
  /** The clock of all components. Use `advance` to move a VirtualClock. Default: the system clock. */
  readonly clock?: Clock;
  /** The initial objects. */
  readonly from?: Snapshot;
  /** Continues after this revision, so that clients of a previous control plane get 410 Gone and relist. */
  readonly after?: number;
  /**
   * Treats every node with the label coxswain.io/fake as a fake node, so that any client can add and remove them.
   * Default: false.
   */
  readonly labelledNodes?: boolean;
  /** Default: no logging. */
  readonly logger?: Logger;
}

/** The state of a control plane at one point in time. It shares its objects with storage, so it is cheap to take. */
export type Snapshot = MemorySnapshot;

/** A control plane without a network listener: storage, API server, controllers and scheduler. */
export interface CoreControlPlane {
  /** The Kubernetes version, as MAJOR.MINOR. */
  readonly kubernetesVersion: KubernetesVersion;
  /** Returns an in-process transport for a user. Its requests go through authorization and admission as usual. */
  transport(user: string, ...groups: readonly string[]): Transport;
  readonly faults: Faults;
  /**
   * Moves a VirtualClock forward in steps of one minute, and waits for the controllers after each step. Idle time is
   * skipped up to the next CronJob. Rejects if the clock is not virtual or `signal` aborts. `restore`, `reset` and
   * `stop` make it return early.
   */
  advance(ms: number, options?: { readonly signal?: AbortSignal }): Promise<void>;
  snapshot(): Snapshot;
  currentRevision(): Promise<number>;
  /**
   * Replaces all objects with those of a snapshot, and removes all injected faults. Watchers get an event for each
   * difference. Rejects if the snapshot is from a later Kubernetes version and would lose data.
   */
  restore(snapshot: Snapshot): Promise<void>;
  /** Restores the initial state. */
  reset(): Promise<void>;
  /**
   * Crashes the controllers and the scheduler after they have made `writes` more writes, and restarts them. Resolves
   * after the restart, or when the faults are removed before the crash.
   */
  crashControllersAfter(writes: number): Promise<void>;
  /** Stops all components, and releases their timers and sockets. */
  stop(): Promise<void>;
}
