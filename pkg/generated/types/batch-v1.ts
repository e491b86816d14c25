// Generated from proto/. Do not edit.
import type { ObjectReference, PodTemplateSpec } from './core-v1.ts';
import type { LabelSelector, ListMeta, ObjectMeta, Time } from './meta-v1.ts';
import type { WorkloadPodGroupDisruptionMode, WorkloadPodGroupResourceClaim, WorkloadPodGroupSchedulingConstraints, WorkloadPodGroupSchedulingPolicy } from './scheduling-v1alpha3.ts';

/** Creates Jobs on a schedule. */
export type CronJob = {
  readonly apiVersion: 'batch/v1';
  readonly kind: 'CronJob';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: CronJobSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: CronJobStatus;
};

/** A list of CronJob objects. */
export type CronJobList = {
  readonly apiVersion: 'batch/v1';
  readonly kind: 'CronJobList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly CronJob[];
};

export type CronJobSpec = {
  /** When, as five cron fields: minute, hour, day of month, month, day of week. */
  readonly schedule: string;
  /** Name of the time zone; the controller manager's when absent. */
  readonly timeZone?: string | undefined;
  /** How late a missed run may still start. */
  readonly startingDeadlineSeconds?: number | undefined;
  /** Allow (the default), Forbid skips while one runs, Replace ends it. */
  readonly concurrencyPolicy?: 'Allow' | 'Forbid' | 'Replace' | undefined;
  /** While true, no jobs are made. */
  readonly suspend?: boolean | undefined;
  /** The job to make. */
  readonly jobTemplate: JobTemplateSpec;
  /** How many finished jobs are kept; 3 by default. */
  readonly successfulJobsHistoryLimit?: number | undefined;
  /** How many failed jobs are kept; 1 by default. */
  readonly failedJobsHistoryLimit?: number | undefined;
};

export type CronJobStatus = {
  readonly active?: readonly ObjectReference[] | undefined;
  readonly lastScheduleTime?: Time | undefined;
  readonly lastSuccessfulTime?: Time | undefined;
};

/** Runs pods until enough of them have succeeded. */
export type Job = {
  readonly apiVersion: 'batch/v1';
  readonly kind: 'Job';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: JobSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: JobStatus;
};

export type JobCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Time of the last check. */
  readonly lastProbeTime?: Time | undefined;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A list of Job objects. */
export type JobList = {
  readonly apiVersion: 'batch/v1';
  readonly kind: 'JobList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Job[];
};

export type JobSchedulingConfiguration = {
  readonly schedulingPolicy?: WorkloadPodGroupSchedulingPolicy | undefined;
  readonly schedulingConstraints?: WorkloadPodGroupSchedulingConstraints | undefined;
  readonly disruptionMode?: WorkloadPodGroupDisruptionMode | undefined;
  readonly resourceClaims?: readonly WorkloadPodGroupResourceClaim[] | undefined;
};

export type JobSpec = {
  /** How many pods run at the same time. */
  readonly parallelism?: number | undefined;
  /** How many pods must succeed. */
  readonly completions?: number | undefined;
  /** Ends the job this long after its start. */
  readonly activeDeadlineSeconds?: number | undefined;
  readonly podFailurePolicy?: PodFailurePolicy | undefined;
  readonly successPolicy?: SuccessPolicy | undefined;
  /** Failures after which the job has failed; 6 by default. */
  readonly backoffLimit?: number | undefined;
  readonly backoffLimitPerIndex?: number | undefined;
  readonly maxFailedIndexes?: number | undefined;
  readonly selector?: LabelSelector | undefined;
  readonly manualSelector?: boolean | undefined;
  /** The pod to run; its restartPolicy is OnFailure or Never. */
  readonly template: PodTemplateSpec;
  /** Deletes the job this long after its end. */
  readonly ttlSecondsAfterFinished?: number | undefined;
  /** NonIndexed (the default), or Indexed to number the pods. */
  readonly completionMode?: 'Indexed' | 'NonIndexed' | undefined;
  /** While true, no pods run. */
  readonly suspend?: boolean | undefined;
  readonly podReplacementPolicy?: 'Failed' | 'TerminatingOrFailed' | undefined;
  readonly managedBy?: string | undefined;
  /** Schedules the pods of the Job as a group. */
  readonly scheduling?: JobSchedulingConfiguration | undefined;
};

export type JobStatus = {
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly JobCondition[] | undefined;
  readonly startTime?: Time | undefined;
  readonly completionTime?: Time | undefined;
  readonly active?: number | undefined;
  readonly succeeded?: number | undefined;
  readonly failed?: number | undefined;
  readonly terminating?: number | undefined;
  readonly completedIndexes?: string | undefined;
  readonly failedIndexes?: string | undefined;
  readonly uncountedTerminatedPods?: UncountedTerminatedPods | undefined;
  readonly ready?: number | undefined;
};

export type JobTemplateSpec = {
  readonly metadata?: ObjectMeta | undefined;
  /** Specification of the jobs. */
  readonly spec?: JobSpec | undefined;
};

export type PodFailurePolicy = {
  /** The first rule that fits a failed pod decides. */
  readonly rules: readonly PodFailurePolicyRule[];
};

export type PodFailurePolicyOnExitCodesRequirement = {
  /** One container; all when absent. */
  readonly containerName?: string | undefined;
  /** In or NotIn. */
  readonly operator: 'In' | 'NotIn';
  /** The exit codes. */
  readonly values: readonly number[];
};

export type PodFailurePolicyOnPodConditionsPattern = {
  readonly type: string;
  readonly status?: string | undefined;
};

export type PodFailurePolicyRule = {
  /** FailJob, FailIndex, Ignore or Count. */
  readonly action: 'Count' | 'FailIndex' | 'FailJob' | 'Ignore';
  /** Fits by the exit codes of containers. */
  readonly onExitCodes?: PodFailurePolicyOnExitCodesRequirement | undefined;
  /** Fits by conditions of the pod. */
  readonly onPodConditions?: readonly PodFailurePolicyOnPodConditionsPattern[] | undefined;
  /** Identifies the rule in the reason of a failed Job. */
  readonly name?: string | undefined;
};

export type SuccessPolicy = {
  /** The job has succeeded as soon as one of these holds. */
  readonly rules: readonly SuccessPolicyRule[];
};

export type SuccessPolicyRule = {
  /** Indexes that must have succeeded, as in 0,2-4. */
  readonly succeededIndexes?: string | undefined;
  /** Number of pods that must match. */
  readonly succeededCount?: number | undefined;
};

export type UncountedTerminatedPods = {
  readonly succeeded?: readonly string[] | undefined;
  readonly failed?: readonly string[] | undefined;
};
