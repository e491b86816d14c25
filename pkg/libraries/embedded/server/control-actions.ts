import type { ControlPlane } from '../control-plane.ts';
import type { ActiveFaults } from './active-faults.ts';
import type { RequestLog } from './request-log.ts';

/** The operations behind the control API. Methods that take a name return false if it is unknown. */
export interface ControlActions {
  readonly controlPlane: Pick<ControlPlane, 'faults' | 'exec'>;
  readonly activeFaults: ActiveFaults;
  readonly requestLog: RequestLog;
  /** Restores the state from the moment when the control plane became ready. */
  reset(): Promise<void>;
  /** Returns the current state as an etcd snapshot. */
  save(): Promise<Buffer>;
  /** Replaces all objects with those of a saved state, and returns the skipped ones. Throws 400 for an invalid file. */
  load(bytes: Buffer): Promise<readonly string[]>;
  /** Takes an in-memory snapshot and returns its name. */
  takeSnapshot(): string;
  restoreSnapshot(name: string): Promise<boolean>;
  deleteSnapshot(name: string): boolean;
  fork(): Promise<{ readonly name: string; readonly controlPlane: Pick<ControlPlane, 'url' | 'kubeconfig'> }>;
  stopFork(name: string): Promise<boolean>;
  /** Resolves to the new time. Throws 400 if the clock is not virtual. */
  advance(ms: number, signal: AbortSignal): Promise<number>;
  /** Schedules a crash of the controllers, without waiting for it. */
  crashControllers(writes: number): void;
  /** Adds a fake node and returns its name, which defaults to the first free node-N. */
  addNode(name?: string): Promise<string>;
  removeNode(name: string): Promise<void>;
}
