import { describeLayout, alignColumns } from '../../kubectl/output/align-columns.ts';
import { groupByWorkload } from './cluster-view.ts';
import { groupBy } from './group.ts';
import { someOf } from './notes.ts';
import type { BlockedPod, Outcome, ServiceOutcome, UpgradedNode, WaitingPod, Workload } from './outcome.ts';

const nameOf = ({ kind, namespace, name }: Workload): string => `${kind} ${namespace}/${name}`;
const count = (number: number, one: string, many = `${one}s`): string => `${number} ${number === 1 ? one : many}`;

/** "w2 (3), w3": how many pods each node has of these; '?' is none. */
function places(nodes: readonly (string | undefined)[]): string {
  const counts = new Map<string, number>();
  for (const node of nodes) counts.set(node ?? '?', (counts.get(node ?? '?') ?? 0) + 1);
  const named = [...counts].sort(([a], [b]) => (a < b ? -1 : 1));
  return someOf(named.map(([node, pods]) => (pods === 1 ? node : `${node} (${pods})`)));
}

function podRows({ moved, added, ended }: Outcome): readonly string[] {
  const rows = [
    ...groupByWorkload(moved, ({ workload }) => workload).map(
      ([workload, pods]) =>
        `${nameOf(workload)}\t${count(pods.length, 'pod')}\t${places(pods.map(({ from }) => from))} -> ${places(pods.map(({ to }) => to))}`,
    ),
    ...groupByWorkload(added, ({ workload }) => workload).map(
      ([workload, pods]) =>
        `${nameOf(workload)}\t${count(pods.length, 'new pod')}\t-> ${places(pods.map(({ node }) => node))}`,
    ),
    ...groupByWorkload(ended, ({ workload }) => workload).map(
      ([workload, pods]) =>
        `${nameOf(workload)}\t${count(pods.length, 'pod')}\t${places(pods.map(({ node }) => node))} -> gone`,
    ),
  ];
  return alignColumns(rows.join('\n'), describeLayout)
    .split('\n')
    .filter((line) => line !== '');
}

/** Pods of one workload mostly wait for one reason. */
function waitingRows(waiting: readonly WaitingPod[]): readonly string[] {
  return groupByWorkload(waiting, ({ workload }) => workload).flatMap(([workload, pods]) =>
    [...groupBy(pods, ({ reason }) => reason)].map(
      ([reason, same]) => `${nameOf(workload)}, ${count(same.length, 'pod')}: ${reason}`,
    ),
  );
}

function heldUpRows(heldUp: readonly BlockedPod[]): readonly string[] {
  const reasons = groupBy(heldUp, ({ reason, node, namespace }) => `${node} ${namespace} ${reason}`);
  return [...reasons.values()].map(
    (pods) =>
      `${someOf(pods.map(({ namespace, pod }) => `${namespace}/${pod}`))} on ${pods[0].node}: ${pods[0].reason}`,
  );
}

const serviceRows = ({ cutOff, interrupted }: ServiceOutcome): readonly string[] => [
  ...cutOff.map((service) => `Service ${service} has no endpoint left`),
  ...interrupted.map((service) => `Service ${service} has none until its new pods are ready`),
];

function nodeRow({ name, drained, waiting, services }: UpgradedNode): string {
  const without = [...services.cutOff, ...services.interrupted];
  const troubles = [
    ...(drained ? [] : ['stuck']),
    ...(waiting.length > 0 ? [`${count(waiting.length, 'pod')} without a machine meanwhile`] : []),
    ...(without.length > 0 ? [`down meanwhile: ${someOf(without)}`] : []),
  ];
  return `${name}\t${troubles.length === 0 ? 'ok' : troubles.join('; ')}`;
}

const section = (title: string, rows: readonly string[]): string =>
  rows.length === 0 ? '' : `\n${title}\n${rows.map((row) => `  ${row}\n`).join('')}`;

function summary({ change, moved, added, ended, waiting, refused, heldUp }: Outcome): string {
  const missing = refused.reduce((sum, row) => sum + row.missing, 0);
  const parts = [
    ...(moved.length > 0 ? [`${count(moved.length, 'pod moves', 'pods move')}`] : []),
    ...(added.length > 0 ? [`${count(added.length, 'pod is', 'pods are')} new`] : []),
    ...(ended.length > 0 ? [`${count(ended.length, 'pod goes', 'pods go')}`] : []),
    ...(waiting.length > 0 ? [`${count(waiting.length, 'pod finds', 'pods find')} no machine`] : []),
    ...(missing > 0 ? [`${count(missing, 'pod is', 'pods are')} not created`] : []),
    ...(heldUp.length > 0 ? [`${count(heldUp.length, 'pod is', 'pods are')} held up`] : []),
  ];
  return `${change}: ${parts.length === 0 ? 'no pod moves' : parts.join(', ')}\n`;
}

/** Text for people. */
export function printOutcome(outcome: Outcome): string {
  const { waiting, refused, heldUp, services, nodes = [], notes } = outcome;
  const nodeRows = alignColumns(nodes.map(nodeRow).join('\n'), describeLayout)
    .split('\n')
    .filter((row) => row !== '');
  return [
    summary(outcome),
    // Most pods of an upgrade move several times: where they are in the end is chance.
    nodes.length > 0 ? section('Nodes', nodeRows) : section('Pods', podRows(outcome)),
    nodes.length > 0 ? section('Not replaced', podRows({ ...outcome, moved: [], added: [] })) : '',
    section('Without a machine', waitingRows(waiting)),
    section(
      'Not created',
      refused.map(({ workload, missing, reason }) => `${nameOf(workload)}, ${count(missing, 'pod')}: ${reason}`),
    ),
    section('Held up', heldUpRows(heldUp)),
    section('Cut off', serviceRows(services)),
    section('Notes', notes),
  ].join('');
}
