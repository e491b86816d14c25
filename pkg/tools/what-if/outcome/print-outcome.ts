import { describeLayout, alignColumns } from '../../../kubectl/output/align-columns.ts';
import { groupByWorkload } from './cluster-view.ts';
import { abbreviate } from './notes.ts';
import type { BlockedPod, Outcome, ServiceOutcome, UpgradedNode, WaitingPod, Workload } from './outcome.ts';
import { must } from '../../../base/assert.ts';

const nameOf = ({ kind, namespace, name }: Workload): string => `${kind} ${namespace}/${name}`;
const count = (number: number, one: string, many = `${one}s`): string => `${number} ${number === 1 ? one : many}`;

/** Formats pod counts by node, such as "w2 (3), w3". '?' stands for unscheduled pods. */
function nodeCounts(nodes: readonly (string | undefined)[]): string {
  const counts = new Map<string, number>();
  for (const node of nodes) counts.set(node ?? '?', (counts.get(node ?? '?') ?? 0) + 1);
  const named = [...counts].sort(([a], [b]) => (a < b ? -1 : 1));
  return abbreviate(named.map(([node, pods]) => (pods === 1 ? node : `${node} (${pods})`)));
}

function podRows({ moved, added, ended }: Outcome): readonly string[] {
  const rows = [
    ...groupByWorkload(moved, ({ workload }) => workload).map(
      ([workload, pods]) =>
        `${nameOf(workload)}\t${count(pods.length, 'pod')}\t${nodeCounts(pods.map(({ from }) => from))} -> ${nodeCounts(pods.map(({ to }) => to))}`,
    ),
    ...groupByWorkload(added, ({ workload }) => workload).map(
      ([workload, pods]) =>
        `${nameOf(workload)}\t${count(pods.length, 'new pod')}\t-> ${nodeCounts(pods.map(({ node }) => node))}`,
    ),
    ...groupByWorkload(ended, ({ workload }) => workload).map(
      ([workload, pods]) =>
        `${nameOf(workload)}\t${count(pods.length, 'pod')}\t${nodeCounts(pods.map(({ node }) => node))} -> deleted`,
    ),
  ];
  return alignColumns(rows.join('\n'), describeLayout)
    .split('\n')
    .filter((line) => line !== '');
}

/** Groups by reason, which the pods of a workload usually share. */
function waitingRows(waiting: readonly WaitingPod[]): readonly string[] {
  return groupByWorkload(waiting, ({ workload }) => workload).flatMap(([workload, pods]) =>
    [...Map.groupBy(pods, ({ reason }) => reason)].map(
      ([reason, same]) => `${nameOf(workload)}, ${count(same.length, 'pod')}: ${reason}`,
    ),
  );
}

function blockedRows(blocked: readonly BlockedPod[]): readonly string[] {
  const reasons = Map.groupBy(blocked, ({ reason, node, namespace }) => `${node} ${namespace} ${reason}`);
  return [...reasons.values()].map((pods) => {
    const { node, reason } = must(pods[0], 'a group has a pod');
    return `${abbreviate(pods.map(({ namespace, pod }) => `${namespace}/${pod}`))} on ${node}: ${reason}`;
  });
}

const serviceRows = ({ noEndpoints, interrupted }: ServiceOutcome): readonly string[] => [
  ...noEndpoints.map((service) => `Service ${service} has no endpoints left`),
  ...interrupted.map((service) => `Service ${service} has no endpoints until its new pods are ready`),
];

function nodeRow({ name, drained, waiting, services }: UpgradedNode): string {
  const without = [...services.noEndpoints, ...services.interrupted];
  const problems = [
    ...(drained ? [] : ['drain blocked']),
    ...(waiting.length > 0 ? [`${count(waiting.length, 'pod')} temporarily unschedulable`] : []),
    ...(without.length > 0 ? [`temporarily without endpoints: ${abbreviate(without)}`] : []),
  ];
  return `${name}\t${problems.length === 0 ? 'ok' : problems.join('; ')}`;
}

const section = (title: string, rows: readonly string[]): string =>
  rows.length === 0 ? '' : `\n${title}\n${rows.map((row) => `  ${row}\n`).join('')}`;

function summary({ change, moved, added, ended, waiting, refused, blocked }: Outcome): string {
  const missing = refused.reduce((sum, row) => sum + row.missing, 0);
  const parts = [
    ...(moved.length > 0 ? [`${count(moved.length, 'pod moves', 'pods move')}`] : []),
    ...(added.length > 0 ? [`${count(added.length, 'pod is', 'pods are')} new`] : []),
    ...(ended.length > 0 ? [`${count(ended.length, 'pod is', 'pods are')} deleted`] : []),
    ...(waiting.length > 0 ? [`${count(waiting.length, 'pod is', 'pods are')} unschedulable`] : []),
    ...(missing > 0 ? [`${count(missing, 'pod is', 'pods are')} not created`] : []),
    ...(blocked.length > 0 ? [`${count(blocked.length, 'pod is', 'pods are')} blocked`] : []),
  ];
  return `${change}: ${parts.length === 0 ? 'no pod moves' : parts.join(', ')}\n`;
}

/** Formats the outcome as text. */
export function printOutcome(outcome: Outcome): string {
  const { waiting, refused, blocked, services, nodes = [], notes } = outcome;
  const nodeRows = alignColumns(nodes.map(nodeRow).join('\n'), describeLayout)
    .split('\n')
    .filter((row) => row !== '');
  return [
    summary(outcome),
    // An upgrade moves most pods several times, so their final nodes are arbitrary.
    nodes.length > 0 ? section('Nodes', nodeRows) : section('Pods', podRows(outcome)),
    nodes.length > 0 ? section('Not replaced', podRows({ ...outcome, moved: [], added: [] })) : '',
    section('Unschedulable', waitingRows(waiting)),
    section(
      'Not created',
      refused.map(({ workload, missing, reason }) => `${nameOf(workload)}, ${count(missing, 'pod')}: ${reason}`),
    ),
    section('Blocked', blockedRows(blocked)),
    section('Services', serviceRows(services)),
    section('Notes', notes),
  ].join('');
}
