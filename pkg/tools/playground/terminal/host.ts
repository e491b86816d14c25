import type { Clock } from '../../../base/clock.ts';
import type { ExtendedTerminal } from '../../../kubectl/terminal.ts';

/** Access to a cluster's API server for one command. */
export type ClusterConnection = Pick<ExtendedTerminal, 'transport' | 'clock' | 'readOnly' | 'openSocket'>;

/** Stores one string across page loads. `save` throws if the storage is full. */
export interface HomeStorage {
  load(): string | undefined;
  save(text: string): void;
}

/** The services that a terminal needs from its environment: the dashboard, or a test. */
export interface TerminalHost {
  /** The clock for `sleep`, `watch` and `date`. */
  readonly clock: Clock;
  readonly storage: HomeStorage;
  /** Called for each command, because the dashboard's time cursor decides which state of the cluster it sees. */
  connect(): Promise<ClusterConnection>;
  /** Opens an editor. Resolves with the saved text, or with undefined if the user cancels or the signal aborts. */
  edit(title: string, text: string, signal: AbortSignal): Promise<string | undefined>;
  /** Called when a local port opens or closes. */
  onPortsChange?(): void;
}
