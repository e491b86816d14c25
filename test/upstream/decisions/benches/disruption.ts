import { disruptionController } from '../../../../pkg/controller/disruption/disruption-controller.ts';
import type { PodDisruptionBudget, PodDisruptionBudgetStatus } from '../../../../pkg/generated/types/policy-v1.ts';
import { sorted } from '../compare.ts';
import { ControllerHarness, notFound } from '../controller-harness.ts';
import { comparison, type Bench } from '../comparison.ts';
import { withoutTimes } from '../loosened.ts';

interface Question {
  readonly now: string;
  readonly budget: PodDisruptionBudget;
  readonly pods: readonly object[] | null;
  readonly replicaSets: readonly object[] | null;
  readonly deployments: readonly object[] | null;
  readonly statefulSets: readonly object[] | null;
  readonly replicationControllers: readonly object[] | null;
  /** The replicas of custom resources with a scale subresource, by name. */
  readonly scalesOfRollouts: Readonly<Record<string, unknown>> | null;
}

interface Answer {
  readonly status: PodDisruptionBudgetStatus | null;
  readonly events: readonly object[] | null;
  readonly recheckMs: number | null;
}

/** Upstream's fake discovery listed one custom resource with a scale subresource and one without. */
const served: Readonly<Record<string, readonly object[]>> = {
  '/apis/example.com/v1': [
    { name: 'rollouts', kind: 'Rollout' },
    { name: 'rollouts/scale', kind: 'Scale' },
  ],
  '/apis/batch/v1': [{ name: 'jobs', kind: 'Job' }],
};

const typed = (apiVersion: string, kind: string, objects: readonly object[] | null): readonly object[] =>
  (objects ?? []).map((object) => ({ apiVersion, kind, ...object }));

function comparable(status: PodDisruptionBudgetStatus | undefined): object {
  return { ...status, conditions: withoutTimes(status?.conditions) };
}

export const comparisons: Bench['comparisons'] = {
  'pdb.status': comparison(async (requested: Question, out: Answer) => {
    const { budget, now } = requested;
    const play = await new ControllerHarness(
      {
        objects: {
          poddisruptionbudgets: typed('policy/v1', 'PodDisruptionBudget', [budget]),
          pods: typed('v1', 'Pod', requested.pods),
          replicasets: typed('apps/v1', 'ReplicaSet', requested.replicaSets),
          deployments: typed('apps/v1', 'Deployment', requested.deployments),
          statefulsets: typed('apps/v1', 'StatefulSet', requested.statefulSets),
          replicationcontrollers: typed('v1', 'ReplicationController', requested.replicationControllers),
        },
        raw: (_, path) => {
          const name = /\/rollouts\/(.*)\/scale$/.exec(path)?.[1] ?? '';
          const found = path in served ? { resources: served[path] } : requested.scalesOfRollouts?.[name];
          if (found === undefined) throw notFound(path);
          return found;
        },
      },
      now,
    ).start((context) => disruptionController({ ...context, workers: 1 }));
    await play.stop();
    const [written] = play.updated as readonly PodDisruptionBudget[];
    return {
      status: [comparable(written?.status ?? budget.status), comparable(out.status ?? budget.status)],
      events: [sorted(play.events), sorted(out.events ?? [])],
      // Adds a millisecond, because an eviction expires after its deadline.
      recheck: [play.clock.waits.map((ms) => ms - 1), out.recheckMs === null ? [] : [out.recheckMs]],
      errors: [play.errors, []],
    };
  }),
};
