import type { Advice } from '../../base/advice.ts';

/** The result of checking one requirement of a driver. `coxswain doctor` prints these. */
export interface HostCheck {
  /** The name of the check, such as "user namespaces". */
  readonly name: string;
  /** `failed`: the driver cannot start a cluster. `warning`: it can, but a feature is missing. */
  readonly status: 'ok' | 'warning' | 'failed';
  /** The result, in one line. */
  readonly detail: string;
  /** The suggested fix for a warning or a failure. */
  readonly fix?: Advice;
}

/** Whether a driver with these results can start a cluster. */
export function isUsable(checks: readonly HostCheck[]): boolean {
  return checks.every(({ status }) => status !== 'failed');
}
