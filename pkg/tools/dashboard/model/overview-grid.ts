import { byName } from '../../diagnosis/model/by-name.ts';
import { knownNodes } from './known-nodes.ts';
import type { Model, NodeView } from '../../diagnosis/model/model.ts';
import type { Problem } from '../../diagnosis/problems.ts';
import { parseQuery } from './search-query.ts';
import type { Workload } from '../../diagnosis/model/workloads.ts';

/** With more nodes than this, nodes are grouped into pools. */
const nodesMax = 8;

/** The number of pools if no label groups the nodes. */
const poolsMax = 5;

/** The labels that define a pool, in order of preference. */
const poolLabels = ['node.kubernetes.io/instance-type', 'topology.kubernetes.io/zone'];

/** The key of the column for unscheduled pods. */
export const unscheduled = '';

export interface Column {
  readonly key: string;
  readonly title: string;
  /** One node, or the nodes of a pool. Empty for the column of unscheduled pods. */
  readonly nodes: readonly NodeView[];
  readonly isPool: boolean;
}

/** The only column on a phone, which has no space for nodes. */
export const allPods: Column = { key: 'all pods', title: '', nodes: [], isPool: false };

export interface Row {
  readonly workload: Workload;
  readonly problem: Problem | undefined;
}

/** Abbreviates `node-10` and `node-19` to `node-10 … 19`. */
function rangeName(first: string, last: string): string {
  if (first === last) return first;
  const common = [...first].findIndex((character, index) => character !== last[index]);
  return `${first} … ${last.slice(first.slice(0, common).search(/[^-.]*$/))}`;
}

function poolsOf(nodes: readonly NodeView[]): ReadonlyMap<string, readonly NodeView[]> {
  const valueOf = ({ object }: NodeView, label: string): string | undefined => object.metadata?.labels?.[label];
  const label = poolLabels.find((name) => {
    const values = nodes.map((node) => valueOf(node, name));
    return values.filter((value) => value !== undefined).length > nodes.length / 2 && new Set(values).size > 1;
  });
  const pools = new Map<string, NodeView[]>();
  nodes.forEach((node, index) => {
    const part = Math.floor(index / Math.ceil(nodes.length / poolsMax));
    const name = label === undefined ? String(part) : (valueOf(node, label) ?? '<none>');
    const pool = pools.get(name) ?? [];
    pools.set(name, pool);
    pool.push(node);
  });
  if (label !== undefined) return pools;
  return new Map([...pools.values()].map((pool) => [rangeName(pool[0]?.name ?? '', pool.at(-1)?.name ?? ''), pool]));
}

/** Returns one column per node, or per pool in a large cluster. `expanded` has the keys of pools to show by node. */
export function overviewColumns(
  model: Pick<Model, 'nodes' | 'workloads'>,
  expanded: readonly string[],
): readonly Column[] {
  const nodes = knownNodes(model);
  const single = (node: NodeView): Column => ({ key: node.name, title: node.name, nodes: [node], isPool: false });
  const columns =
    nodes.length <= nodesMax
      ? nodes.map(single)
      : [...poolsOf(nodes)].flatMap(([title, pool]) => {
          const key = `pool ${title}`;
          return expanded.includes(key) ? pool.map(single) : { key, title, nodes: pool, isPool: true };
        });
  const hasUnscheduled = model.workloads.some(({ pods }) => pods.some(({ nodeName }) => nodeName === ''));
  return hasUnscheduled ? [...columns, { key: unscheduled, title: '', nodes: [], isPool: false }] : columns;
}

/** Returns the largest number of pods that one workload has in one column. */
export function podsPerCellMax(workloads: readonly Workload[], columns: readonly Column[]): number {
  const columnOf = new Map(columns.flatMap(({ key, nodes }) => nodes.map(({ name }) => [name, key] as const)));
  let most = 0;
  for (const { pods } of workloads) {
    if (pods.length <= most) continue;
    const counts = new Map<string | undefined, number>();
    for (const key of pods.map(({ nodeName }) => columnOf.get(nodeName))) counts.set(key, (counts.get(key) ?? 0) + 1);
    most = Math.max(most, ...counts.values());
  }
  return most;
}

const rankOf = (namespace: string): number => (namespace === 'default' ? 0 : namespace.startsWith('kube-') ? 2 : 1);

const byNamespace = ({ workload: { namespace: a } }: Row, { workload: { namespace: b } }: Row): number =>
  a === b ? 0 : rankOf(a) - rankOf(b) || byName(a, b);

/** Returns the workloads that match the filters, grouped by namespace. */
export function overviewRows(
  workloads: readonly Workload[],
  problems: readonly Problem[],
  { filter, problemsOnly }: { readonly filter: string; readonly problemsOnly: boolean },
): readonly Row[] {
  const firstProblems = new Map(problems.toReversed().map((problem) => [problem.workload, problem]));
  const matches = parseQuery(filter);
  return workloads
    .map((workload) => ({ workload, problem: firstProblems.get(workload.id) }))
    .filter(
      ({ workload, problem }) =>
        !problemsOnly ||
        (problem !== undefined && problem.severity !== 'note') ||
        workload.pods.some(({ state }) => state === 'failing'),
    )
    .filter(
      ({ workload: { kind, namespace, name, labels, object } }) =>
        filter === '' || matches(`${kind} ${namespace} ${name}`, { ...object?.metadata.labels, ...labels }),
    )
    .sort(byNamespace);
}
