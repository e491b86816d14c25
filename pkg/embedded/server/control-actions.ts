import type { ControlPlane } from '../../../pkg/embedded/control-plane.ts';

/** What the HTTP API asks of a control plane. False means that there is nothing of that name. */
export interface ControlActions {
  readonly controlPlane: Pick<ControlPlane, 'faults'>;
  /** Brings back what was there when clients could first use it. */
  reset(): Promise<void>;
  /** The present state as a file. */
  save(): Promise<Buffer>;
  /** Replaces all objects by those of a saved state. Returns what was left out. Throws 400 when it cannot be read. */
  load(bytes: Buffer): Promise<readonly string[]>;
  /** Returns the name under which the present state is kept. */
  keep(): string;
  restoreKept(name: string): Promise<boolean>;
  forget(name: string): boolean;
  fork(): Promise<{ readonly name: string; readonly controlPlane: Pick<ControlPlane, 'url' | 'kubeconfig'> }>;
  endFork(name: string): Promise<boolean>;
  /** Resolves to the new time. Throws 400 without virtual time. */
  advance(ms: number, signal: AbortSignal): Promise<number>;
  holdWatches(resource: string): void;
  releaseWatches(resource: string): boolean;
  /** Does not wait for the crash. */
  crashControllers(writes: number): void;
  /** Returns its name: the first node-N that is free, unless one is given. */
  addNode(name?: string): Promise<string>;
  removeNode(name: string): Promise<void>;
}
