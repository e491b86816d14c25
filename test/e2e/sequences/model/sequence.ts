/** A sequence is plain data. Each of its steps has a defined result in every state, so any step can be left out. */
import type { KubernetesVersion } from '../../../../pkg/base/kubernetes-version.ts';
import type { FormerRelease } from './places.ts';

export const imageNames = ['app:1', 'app:2'] as const;
export type ImageName = (typeof imageNames)[number];

export interface Setup {
  readonly isQuick: boolean;
  readonly workers: number;
  readonly version: KubernetesVersion;
  readonly hasFastTimers: boolean;
  readonly hasIngress: boolean;
  /** The object that has the label `coxswain.io/keep-running`. */
  readonly exemptBy: 'pod' | 'workload' | 'namespace';
}

/** A change of one place. If the place is a file, `write` ignores `file`, and `remove` does nothing. */
export type Change =
  | {
      readonly action: 'write';
      readonly file: string;
      readonly text: string;
      readonly owner: string;
      readonly mode: string;
    }
  | { readonly action: 'remove'; readonly file: string }
  | { readonly action: 'chmod'; readonly owner: string; readonly mode: string };

/** The steps that only use the Kubernetes API. */
export type ApiStep =
  | { readonly kind: 'change-files'; readonly places: readonly string[]; readonly changes: readonly Change[] }
  | { readonly kind: 'set-object'; readonly name: string; readonly value: string | null }
  | { readonly kind: 'restart-container' | 'replace-pod'; readonly workload: 'db' | 'web' };

export interface Killable {
  /** Kills the command after this fraction of its usual time. The step then recovers as the manual says. */
  readonly killAt?: number;
}

/** The steps that change a cluster in place. */
export type Operation = Killable &
  (
    | { readonly kind: 'load'; readonly image: ImageName; readonly build: string }
    | { readonly kind: 'checkpoint' | 'rollback' | 'delete-checkpoint'; readonly name: string }
    | { readonly kind: 'stop-and-start'; readonly isForced?: boolean }
    | { readonly kind: 'add-worker' }
    | { readonly kind: 'change-version'; readonly version: KubernetesVersion }
    // The release creates the cluster, and runs the steps before this one.
    | { readonly kind: 'upgrade'; readonly from: FormerRelease }
  );

/** The steps after which the sequence goes on in a copy. */
export type Copy = Killable & { readonly kind: 'save-and-restore' | 'fork' };

export type Step = ApiStep | Operation | Copy;

export interface Sequence {
  readonly setup: Setup;
  readonly steps: readonly Step[];
}

export function creatingRelease({ steps }: Sequence): FormerRelease | undefined {
  return steps.find((step) => step.kind === 'upgrade')?.from;
}

export function describeStep({ kind, ...details }: Step): string {
  return Object.keys(details).length === 0 ? kind : `${kind} ${JSON.stringify(details)}`;
}
