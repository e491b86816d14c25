import type { KubernetesVersion } from '../../base/kubernetes-version.ts';

export const defaultFaults = ['crash', 'lose', 'refuse', 'down', 'lag', 'relist', 'stale'] as const;
/** `skip` is optional, because an operator that never saw a state may rightly end up elsewhere. */
export const allFaults = [...defaultFaults, 'skip'] as const;
type FaultKind = (typeof allFaults)[number];

/** One version of the operator. */
export interface Release {
  /** The operator's command line. */
  readonly command: readonly string[];
  /** Files and directories to apply before the operator starts. */
  readonly install: readonly string[];
}

export interface CheckOptions extends Release {
  /** Objects to leave out of the installation, as KIND[/NAME]. */
  readonly skipInstall: readonly string[];
  /** The release to upgrade from. With it, the upgrade is checked instead of faults. */
  readonly upgradeFrom?: Release | undefined;
  /** A directory of manifests, or one manifest. */
  readonly steps: string;
  /** NAMESPACE/NAME. Without it, the operator is an admin. */
  readonly serviceAccount?: string | undefined;
  /** Conditions as CONDITION or STEP:CONDITION. */
  readonly waitFor: readonly string[];
  /** Fields to leave out of comparisons, as KIND[/NAME][:PATH]. */
  readonly ignore: readonly string[];
  /** Absent if the user chose none, which means the default faults and any that `only` names. */
  readonly faults?: readonly FaultKind[] | undefined;
  /** Runs only the plans whose IDs are or contain one of these. */
  readonly only: readonly string[];
  /** A file with rules for exec in pods. */
  readonly execRules?: string | undefined;
  readonly nodes: number;
  readonly kubernetesVersion?: KubernetesVersion | undefined;
  readonly webhookPort: number;
  readonly jobs: number;
  /** A step is over when no object has changed for this long. */
  readonly settleMs: number;
  /** The same for the rerun that confirms a finding. */
  readonly confirmMs: number;
  /** The directory for the recordings and logs of findings. */
  readonly recordings: string;
}

/** The check could not run. The message names the cause and, where possible, the fix. */
export class CheckError extends Error {
  override readonly name = 'CheckError';
}
