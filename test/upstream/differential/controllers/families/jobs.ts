import type { JsonObject } from '../../../../../pkg/base/json.ts';
import type { Dice } from '../../generate/dice.ts';
import {
  create,
  drawSteps,
  evict,
  type HistoryStep,
  type PodReport,
  remove,
  report,
  setSpec,
  setStatus,
  start,
  stop,
} from '../history.ts';
import { anyPod, labels, template, workloadEnding } from './shared-steps.ts';

function failureRule(dice: Dice, hasLimitPerIndex: boolean): JsonObject {
  const onExitCodes = {
    operator: dice.pick(['In', 'In', 'NotIn']),
    values: [dice.pick([1, 42, 143])],
    ...dice.some({ containerName: 'c' }),
  };
  return {
    action: dice.pick(['FailJob', 'Ignore', 'Count', hasLimitPerIndex ? 'FailIndex' : 'Ignore']),
    ...dice.pick<JsonObject>([{ onExitCodes }, { onPodConditions: [{ type: 'DisruptionTarget' }] }]),
  };
}

function indexedSpec(dice: Dice, completions: number): JsonObject {
  const allIndexes = completions > 1 ? `0-${completions - 1}` : '0';
  const rule = dice.pick<JsonObject>([
    { succeededCount: 1 },
    { succeededIndexes: '0' },
    { succeededIndexes: allIndexes, succeededCount: Math.min(2, completions) },
  ]);
  return { completionMode: 'Indexed', completions, ...dice.some({ successPolicy: { rules: [rule] } }) };
}

export function job(dice: Dice): readonly HistoryStep[] {
  const completions = dice.int(1, 4);
  const isIndexed = dice.chance(0.5);
  const restartsPods = dice.chance(0.25);
  const hasLimitPerIndex = isIndexed && !restartsPods && dice.chance(0.5);
  const limitPerIndex = {
    backoffLimitPerIndex: dice.int(0, 1),
    ...dice.some({ maxFailedIndexes: dice.int(0, 1) }, 0.4),
  };
  const podFailurePolicy = { rules: dice.list([1, 2], () => failureRule(dice, hasLimitPerIndex)) };
  const creation = create('Job', 'web', {
    spec: {
      template: template({ restartPolicy: restartsPods ? 'OnFailure' : 'Never' }),
      parallelism: dice.int(1, 3),
      ...(isIndexed ? indexedSpec(dice, completions) : dice.some({ completions }, 0.7)),
      ...(hasLimitPerIndex && limitPerIndex),
      ...(!restartsPods && dice.chance(0.45) ? { podFailurePolicy } : dice.some({ podReplacementPolicy: 'Failed' })),
      ...dice.some({ backoffLimit: dice.int(0, 3) }, 0.6),
      ...dice.some({ suspend: true, ttlSecondsAfterFinished: 0 }, 0.1),
    },
  });
  const failure = (): PodReport => {
    if (restartsPods) return { restarts: dice.int(1, 3) };
    return { phase: 'Failed', exitCode: dice.pick([1, 42]), isDisrupted: dice.chance(0.2) };
  };
  const resize = (size: number): HistoryStep =>
    setSpec('Job', 'web', { parallelism: size, ...(isIndexed && dice.some({ completions: size }, 0.5)) });
  const limit = (): JsonObject =>
    dice.pick([{ activeDeadlineSeconds: 1 }, { activeDeadlineSeconds: 3000 }, { backoffLimit: dice.int(0, 2) }]);
  const changes = drawSteps(dice, 9, [
    [3, () => start],
    [3, () => ({ do: 'stop', count: 1, exitCode: dice.pick([0, 143, 143]) })],
    [5, () => report(anyPod(dice), { phase: 'Succeeded' })],
    [5, () => report(anyPod(dice), failure())],
    [1, () => remove('Pod', anyPod(dice))],
    [1, () => evict(anyPod(dice))],
    [3, () => setSpec('Job', 'web', { suspend: dice.chance(0.5) })],
    [2, () => resize(dice.int(0, 4))],
    [1, () => setSpec('Job', 'web', limit())],
  ]);
  return [creation, start, ...changes, stop, ...workloadEnding(dice, 'Job', creation)];
}

const schedules = [
  '0 1 * * *',
  '30 2 * * *',
  '15 3 * * 1-5',
  '@daily',
  '@weekly',
  '0 0 1 * *',
  '0 0-4 * * *',
  '0 0 31 2 *',
];
const daySeconds = 86_400;

export function cronJob(dice: Dice): readonly HistoryStep[] {
  const jobSpec = { backoffLimit: 0, template: template({ restartPolicy: 'Never' }) };
  const jobTemplate = { metadata: { labels, annotations: { note: 'a' } }, spec: jobSpec };
  const concurrencyPolicies = ['Allow', 'Forbid', 'Replace'];
  const options = (): JsonObject => {
    const all = {
      concurrencyPolicy: dice.pick(concurrencyPolicies),
      startingDeadlineSeconds: dice.pick([10, 200_000, 9_000_000]),
      successfulJobsHistoryLimit: dice.int(0, 1),
      failedJobsHistoryLimit: dice.int(0, 1),
      timeZone: dice.pick(['Europe/Berlin', 'Etc/UTC']),
    };
    return dice.some(all, 0.35);
  };
  const creation = create('CronJob', 'web', {
    spec: {
      schedule: dice.pick(schedules),
      jobTemplate,
      concurrencyPolicy: dice.pick(concurrencyPolicies),
      ...options(),
    },
  });
  // An earlier `lastScheduleTime` makes a run due without a wait.
  const rewind = (): HistoryStep =>
    setStatus('CronJob', 'web', { lastScheduleTime: `$ago(${dice.pick([2, 9, 40, 400]) * daySeconds})` });
  const manual = {
    ownerReferences: [
      { apiVersion: 'batch/v1', kind: 'CronJob', name: 'web', uid: '$uid(CronJob/web)', controller: true },
    ],
    annotations: { 'cronjob.kubernetes.io/instantiate': 'manual' },
  };
  const changes = drawSteps(dice, 9, [
    [2, () => start],
    [1, () => stop],
    [2, rewind],
    [4, () => [setSpec('CronJob', 'web', { schedule: dice.pick(schedules) }), rewind()]],
    [3, () => report(anyPod(dice), { phase: 'Succeeded' })],
    [2, () => report(anyPod(dice), { phase: 'Failed', exitCode: 1 })],
    [2, () => setSpec('CronJob', 'web', dice.pick([{ suspend: true }, { suspend: false }, options()]))],
    [1, () => remove('Job', dice.int(0, 3), { propagationPolicy: 'Background' })],
    [2, () => create('Job', `manual${dice.int(0, 2)}`, { spec: jobSpec }, manual)],
  ]);
  return [creation, rewind(), ...changes, ...workloadEnding(dice, 'CronJob', creation)];
}
