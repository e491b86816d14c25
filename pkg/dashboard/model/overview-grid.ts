import type { Machine, Model } from './model.ts';
import type { Trouble } from './problems.ts';
import type { Workload } from './workloads.ts';

/** More machines than this stand together in pools. */
const machinesMax = 8;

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
  readonly machines: readonly Machine[];
  readonly isPool: boolean;
}

export interface Row {
  readonly key: string;
  /** One workload, or those of a namespace. */
  readonly workloads: readonly Workload[];
  readonly isNamespace: boolean;
  readonly trouble: Trouble | undefined;
}

export interface StageGrid {
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
}

/** The key of the column for pods without a machine. */
export const noMachine = '';

/** `machine-10`, `machine-19`: `machine-10 … 19`. */
function rangeName(first: string, last: string): string {
  if (first === last) return first;
  const same = [...first].findIndex((letter, place) => letter !== last[place]);
  const word = first.slice(0, same).search(/[^-.]*$/);
  return `${first} … ${last.slice(word)}`;
}

function poolsOf(machines: readonly Machine[]): ReadonlyMap<string, readonly Machine[]> {
  const valueOf = ({ node }: Machine, label: string): string | undefined => node.metadata?.labels?.[label];
  const label = poolLabels.find((name) => {
    const values = machines.map((machine) => valueOf(machine, name));
    const known = values.filter((value) => value !== undefined).length;
    return known > machines.length / 2 && new Set(values).size > 1;
  });
  const pools = new Map<string, Machine[]>();
  machines.forEach((machine, place) => {
    const part = Math.floor(place / Math.ceil(machines.length / partsMax));
    const name = label === undefined ? `${part + 1}` : (valueOf(machine, label) ?? '');
    pools.set(name, [...(pools.get(name) ?? []), machine]);
  });
  if (label !== undefined) return pools;
  return new Map([...pools.values()].map((part) => [rangeName(part[0]?.name ?? '', part.at(-1)?.name ?? ''), part]));
}

function columnsOf({ machines, workloads }: Model, opened: ReadonlySet<string>): readonly Column[] {
  const alone = (machine: Machine): Column => ({
    key: machine.name,
    title: machine.name,
    machines: [machine],
    isPool: false,
  });
  const columns =
    machines.length <= machinesMax
      ? machines.map(alone)
      : [...poolsOf(machines)].flatMap(([title, pool]) =>
          opened.has(`pool ${title}`) ? pool.map(alone) : { key: `pool ${title}`, title, machines: pool, isPool: true },
        );
  const waits = workloads.some(({ pods }) => pods.some(({ machine, state }) => machine === '' && state !== 'done'));
  return waits ? [...columns, { key: noMachine, title: '', machines: [], isPool: false }] : columns;
}

function rowsOf(workloads: readonly Workload[], troubles: readonly Trouble[], opened: ReadonlySet<string>): Row[] {
  const byWorkload = new Map([...troubles].reverse().map((trouble) => [trouble.workload, trouble]));
  const alone = (workload: Workload): Row => ({
    key: workload.id,
    workloads: [workload],
    isNamespace: false,
    trouble: byWorkload.get(workload.id),
  });
  if (workloads.length <= workloadsMax) return workloads.map(alone);
  const namespaces = new Map<string, Workload[]>();
  for (const workload of workloads)
    namespaces.set(workload.namespace, [...(namespaces.get(workload.namespace) ?? []), workload]);
  const rows = [...namespaces].flatMap(([namespace, own]): Row[] => {
    const key = `namespace ${namespace}`;
    const trouble = own.map(({ id }) => byWorkload.get(id)).find((it) => it !== undefined);
    return opened.has(key) ? own.map(alone) : [{ key, workloads: own, isNamespace: true, trouble }];
  });
  return rows.sort((a, b) => Number(b.trouble !== undefined) - Number(a.trouble !== undefined));
}

/** Columns are machines and rows are workloads, or groups of them in a large cluster. `opened` has the keys of groups that stand apart. */
export function stageGrid(model: Model, troubles: readonly Trouble[], opened: ReadonlySet<string>): StageGrid {
  return { columns: columnsOf(model, opened), rows: rowsOf(model.workloads, troubles, opened) };
}
