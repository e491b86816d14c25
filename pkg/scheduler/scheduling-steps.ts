import type { SchedulingOutcome, Step, StepRecorder } from '../base/tracing/step.ts';
import { stepTimeMs } from '../base/tracing/step-scope.ts';
import type { Clock } from '../base/clock.ts';
import { keyOf } from '../client/resource.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import { allRejections } from './cycle.ts';
import type { PodExplanation } from './explanations.ts';
import type { Snapshot, WeightedPlugin } from './framework/framework.ts';

/** The maximum number of nodes in a reported step, which must stay small. */
const nodesMax = 200;

const stepOf = (key: string): Pick<Step, 'process' | 'source' | 'name' | 'object'> => ({
  process: 'kube-scheduler',
  source: 'pkg/scheduler/cycle.ts#scheduleOne',
  name: 'Scheduling',
  object: `pods/${key}`,
});

const few = <T>(entries: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(entries).slice(0, nodesMax));

/** Builds a step from a stored cycle, which has only the first rejection of each node. */
export function keptStep(key: string, { atMs, message, refusals, scores }: PodExplanation): Step {
  const first = Object.entries(refusals).map(([node, { plugin, reasons }]) => [node, { [plugin]: reasons }] as const);
  return {
    ...stepOf(key),
    at: atMs,
    tookMs: 0,
    verdict: { message, refusals: few(Object.fromEntries(first)), scores: few(scores) },
  };
}

interface Decision {
  readonly pod: Pod;
  readonly snapshot: Snapshot;
  readonly plugins: readonly WeightedPlugin[];
  readonly tookMs: number;
  readonly explanation: PodExplanation;
}

/** Records one cycle with all rejections of each node. A cycle stops at the first, so this runs the filters again. */
export function traceDecision(notes: StepRecorder, clock: Clock, decision: Decision): void {
  const { pod, snapshot, plugins, tookMs, explanation } = decision;
  const { message, scores } = explanation;
  const refusals: SchedulingOutcome['refusals'] = allRejections(pod, snapshot, plugins, nodesMax);
  notes.note({
    ...stepOf(keyOf(pod)),
    at: stepTimeMs(clock) - tookMs,
    tookMs,
    heard: Number(pod.metadata.resourceVersion ?? 0),
    verdict: { message, refusals, scores: few(scores) },
  });
}
