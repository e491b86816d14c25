import type { ApiClient } from '../../../pkg/client/api-client.ts';
import type { Meter } from './meter.ts';

/** One side of a comparison of startups. */
export interface Contender {
  readonly meter: Meter;
  readonly kubeconfig: string;
  /** Resolves with the administrator's client when the command has returned. `flags` are those of `coxswain create`. */
  create(flags: readonly string[]): Promise<ApiClient>;
  /** Deletes the cluster. */
  close(): Promise<void>;
}
