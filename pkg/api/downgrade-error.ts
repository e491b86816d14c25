import type { KubernetesVersion } from '../base/kubernetes-version.ts';
import { OptionError } from '../base/option-error.ts';

/** The objects that an earlier Kubernetes version cannot hold. */
export interface DataLoss {
  readonly count: number;
  /** One line for each of the first objects, with the kind, the name and the reason. */
  readonly objects: readonly string[];
}

/** GET with `?to=VERSION` returns the DataLoss of a downgrade. Only versions that can be downgraded serve it. */
export const downgradeCheckPath = '/debug/downgrade';

/** A downgrade was refused before anything changed, because it would lose data. */
export class DowngradeError extends OptionError {
  override readonly name = 'DowngradeError';
  /** The message without the fix. */
  readonly problem: string;
  readonly fix: string;
  constructor(from: KubernetesVersion, to: KubernetesVersion, { count, objects }: DataLoss) {
    const lines = count > objects.length ? [...objects, `and ${count - objects.length} more`] : objects;
    const problem = [`cannot downgrade from Kubernetes ${from} to ${to} without losing data:`, ...lines].join('\n  ');
    const fix = `keep using ${from}, or delete these objects or remove these fields with ${from} and try again`;
    super(`${problem}\nNothing was changed; ${fix}`);
    this.problem = problem;
    this.fix = fix;
  }
}
