/**
 * Validation of a Job's status: a finished Job stays finished and has no running pods, and its counts only grow. Most
 * rules apply only to changed fields, so that an invalid old status does not block unrelated updates.
 */
import type { Job, JobStatus } from '../../../generated/types/batch-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { duplicate, invalid, invalidHidden, nonNegative, required } from '../../field-errors.ts';
import { findCondition, isConditionTrue } from '../../meta/conditions.ts';
import { parseTime } from '../../meta/time.ts';
import { structValue } from '../../struct-text.ts';
import { commonIndex, countIndexes } from './indexes.ts';
import { sameTyped } from '../../../base/same-json.ts';

const finals = ['Complete', 'Failed', 'FailureTarget', 'SuccessCriteriaMet'] as const;
type Final = (typeof finals)[number];

interface Side {
  readonly status: JobStatus;
  readonly is: Readonly<Record<Final, boolean>>;
  readonly finished: boolean;
}

function sideOf({ status = {} }: Job): Side {
  // A type can occur several times.
  const held = (status.conditions ?? []).filter((condition) => condition.status === 'True').map(({ type }) => type);
  const is = Object.fromEntries(finals.map((type) => [type, held.includes(type)])) as Side['is'];
  return { status, is, finished: is.Complete || is.Failed };
}

export function jobStatusErrors(job: Job, old: Job): readonly FieldError[] {
  const [next, before] = [sideOf(job), sideOf(old)];
  return [
    ...['active', 'succeeded', 'failed', 'ready', 'terminating'].flatMap((name) =>
      nonNegative(`status.${name}`, next.status[name as 'active']),
    ),
    ...uncountedErrors(next.status),
    ...conditionErrors(job, next, before),
    ...timeErrors(job, next, before),
    ...podErrors(next, before),
    ...indexErrors(job, next.status, before.status),
    ...changeErrors(job, next, before),
  ];
}

function uncountedErrors({ uncountedTerminatedPods: pods }: JobStatus): readonly FieldError[] {
  const seen = new Set<string>();
  return (['succeeded', 'failed'] as const).flatMap((name) =>
    (pods?.[name] ?? []).flatMap((uid, index) => {
      const field = `status.uncountedTerminatedPods.${name}[${String(index)}]`;
      if (uid === '') return [invalid(field, uid, 'must not be empty')];
      if (seen.has(uid)) return [duplicate(field, uid)];
      seen.add(uid);
      return [];
    }),
  );
}

function conditionErrors(job: Job, { is, status }: Side, before: Side): readonly FieldError[] {
  const changed = (...types: readonly Final[]): boolean => types.some((type) => is[type] !== before.is[type]);
  const rules: readonly (readonly [boolean, string])[] = [
    [is.Complete && is.Failed && changed('Complete', 'Failed'), 'cannot set Complete=True and Failed=true conditions'],
    [
      is.Complete && is.FailureTarget && changed('Complete', 'FailureTarget'),
      'cannot set Complete=True and FailureTarget=true conditions',
    ],
    [
      is.Failed && !is.FailureTarget && (changed('Failed') || status.failedIndexes !== before.status.failedIndexes),
      'cannot set Failed=True condition without the FailureTarget=true condition',
    ],
    [
      is.Complete && !is.SuccessCriteriaMet && changed('Complete', 'SuccessCriteriaMet'),
      'cannot set Complete=True condition without the SuccessCriteriaMet=true condition',
    ],
    [is.SuccessCriteriaMet && is.Failed, 'cannot set SuccessCriteriaMet=True and Failed=true conditions'],
    [is.SuccessCriteriaMet && is.FailureTarget, 'cannot set SuccessCriteriaMet=True and FailureTarget=true conditions'],
    [
      job.spec.successPolicy !== undefined && is.Complete && !is.SuccessCriteriaMet,
      'cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True',
    ],
    ...(['Failed', 'Complete', 'FailureTarget'] as const).map(
      (type) => [before.is[type] && !is[type], `cannot disable the terminal ${type}=True condition`] as const,
    ),
    [before.is.SuccessCriteriaMet && !is.SuccessCriteriaMet, 'cannot disable the SuccessCriteriaMet=True condition'],
    [
      before.is.Complete && !before.is.SuccessCriteriaMet && is.SuccessCriteriaMet,
      'cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions',
    ],
  ];
  return rules.filter(([broken]) => broken).map(([, detail]) => invalidHidden('status.conditions', detail));
}

function timeErrors(job: Job, next: Side, before: Side): readonly FieldError[] {
  const { startTime: start, completionTime: end } = next.status;
  const [startChanged, endChanged] = [start !== before.status.startTime, end !== before.status.completionTime];
  const errors: FieldError[] = [];
  if (endChanged || next.is.Complete !== before.is.Complete) {
    if (end !== undefined && !next.is.Complete)
      errors.push(
        invalid('status.completionTime', end, 'cannot set completionTime when there is no Complete=True condition'),
      );
    if (end === undefined && next.is.Complete)
      errors.push(required('status.completionTime', 'completionTime is required for Complete jobs'));
  }
  if ((startChanged || endChanged) && (parseTime(end) ?? Infinity) < (parseTime(start) ?? -Infinity))
    errors.push(invalid('status.completionTime', end, 'must be equal to or after `startTime`'));
  const neverRuns = job.spec.suspend === true && job.spec.completions === 0;
  if (next.finished && start === undefined && !neverRuns && (startChanged || !before.finished))
    errors.push(required('status.startTime', 'startTime is required for finished job'));
  if (endChanged && end !== undefined && before.status.completionTime !== undefined)
    errors.push(invalid('status.completionTime', end, 'field is immutable'));
  const resumes =
    isConditionTrue(before.status.conditions, 'Suspended') &&
    findCondition(next.status.conditions, 'Suspended')?.status === 'False';
  if (startChanged && before.status.startTime !== undefined && job.spec.suspend !== true && !resumes)
    errors.push(invalid('status.startTime', start, 'field is immutable for unsuspended job once set'));
  return errors;
}

/** A finished Job has no active, terminating or uncounted pods. */
function podErrors({ status, finished }: Side, before: Side): readonly FieldError[] {
  const { active = 0, ready, terminating = 0, uncountedTerminatedPods: uncounted } = status;
  const changed = (name: keyof JobStatus): boolean => !sameTyped(status[name], before.status[name]);
  const ends = (name: keyof JobStatus): boolean => finished && (!before.finished || changed(name));
  const errors: FieldError[] = [];
  if (active > 0 && ends('active'))
    errors.push(invalid('status.active', active, 'active>0 is invalid for finished job'));
  if ((uncounted?.succeeded ?? []).length + (uncounted?.failed ?? []).length > 0 && ends('uncountedTerminatedPods')) {
    errors.push(
      invalid(
        'status.uncountedTerminatedPods',
        structValue('io.k8s.api.batch.v1.UncountedTerminatedPods', uncounted),
        'must be empty for finished job',
      ),
    );
  }
  if (terminating > 0 && ends('terminating'))
    errors.push(invalid('status.terminating', terminating, 'terminating>0 is invalid for finished job'));
  if (ready !== undefined && ready > active && (changed('ready') || changed('active')))
    errors.push(invalid('status.ready', ready, 'cannot set more ready pods than active'));
  return errors;
}

function indexErrors({ spec }: Job, status: JobStatus, before: JobStatus): readonly FieldError[] {
  const { completedIndexes: completed = '', failedIndexes: failed } = status;
  const { completions, backoffLimitPerIndex, completionMode } = spec;
  const [completedChanged, failedChanged] = [
    completed !== (before.completedIndexes ?? ''),
    failed !== before.failedIndexes,
  ];
  const errors: FieldError[] = [];
  const check = (name: string, text: string): void => {
    const counted = countIndexes(text, completions ?? 0);
    if (typeof counted === 'string') errors.push(invalid(`status.${name}`, text, `error parsing ${name}: ${counted}`));
  };
  if (completedChanged && completions !== undefined) check('completedIndexes', completed);
  if (failedChanged && failed !== undefined && completions !== undefined && backoffLimitPerIndex !== undefined)
    check('failedIndexes', failed);
  if (completedChanged && completed !== '' && completionMode !== 'Indexed')
    errors.push(
      invalid(
        'status.completedIndexes',
        completed,
        'cannot set non-empty completedIndexes when non-indexed completion mode',
      ),
    );
  if (failedChanged && failed !== undefined && backoffLimitPerIndex === undefined)
    errors.push(
      invalid('status.failedIndexes', failed, 'cannot set non-null failedIndexes when backoffLimitPerIndex is null'),
    );
  const common =
    (completedChanged || failedChanged) && failed !== undefined && completions !== undefined
      ? commonIndex(completed, failed, completions)
      : undefined;
  return common === undefined
    ? errors
    : [
        ...errors,
        invalid(
          'status.failedIndexes',
          failed,
          `failedIndexes and completedIndexes overlap at index: ${String(common)}`,
        ),
      ];
}

/** Counters may not decrease, except `succeeded` of an indexed Job whose completions were reduced. */
function changeErrors({ spec }: Job, { status }: Side, before: Side): readonly FieldError[] {
  const errors: FieldError[] = [];
  const less = (name: 'failed' | 'succeeded'): boolean => (status[name] ?? 0) < (before.status[name] ?? 0);
  if (less('failed')) errors.push(invalid('status.failed', status.failed ?? 0, 'cannot decrease the failed counter'));
  const shrinks = spec.completionMode === 'Indexed' && spec.completions === spec.parallelism;
  if (less('succeeded') && !shrinks)
    errors.push(invalid('status.succeeded', status.succeeded ?? 0, 'cannot decrease the succeeded counter'));
  return errors;
}
