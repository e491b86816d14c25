/** The result of checking one requirement of a driver. `coxswain doctor` prints these. */
export interface HostCheck {
  /** What was checked, such as "user namespaces". */
  readonly name: string;
  /** `failed`: the driver cannot start a cluster. `warning`: it can, but a feature is missing. */
  readonly status: 'ok' | 'warning' | 'failed';
  /** What was found, in one line. */
  readonly detail: string;
  /** What the user or an administrator can do about a warning or a failure. */
  readonly fix?: string;
}

/** Whether a driver with these results can start a cluster. */
export function isUsable(checks: readonly HostCheck[]): boolean {
  return checks.every(({ status }) => status !== 'failed');
}
