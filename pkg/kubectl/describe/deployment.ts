import { controllerOf } from '../../api/meta/accessors.ts';
import { parseTime } from '../../api/meta/time.ts';
import type { Deployment, ReplicaSet } from '../../generated/types/apps-v1.ts';
import { samePodTemplate } from '../objects/pod-template.ts';
import type { Server } from '../server/server.ts';
import { shortConditionLines } from './conditions.ts';
import { dateText } from './dates.ts';
import { withEvents } from './describer.ts';
import { labelsAndAnnotations, nameLines } from './metadata.ts';
import { selectorQuery } from './pod-counts.ts';
import { podTemplateLines } from './pod-template.ts';
import { itemsOf } from '../server/object.ts';

async function replicaSetsOf(server: Server, { metadata, spec }: Deployment): Promise<readonly ReplicaSet[]> {
  const location = { kind: await server.kind('replicasets.apps'), namespace: metadata.namespace };
  const { items } = await server.list(location, { labelSelector: selectorQuery(spec.selector) });
  const created = ({ metadata: { creationTimestamp } }: ReplicaSet): number => parseTime(creationTimestamp) ?? 0;
  return itemsOf<ReplicaSet>({ items: items ?? [] })
    .filter((set) => controllerOf(set)?.uid === metadata.uid)
    .sort((a, b) => created(a) - created(b));
}

function setsText(sets: readonly ReplicaSet[]): string {
  const texts = sets.map(
    ({ metadata, spec, status }) => `${metadata.name} (${status.replicas}/${spec.replicas ?? 1} replicas created)`,
  );
  return texts.length === 0 ? '<none>' : texts.join(', ');
}

export const deployment = withEvents<Deployment>(async (lines, object, { server }) => {
  const { metadata, spec, status } = object;
  const sets = await replicaSetsOf(server, object).catch(() => []);
  nameLines(lines, metadata);
  lines.add(0, 'CreationTimestamp:', dateText(metadata.creationTimestamp));
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'Selector:', selectorQuery(spec.selector));
  const { updatedReplicas = 0, replicas = 0, availableReplicas = 0, unavailableReplicas = 0 } = status;
  lines.add(
    0,
    'Replicas:',
    `${spec.replicas ?? 1} desired | ${updatedReplicas} updated | ${replicas} total | ${availableReplicas} available | ${unavailableReplicas} unavailable`,
  );
  lines.add(0, 'StrategyType:', spec.strategy?.type);
  lines.add(0, 'MinReadySeconds:', spec.minReadySeconds ?? 0);
  const rolling = spec.strategy?.rollingUpdate;
  if (rolling)
    lines.add(
      0,
      'RollingUpdateStrategy:',
      `${rolling.maxUnavailable ?? '<nil>'} max unavailable, ${rolling.maxSurge ?? '<nil>'} max surge`,
    );
  podTemplateLines(lines, spec.template);
  shortConditionLines(lines, status.conditions);
  if (sets.length === 0) return;
  const present = sets.find(
    (set) => set.spec.template !== undefined && samePodTemplate(set.spec.template, spec.template),
  );
  lines.add(0, 'OldReplicaSets:', setsText(sets.filter((set) => set !== present)));
  lines.add(0, 'NewReplicaSet:', setsText(present === undefined ? [] : [present]));
});
