/** The cumulative CPU time and current memory usage of a node or container at one point in time. */
export interface UsagePoint {
  readonly atMs: number;
  readonly cpuSeconds: number;
  readonly memoryBytes: number;
  /** When the container started; undefined for nodes and where the kubelet does not report it. */
  readonly startMs?: number;
}

/** The content of a kubelet's /metrics/resource. */
export interface NodeSample {
  readonly node: UsagePoint | undefined;
  /** By "namespace/name" of the pod, then by container. */
  readonly pods: ReadonlyMap<string, ReadonlyMap<string, UsagePoint>>;
}

type Draft = { -readonly [K in keyof UsagePoint]?: UsagePoint[K] };

const line = /^([a-z_]+)(?:\{(.*)\})? (\S+)(?: (\d+))?$/;
const label = /([a-z_]+)="((?:[^"\\]|\\.)*)"/g;

function labelsOf(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...text.matchAll(label)].map(([, name = '', value = '']) => [name, value.replace(/\\(.)/g, '$1')]),
  );
}

const fields: Readonly<Record<string, readonly ['node' | 'container', 'cpuSeconds' | 'memoryBytes' | 'startMs']>> = {
  node_cpu_usage_seconds_total: ['node', 'cpuSeconds'],
  node_memory_working_set_bytes: ['node', 'memoryBytes'],
  container_cpu_usage_seconds_total: ['container', 'cpuSeconds'],
  container_memory_working_set_bytes: ['container', 'memoryBytes'],
  container_start_time_seconds: ['container', 'startMs'],
};

/** A point needs both values. Its timestamp is that of the CPU time. */
function complete(draft: Draft, nowMs: number): UsagePoint | undefined {
  const { cpuSeconds, memoryBytes } = draft;
  if (cpuSeconds === undefined || memoryBytes === undefined || memoryBytes === 0) return undefined;
  return { ...draft, cpuSeconds, memoryBytes, atMs: draft.atMs ?? nowMs };
}

/** Parses the text of /metrics/resource, skipping other metrics. `nowMs` is the default timestamp. */
export function parseResourceSamples(text: string, nowMs: number): NodeSample {
  const node: Draft = {};
  const drafts = new Map<string, Map<string, Draft>>();
  for (const row of text.split('\n')) {
    const [, name = '', labels = '', value = '', stamp] = line.exec(row) ?? [];
    const field = fields[name];
    if (field === undefined) continue;
    const [owner, key] = field;
    let draft = node;
    if (owner === 'container') {
      const { namespace = '', pod = '', container = '' } = labelsOf(labels);
      const podKey = `${namespace}/${pod}`;
      const containers = drafts.get(podKey) ?? new Map<string, Draft>();
      drafts.set(podKey, containers);
      draft = containers.get(container) ?? {};
      containers.set(container, draft);
    }
    draft[key] = Number(value) * (key === 'startMs' ? 1000 : 1);
    if (key === 'cpuSeconds' && stamp !== undefined) draft.atMs = Number(stamp);
  }
  const pods = new Map<string, ReadonlyMap<string, UsagePoint>>();
  for (const [pod, containers] of drafts) {
    const points = [...containers].flatMap(([name, draft]) => {
      const point = complete(draft, nowMs);
      return point === undefined ? [] : [[name, point] as const];
    });
    // The sum over a pod is wrong when one of its containers is missing.
    if (points.length === containers.size) pods.set(pod, new Map(points));
  }
  return { node: complete(node, nowMs), pods };
}
