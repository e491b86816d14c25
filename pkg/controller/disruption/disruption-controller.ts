import { controllerOf } from '../../api/meta/accessors.ts';
import { formatTime } from '../../api/meta/time.ts';
import { selectorMatches } from '../../api/selectors/label-selector.ts';
import { errorMessage } from '../../base/errors.ts';
import { runServices } from '../../base/lifecycle.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import { keyOf } from '../../client/resource.ts';
import { podDisruptionBudgets, pods } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { PodDisruptionBudget, PodDisruptionBudgetStatus } from '../../generated/types/policy-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { equalStatus } from '../equal-status.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';
import {
  budgetStatus,
  evictionsOf,
  expectation,
  failedStatus,
  healthyCount,
  needsScale,
  unmanagedMessage,
} from './budget.ts';
import { ExpectedScale, type Scaled } from './expected-scale.ts';
import { staleDisruptions } from './stale-disruptions.ts';

const name = 'disruption-controller';

/** Keeps the status of PodDisruptionBudgets up to date for the eviction API. */
export const disruptionController: ControllerFactory = (context) => {
  const { clock } = context;
  const budgets = context.informers.informer(podDisruptionBudgets);
  const podInformer = context.informers.informer(pods);
  const expectedScale = new ExpectedScale(context);
  const recorder = context.recorder('controllermanager');

  const selected = ({ metadata, spec }: PodDisruptionBudget): readonly Pod[] => {
    const selector = spec?.selector;
    return selector === undefined
      ? []
      : podInformer.list(metadata.namespace).filter((pod) => selectorMatches(selector, pod.metadata.labels));
  };

  /** Throws when the number of expected pods is unknown. */
  const compute = async (
    budget: PodDisruptionBudget,
    signal: AbortSignal,
  ): Promise<{ readonly status: PodDisruptionBudgetStatus; readonly recheckMs: number | undefined }> => {
    const all = selected(budget);
    const { spec = {} } = budget;
    if (all.length === 0)
      recorder.record(budget, { type: 'Normal', reason: 'NoPods', message: 'No matching pods found' });
    const expectedPods = needsScale(spec) ? await expectedScale.of(all, signal) : all.length;
    if (needsScale(spec) && all.some((pod) => controllerOf(pod) === undefined))
      recorder.record(budget, {
        type: 'Warning',
        reason: 'UnmanagedPods',
        message: unmanagedMessage(spec.selector ?? {}),
      });
    const nowMs = clock.nowMs();
    const { disruptedPods, overdue, recheckMs } = evictionsOf(budget, all, nowMs);
    for (const pod of overdue) {
      const { namespace = '' } = budget.metadata;
      // Upstream's message has the namespace in place of the PDB's name.
      const message = `Pod was expected by PDB ${namespace}/${namespace} to be deleted but it wasn't`;
      recorder.record(pod, { type: 'Warning', reason: 'NotDeleted', message });
    }
    const counts = { ...expectation(spec, expectedPods), currentHealthy: healthyCount(all, disruptedPods, nowMs) };
    return { status: budgetStatus(budget, { ...counts, disruptedPods }, formatTime(nowMs)), recheckMs };
  };

  const loop = new ControllerLoop(context, {
    name,
    waitFor: [budgets, podInformer, ...expectedScale.informers],
    reconcile: async (key, signal) => {
      const budget = budgets.get(key);
      if (budget === undefined) return undefined;
      const { status, recheckMs } = await compute(budget, signal).catch((err: unknown) => {
        if (signal.aborted) throw err;
        const message = errorMessage(err);
        recorder.record(budget, {
          type: 'Warning',
          reason: 'CalculateExpectedPodCountFailed',
          message: `Failed to calculate the number of expected pods: ${message}`,
        });
        return { status: failedStatus(budget, message, formatTime(clock.nowMs())), recheckMs: undefined };
      });
      await write(context, budget, status, signal);
      // An eviction expires just after its deadline.
      return recheckMs === undefined ? undefined : { requeueAfterMs: recheckMs + 1 };
    },
  });
  enqueueChanges(budgets, loop.queue, keyOf);
  const enqueueFor = (pod: Pod): void => {
    for (const budget of budgets.list(pod.metadata.namespace)) {
      if (budget.spec?.selector !== undefined && selectorMatches(budget.spec.selector, pod.metadata.labels))
        loop.queue.add(keyOf(budget));
    }
  };
  podInformer.onChange(({ object, previous }) => {
    enqueueFor(object);
    if (previous !== undefined) enqueueFor(previous);
  });
  for (const informer of expectedScale.informers) {
    informer.onChange(({ object, previous }) => {
      if ((object as Scaled).spec?.replicas === (previous as Scaled | undefined)?.spec?.replicas) return;
      for (const budget of budgets.list(object.metadata.namespace))
        if (needsScale(budget.spec ?? {})) loop.queue.add(keyOf(budget));
    });
  }
  const stale = staleDisruptions(context, podInformer);
  return { name, run: (signal) => runServices([loop, stale], signal) };
};

async function write(
  context: ControllerContext,
  budget: PodDisruptionBudget,
  status: PodDisruptionBudgetStatus,
  signal: AbortSignal,
): Promise<void> {
  if (equalStatus(budget.status, status)) return;
  // Carries the resourceVersion that was read, so that an eviction granted in the meantime is not overwritten.
  await context.client
    .update(podDisruptionBudgets, { ...budget, status }, { subresource: 'status', signal })
    .catch(ignoreCodes('notFound'));
}
