import type { ApiClient } from '../../../../pkg/client/api-client.ts';
import type { EventRecorder, EventText } from '../../../../pkg/client/event-recorder.ts';
import { countStatus } from '../../../../pkg/controller/deployment/deployment-status.ts';
import { ReplicaSetWriter } from '../../../../pkg/controller/deployment/replica-set-writer.ts';
import { revisionOf } from '../../../../pkg/controller/deployment/revisions.ts';
import {
  expiredHistory,
  rollingStep,
  scaleProportionally,
  type Resize,
} from '../../../../pkg/controller/deployment/rollout.ts';
import type { Deployment, DeploymentStatus, ReplicaSet } from '../../../../pkg/generated/types/apps-v1.ts';
import { sorted } from '../compare.ts';
import { comparison, type Bench, type Comparison } from '../comparison.ts';
import { withoutTimes, withoutZeros } from '../loosened.ts';

interface Question {
  readonly deployment: Deployment;
  /** The last one is the new ReplicaSet. */
  readonly replicaSets: readonly ReplicaSet[];
}

interface Answer {
  readonly scaled: Readonly<Record<string, { readonly replicas: number; readonly annotations: unknown }>>;
  readonly events: readonly EventText[];
  readonly oldSetsToDeleteWhenComplete: readonly string[];
  readonly status: DeploymentStatus;
}

/** Applies the planned steps as the controller does. */
async function write(deployment: Deployment, steps: readonly Resize[]): Promise<Pick<Answer, 'scaled' | 'events'>> {
  const scaled: Record<string, Answer['scaled'][string]> = {};
  const events: EventText[] = [];
  const client = {
    update: async (_: unknown, set: ReplicaSet) => {
      const { replicas = 0 } = set.spec;
      scaled[set.metadata.name ?? ''] = { replicas, annotations: set.metadata.annotations };
      return set;
    },
  };
  const recorder = { record: (_: unknown, event: EventText) => events.push(event) };
  const writer = new ReplicaSetWriter(client as unknown as ApiClient, recorder as unknown as EventRecorder);
  await writer.resizeAll(deployment, steps, new AbortController().signal);
  return { scaled, events };
}

const compared = (
  plan: (deployment: Deployment, newSet: ReplicaSet, old: readonly ReplicaSet[]) => readonly Resize[],
): Comparison =>
  comparison(async ({ deployment, replicaSets }: Question, out: Answer) => {
    const old = replicaSets.slice(0, -1);
    const newSet = replicaSets.at(-1) as ReplicaSet;
    const { scaled, events } = await write(deployment, plan(deployment, newSet, old));
    const comparable = (status: DeploymentStatus): object =>
      withoutZeros({ ...status, conditions: withoutTimes(status.conditions) });
    return {
      scaled: [scaled, out.scaled],
      events: [events, out.events],
      history: [
        sorted(expiredHistory(deployment, old, revisionOf).map(({ metadata }) => metadata.name)),
        sorted(out.oldSetsToDeleteWhenComplete ?? []),
      ],
      status: [comparable(countStatus(deployment, newSet, old, [], 0)), comparable(out.status)],
    };
  });

export const comparisons: Bench['comparisons'] = {
  'deployment.roll': compared(rollingStep),
  'deployment.scale': compared(scaleProportionally),
};
