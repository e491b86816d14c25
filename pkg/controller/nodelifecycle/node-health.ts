import { formatTime, parseTime } from '../../api/meta/time.ts';
import { findCondition } from '../../api/meta/conditions.ts';
import { sameTaint } from '../../api/tolerations.ts';
import type { Node, NodeCondition, Taint } from '../../generated/types/core-v1.ts';

const watchedConditions = ['Ready', 'MemoryPressure', 'DiskPressure', 'PIDPressure'] as const;

/** Returns the conditions of a node whose kubelet stopped reporting; undefined when they are all Unknown already. */
export function unknownConditions(node: Node, nowMs: number): readonly NodeCondition[] | undefined {
  const now = formatTime(nowMs);
  let conditions: readonly NodeCondition[] = node.status?.conditions ?? [];
  let changed = false;
  for (const type of watchedConditions) {
    const current = findCondition(conditions, type);
    if (current?.status === 'Unknown') continue;
    changed = true;
    const next: NodeCondition =
      current === undefined
        ? {
            type,
            status: 'Unknown',
            reason: 'NodeStatusNeverUpdated',
            message: 'Kubelet never posted node status.',
            lastHeartbeatTime: node.metadata.creationTimestamp,
            lastTransitionTime: now,
          }
        : {
            ...current,
            status: 'Unknown',
            reason: 'NodeStatusUnknown',
            message: 'Kubelet stopped posting node status.',
            lastTransitionTime: now,
          };
    conditions =
      current === undefined
        ? [...conditions, next]
        : conditions.map((condition) => (condition.type === type ? next : condition));
  }
  return changed ? conditions : undefined;
}

export function readiness(node: Node): 'True' | 'False' | 'Unknown' | undefined {
  return findCondition(node.status?.conditions, 'Ready')?.status as 'True' | 'False' | 'Unknown' | undefined;
}

/** Whether this controller has marked the node, because its heartbeats stopped. A kubelet gives other reasons. */
export function isSilent(node: Node): boolean {
  const ready = findCondition(node.status?.conditions, 'Ready');
  return ready?.status === 'Unknown' && ['NodeStatusUnknown', 'NodeStatusNeverUpdated'].includes(ready.reason ?? '');
}

/** Returns the deprecated labels that are missing, or that differ from their stable counterparts. */
export function outdatedBetaLabels({ metadata: { labels = {} } }: Node): Readonly<Record<string, string>> {
  const outdated: Record<string, string> = {};
  for (const name of ['kubernetes.io/os', 'kubernetes.io/arch']) {
    const value = labels[name];
    if (value !== undefined && labels[`beta.${name}`] !== value) {
      outdated[`beta.${name}`] = value;
    }
  }
  return outdated;
}

/** Returns when the kubelet last updated the node's status, according to the status itself. */
export function heartbeatMs(node: Node): number | undefined {
  return parseTime(findCondition(node.status?.conditions, 'Ready')?.lastHeartbeatTime);
}

const prefix = 'node.kubernetes.io/';
const pressures: readonly (readonly [condition: string, taint: string])[] = [
  ['MemoryPressure', 'memory-pressure'],
  ['DiskPressure', 'disk-pressure'],
  ['PIDPressure', 'pid-pressure'],
  ['NetworkUnavailable', 'network-unavailable'],
];
const managed: readonly Taint[] = [
  ...['not-ready', 'unreachable', 'unschedulable', ...pressures.map(([, taint]) => taint)].map(
    (name): Taint => ({ key: prefix + name, effect: 'NoSchedule' }),
  ),
];
const evicting: readonly Taint[] = ['not-ready', 'unreachable'].map(
  (name): Taint => ({ key: prefix + name, effect: 'NoExecute' }),
);

/** Returns the NoExecute taint for a node with this readiness; undefined for a ready node. */
export function evictionTaint(node: Node): Taint | undefined {
  const ready = readiness(node);
  if (ready === 'False') return evicting[0];
  return ready === 'Unknown' ? evicting[1] : undefined;
}

/** Reports whether the node already has the not-ready or unreachable NoExecute taint. */
export function isEvicting(node: Node): boolean {
  return node.spec?.taints?.some((taint) => evicting.some((other) => sameTaint(other, taint))) ?? false;
}

/**
 * Returns the desired taints of a node, or the same list if nothing changes. NoSchedule taints follow the node's
 * conditions. So does the NoExecute taint if `evict` is set, which the caller rate-limits. Other taints are kept in
 * order.
 */
export function desiredTaints(node: Node, evict: boolean, nowMs: number): readonly Taint[] {
  const current = node.spec?.taints ?? [];
  const eviction = evict ? evictionTaint(node) : undefined;
  const wanted = [...schedulingTaints(node), ...(eviction === undefined ? [] : [eviction])];
  const ours = (taint: Taint): boolean => [...managed, ...evicting].some((other) => sameTaint(other, taint));
  const kept = current.filter((taint) => !ours(taint) || wanted.some((other) => sameTaint(other, taint)));
  const added = wanted
    .filter((taint) => !current.some((other) => sameTaint(other, taint)))
    .map((taint) => ({ ...taint, timeAdded: formatTime(nowMs) }));
  return kept.length === current.length && added.length === 0 ? current : [...kept, ...added];
}

function schedulingTaints(node: Node): readonly Taint[] {
  const names: string[] = [];
  const ready = readiness(node);
  if (ready === 'False') names.push('not-ready');
  if (ready === 'Unknown') names.push('unreachable');
  for (const [condition, taint] of pressures)
    if (findCondition(node.status?.conditions, condition)?.status === 'True') names.push(taint);
  if (node.spec?.unschedulable === true) names.push('unschedulable');
  return names.map((name): Taint => ({ key: prefix + name, effect: 'NoSchedule' }));
}
