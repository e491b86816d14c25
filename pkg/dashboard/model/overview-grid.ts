import type { NodeView, Model } from './model.ts';
import type { Problem } from './problems.ts';
import type { Workload } from './workloads.ts';

/** More machines than this stand together in pools. */
const nodesMax = 8;

/** More workloads than this stand together by namespace. */
const workloadsMax = 30;

/** Where no label tells which are alike, they stand in so many equal parts. */
const partsMax = 5;

/** Labels that tell which machines are alike, the best first. */
const poolLabels = ['node.kubernetes.io/instance-type', 'topology.kubernetes.io/zone'];

export interface Column {
  readonly key: string;
  readonly title: string;
  /** One machine, or those of a pool. Empty for pods without a machine. */
  readonly nodes: readonly NodeView[];
  readonly isPool: boolean;
}

export interface Row {
  readonly key: string;
  /** One workload, or those of a namespace. */
  readonly workloads: readonly Workload[];
  readonly isNamespace: boolean;
  readonly problem: Problem | undefined;
}

export interface OverviewGrid {
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
}

/** The key of the column for pods without a machine. */
export const unscheduled = '';

/** `machine-10`, `machine-19`: `machine-10 … 19`. */
function rangeName(first: string, last: string): string {
  if (first === last) return first;
  const same = [...first].findIndex((letter, place) => letter !== last[place]);
  const word = first.slice(0, same).search(/[^-.]*$/);
  return `${first} … ${last.slice(word)}`;
}

function poolsOf(nodes: readonly NodeView[]): ReadonlyMap<string, readonly NodeView[]> {
  const valueOf = ({ object: node }: NodeView, label: string): string | undefined => node.metadata?.labels?.[label];
  const label = poolLabels.find((name) => {
    const values = nodes.map((node) => valueOf(node, name));
    const known = values.filter((value) => value !== undefined).length;
    return known > nodes.length / 2 && new Set(values).size > 1;
  });
  const pools = new Map<string, NodeView[]>();
  nodes.forEach((node, place) => {
    const part = Math.floor(place / Math.ceil(nodes.length / partsMax));
    const name = label === undefined ? `${part + 1}` : (valueOf(node, label) ?? '');
    pools.set(name, [...(pools.get(name) ?? []), node]);
  });
  if (label !== undefined) return pools;
  return new Map([...pools.values()].map((part) => [rangeName(part[0]?.name ?? '', part.at(-1)?.name ?? ''), part]));
}

function columnsOf({ nodes, workloads }: Model, opened: ReadonlySet<string>): readonly Column[] {
  const alone = (node: NodeView): Column => ({
    key: node.name,
    title: node.name,
    nodes: [node],
    isPool: false,
  });
  const columns =
    nodes.length <= nodesMax
      ? nodes.map(alone)
      : [...poolsOf(nodes)].flatMap(([title, pool]) =>
          opened.has(`pool ${title}`) ? pool.map(alone) : { key: `pool ${title}`, title, nodes: pool, isPool: true },
        );
  const waits = workloads.some(({ pods }) => pods.some(({ nodeName, state }) => nodeName === '' && state !== 'done'));
  return waits ? [...columns, { key: unscheduled, title: '', nodes: [], isPool: false }] : columns;
}

function rowsOf(workloads: readonly Workload[], problems: readonly Problem[], opened: ReadonlySet<string>): Row[] {
  const byWorkload = new Map([...problems].reverse().map((problem) => [problem.workload, problem]));
  const alone = (workload: Workload): Row => ({
    key: workload.id,
    workloads: [workload],
    isNamespace: false,
    problem: byWorkload.get(workload.id),
  });
  if (workloads.length <= workloadsMax) return workloads.map(alone);
  const namespaces = new Map<string, Workload[]>();
  for (const workload of workloads)
    namespaces.set(workload.namespace, [...(namespaces.get(workload.namespace) ?? []), workload]);
  const rows = [...namespaces].flatMap(([namespace, own]): Row[] => {
    const key = `namespace ${namespace}`;
    const problem = own.map(({ id }) => byWorkload.get(id)).find((it) => it !== undefined);
    return opened.has(key) ? own.map(alone) : [{ key, workloads: own, isNamespace: true, problem }];
  });
  return rows.sort((a, b) => Number(b.problem !== undefined) - Number(a.problem !== undefined));
}

/** Columns are machines and rows are workloads, or groups of them in a large cluster. `opened` has the keys of groups that stand apart. */
export function overviewGrid(model: Model, problems: readonly Problem[], opened: ReadonlySet<string>): OverviewGrid {
  return { columns: columnsOf(model, opened), rows: rowsOf(model.workloads, problems, opened) };
}
