import type { ObjectId } from '../../recording/history/change.ts';
import type { Text } from '../model/language.ts';
import type { Model } from '../model/model.ts';
import type { Workload } from '../model/workloads.ts';

/** One cause for which something does not run, however many pods it stops. */
export interface Problem {
  /** Names the cause and what it stops; the same as long as the trouble lasts. */
  readonly key: string;
  /** What it stops: a workload, or a Service or a machine where no workload is to blame. */
  readonly workload: ObjectId;
  /** A pod that shows it. */
  readonly pod?: ObjectId;
  /** One sentence without Kubernetes' words, and without backticks. It stands beside the name of what is stopped: "it". */
  readonly sentence: Text;
  /** What follows from it, and how one sees that. */
  readonly reasoning: Text;
  /** The fix, built by `kubectlCommand`. Absent if the fix depends on what the user intended. */
  readonly command?: string | undefined;
  /** The server's own words. */
  readonly message: string;
  /** Objects whose changes and events show it. */
  readonly evidence: readonly ObjectId[];
  /** Since when, by the objects' own times: milliseconds since 1970, whole seconds. */
  readonly since: number | undefined;
  /** The container whose last words say more. */
  readonly container?: string;
}

/**
 * Looks for one cause in one workload. The answer is kept until the workload changes, or anything of the cluster that is
 * neither a workload, a pod nor a Service: those of others are not to be looked at, except for a pod without a machine.
 */
export type Cause = (workload: Workload, model: Model) => Problem | undefined;

export type PodOfWorkload = Workload['pods'][number];

/** `deployment/api`, as kubectl's commands take it. */
export const target = ({ kind, name }: Pick<Workload, 'kind' | 'name'>): string => `${kind.toLowerCase()}/${name}`;

export const timeOf = (text: string | undefined | null): number | undefined => {
  const time = Date.parse(text ?? '');
  return Number.isNaN(time) ? undefined : time;
};

/** What is the same in each trouble that a pod shows. */
export function shownBy(pod: PodOfWorkload, { id }: Workload): Pick<Problem, 'workload' | 'pod' | 'evidence'> {
  const owners = pod.pod.metadata.ownerReferences ?? [];
  const sets = owners
    .filter(({ kind }) => kind === 'ReplicaSet')
    .map(({ name }) => `replicasets.apps/${pod.pod.metadata.namespace ?? ''}/${name}`);
  return { workload: id, pod: pod.id, evidence: [pod.id, ...sets, ...(id === pod.id ? [] : [id])] };
}
