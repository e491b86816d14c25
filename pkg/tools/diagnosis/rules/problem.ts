import { podCondition } from '../../../api/pod.ts';
import type { ContainerStatus } from '../../../generated/types/core-v1.ts';
import type { ObjectId } from '../../history/change.ts';
import type { Text } from '../model/language.ts';
import type { Model } from '../model/model.ts';
import type { Related } from '../model/related.ts';
import type { Severity } from '../model/severity.ts';
import type { Workload } from '../model/workloads.ts';
import { crashingSince } from './failing-since.ts';

/** The command of a probe or lifecycle hook. */
export interface Handler {
  /** Such as `readinessProbe`. */
  readonly field: string;
  readonly command: readonly string[];
}

/** One root cause, regardless of how many pods it affects. Commands are built by `kubectlCommand`. */
export interface Problem {
  /** Identifies the cause and the affected object. It is stable for as long as the problem lasts. */
  readonly key: string;
  /** The affected object: usually a workload, otherwise a Service, a node or any other object. */
  readonly workload: ObjectId;
  /** A pod that shows the problem. */
  readonly pod?: ObjectId | undefined;
  /** The container whose log is relevant. */
  readonly container?: string | undefined;
  /** True if the relevant log is that of the container's previous run. */
  readonly previousLog?: boolean;
  /**
   * Set if the container's log and spec may show more. The rule explains only a `symptom`, such as an exit code, or a
   * `mechanism`, such as a probe that fails.
   */
  readonly explains?: 'symptom' | 'mechanism' | undefined;
  /** The probe or hook whose output is in `message`. */
  readonly handler?: Handler | undefined;
  /** The Kubernetes term for the problem, such as CrashLoopBackOff. */
  readonly reason: string;
  readonly severity: Severity;
  /** The reason followed by a short explanation, without backticks or a final period. */
  readonly sentence: Text;
  /** The details and the impact. */
  readonly reasoning: Text;
  /** A fix that is certain to remove the cause. */
  readonly command?: string | undefined;
  /** A fix that depends on the user's intent. It may contain a `<PLACEHOLDER>`. */
  readonly suggestion?: string | undefined;
  /** A read-only command that shows more. */
  readonly nextStep: string | undefined;
  /** The message of the component that reported the problem. */
  readonly message: string;
  /** The objects whose changes and events are relevant. */
  readonly evidence: readonly ObjectId[];
  /** When the problem began according to the objects' timestamps, in milliseconds since the epoch. */
  readonly since: number | undefined;
}

/** The part of a problem that explains it. */
export type Explanation = Pick<Problem, 'reason' | 'severity' | 'sentence' | 'reasoning' | 'command' | 'suggestion'>;

/** The input of every rule. */
export interface Context extends Model {
  /** The time on the cluster's clock, in milliseconds since the epoch. */
  readonly now: number;
  /** How long an object may take to start or terminate before that counts as a problem. */
  readonly graceMs: number;
  /** The resources that could not be listed. Rules must not conclude that one of their objects is missing. */
  readonly unlisted: ReadonlySet<string>;
  /** True if the pods of other namespaces are unknown. */
  readonly isPartial: boolean;
  readonly related: Related;
  /** Selects the workloads whose logs and ConfigMaps are checked although their pods are ready. */
  readonly inspects?: ((workload: Workload) => boolean) | undefined;
}

/** Checks one workload for one cause. */
export type WorkloadRule = (workload: Workload, context: Context) => Problem | undefined;

export type PodOfWorkload = Workload['pods'][number];

export const text = (en: string, ko: string): Text => ({ en, ko });

/** Returns an error's reason and sentence. The reason is not translated, because kubectl prints it in English. */
export const summary = (reason: string, en: string, ko: string): Pick<Problem, 'reason' | 'severity' | 'sentence'> => ({
  reason,
  severity: 'error',
  sentence: text(`${reason}: ${en}`, `${reason}: ${ko}`),
});

export function joined(...texts: readonly (Text | undefined | false)[]): Text {
  const given = texts.filter((one) => typeof one === 'object');
  return text(given.map(({ en }) => en).join(' '), given.map(({ ko }) => ko).join(' '));
}

/** Formats values as a list of code spans. */
export const codeList = (values: readonly (string | number)[]): string =>
  values.map((value) => `\`${value}\``).join(', ');

/** Returns the workload as a kubectl operand, such as `deployment/api`. */
export const target = ({ kind, name }: Pick<Workload, 'kind' | 'name'>): string => `${kind.toLowerCase()}/${name}`;

export function timeOf(timestamp: string | undefined | null): number | undefined {
  const time = Date.parse(timestamp ?? '');
  return Number.isNaN(time) ? undefined : time;
}

/** Reports whether the grace period, plus `extraMs`, has passed since a time. */
export const hasLasted = ({ now, graceMs }: Context, since: number | undefined, extraMs = 0): boolean =>
  since !== undefined && now - since >= graceMs + extraMs;

/** Reports whether a time is within the last `windowMs`, by default ten minutes. */
export const isRecent = ({ now }: Context, time: number | undefined, windowMs = 600_000): boolean =>
  time !== undefined && now - time <= windowMs;

/** Returns when a pod's Ready condition last changed, or when the pod was created. */
export const readinessChangedAt = ({ pod }: PodOfWorkload): number | undefined =>
  timeOf(podCondition(pod, 'Ready')?.lastTransitionTime ?? pod.metadata.creationTimestamp);

/** Returns when a pod began to fail. A crashing container is ready after each restart, which resets the condition. */
function failingSince(pod: PodOfWorkload): number | undefined {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.pod.status ?? {};
  const changedAt = readinessChangedAt(pod);
  const lastExitAt = ({ state, lastState }: ContainerStatus): number =>
    timeOf((state?.terminated ?? lastState?.terminated)?.finishedAt) ?? 0;
  const crashes = [...initContainerStatuses, ...containerStatuses]
    .filter((status) => status.restartCount > 0 && lastExitAt(status) >= (changedAt ?? 0) - 600_000)
    .flatMap((status) => crashingSince(status, pod.pod) ?? []);
  return crashes.length === 0 ? changedAt : Math.min(changedAt ?? Infinity, ...crashes);
}

/** Returns the fields that are common to all problems of a pod. */
export function podFields(
  pod: PodOfWorkload,
  { id }: Workload,
): Pick<Problem, 'workload' | 'pod' | 'evidence' | 'since'> {
  const sets = (pod.pod.metadata.ownerReferences ?? [])
    .filter(({ kind }) => kind === 'ReplicaSet')
    .map(({ name }) => `replicasets.apps/${pod.pod.metadata.namespace ?? ''}/${name}`);
  const evidence = [pod.id, ...sets, ...(id === pod.id ? [] : [id])];
  return { workload: id, pod: pod.id, evidence, since: failingSince(pod) };
}
