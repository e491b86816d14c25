import type { CompleteSpec } from '../model/settings/cluster-spec.ts';
import type { Installation } from './package-directory.ts';

/** What every driver knows about its cluster. */
export interface DriverOptions extends Installation {
  /** Identifies the cluster, and holds its files. */
  readonly stateDirectory: string;
  readonly spec: CompleteSpec;
}
