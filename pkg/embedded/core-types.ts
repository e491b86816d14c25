/** What a control plane within a process takes and gives. Apart, so that programs get these types and not all of the server's. */
import type { MemorySnapshot } from '../apiserver/storage/memory-storage.ts';
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/log.ts';
import type { Transport } from '../client/transport.ts';
import type { Faults } from './faults/faults.ts';

export interface CoreOptions {
  /**
   * Names as kube-controller-manager's --controllers takes them: `deployment-controller`, `*`, `-job-controller`.
   * Default: all; an empty list: none.
   */
  readonly controllers?: readonly string[];
  /** Default: true. Pods stay Pending without nodes. */
  readonly scheduler?: boolean;
  /** Nodes without a machine, on which every pod runs at once. Default: 0. */
  readonly nodes?: number;
  /**
   * `played`: the containers of these nodes start, log, answer, crash and end as their image and command say, as
   * `pkg/embedded/simulator` describes. `known`: the same, and images that it does not know cannot be pulled. Default: no containers.
   */
  readonly containers?: 'played' | 'known';
  /** Time for everything in the control plane; a VirtualClock is moved by `advance`. Default: the time of day. */
  readonly clock?: Clock;
  /** Objects to begin with. */
  readonly from?: Snapshot;
  /** Revisions go on after this one: clients of a former control plane find out that they know an old state. */
  readonly after?: number;
  /**
   * Nodes with the label coxswain.io/made-up live like those of `nodes`, whoever created them: any client adds and removes
   * such nodes. Default: false.
   */
  readonly labelledNodes?: boolean;
  /** Default: silent. */
  readonly logger?: Logger;
}

/** The state of a control plane at one moment. Holds no copy of the objects: it costs little. */
export type Snapshot = MemorySnapshot;

/** A control plane that knows nothing of sockets: its store, API server, controllers and scheduler. */
export interface CoreControlPlane {
  /** Requests of a user without a connection. They are authorized and admitted like all others. */
  transport(user: string, ...groups: readonly string[]): Transport;
  readonly faults: Faults;
  /**
   * Moves a VirtualClock forward and waits after each step until the controllers have done what they do then. A step is a
   * minute; time in which nothing changes is passed over, up to the next CronJob. Rejects with another clock, and
   * when `signal` aborts. `restore`, `reset` and `stop` end it early.
   */
  advance(ms: number, options?: { readonly signal?: AbortSignal }): Promise<void>;
  snapshot(): Snapshot;
  currentRevision(): Promise<number>;
  /** Brings the state of a snapshot back: what came since is gone, and watchers see each difference as a change. */
  restore(snapshot: Snapshot): Promise<void>;
  /** Restores the state that the control plane started with. */
  reset(): Promise<void>;
  /**
   * Ends the controllers and the scheduler after `writes` more writes of theirs, as a crash does, and starts them anew.
   * Resolves when the new ones run.
   */
  crashControllersAfter(writes: number): Promise<void>;
  /** Leaves no timer, socket or promise behind. */
  stop(): Promise<void>;
}
