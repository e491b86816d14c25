import type { JsonObject } from '../../../../../pkg/base/json.ts';
import type { Dice } from '../../generate/dice.ts';
import {
  type Choice,
  create,
  type HistoryStep,
  hurry,
  patch,
  type PodReport,
  remove,
  report,
  setLabels,
  start,
  stop,
  strategicPatch,
  type Target,
} from '../history.ts';
import type { Kind } from '../kinds.ts';

export const labels = { app: 'web' };
export const selector = { matchLabels: labels };
export const hold = ['example.test/hold'];
export const hostnameLabel = 'kubernetes.io/hostname';
export const zoneLabel = 'topology.kubernetes.io/zone';
/** Selects the history's own nodes. */
export const ownNodes = { group: '$ns' };

export const anyPod = (dice: Dice): Target => dice.int(0, 9);
export const anyNode = (dice: Dice): Target => dice.int(0, 2);
export const anyImage = (dice: Dice): string => dice.pick(['v1', 'v1', 'v2', 'v2', 'v3', 'bad', 'stuck']);
export const anyAmount = (dice: Dice): number | string => dice.pick([1, 1, 2, 3, '10%', '25%', '50%', '100%']);

export function anyPropagation(dice: Dice): JsonObject {
  return { propagationPolicy: dice.pick(['Orphan', 'Foreground', 'Background']) };
}

/** Without a node selector or a node name, the pod is bound to the node that all histories share. */
export function podSpec(spec: JsonObject = {}, container: JsonObject = {}): JsonObject {
  return {
    automountServiceAccountToken: false,
    ...(spec['nodeSelector'] === undefined && { nodeName: 'shared' }),
    containers: [{ name: 'c', image: 'v1', ...container }],
    ...spec,
  };
}

export function template(spec: JsonObject = {}, container: JsonObject = {}): JsonObject {
  return { metadata: { labels }, spec: podSpec(spec, container) };
}

export function claimSpec(storage: string, spec: JsonObject): JsonObject {
  return { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } }, ...spec };
}

export function setImage(kind: Kind, image: string): HistoryStep {
  return strategicPatch(kind, 'web', { spec: { template: { spec: { containers: [{ name: 'c', image }] } } } });
}

export function rollingUpdate(maxSurge: number | string, maxUnavailable: number | string): JsonObject {
  return { type: 'RollingUpdate', rollingUpdate: { maxSurge, maxUnavailable } };
}

/** Removes the finalizer `hold`. */
export function release(kind: Kind, target: Target): HistoryStep {
  return strategicPatch(kind, target, { metadata: { '$deleteFromPrimitiveList/finalizers': hold } });
}

interface NodeOptions {
  readonly capacity?: JsonObject;
  readonly zone?: number;
  readonly annotations?: JsonObject;
}

export function createNode(index: number, options: NodeOptions = {}): HistoryStep {
  const { capacity = { cpu: '8', memory: '16Gi', pods: '30' }, zone = index % 2, annotations } = options;
  const name = `$ns-n${index}`;
  const status = { capacity, conditions: [{ type: 'Ready', status: 'True' }] };
  const nodeLabels = { ...ownNodes, [hostnameLabel]: name, [zoneLabel]: `$ns-z${zone}` };
  return create('Node', name, { status }, { labels: nodeLabels, annotations });
}

export const createEqualNode = (index: number): HistoryStep => createNode(index, { zone: 0 });

export function onNode(index: number): JsonObject {
  return { nodeSelector: { [hostnameLabel]: `$ns-n${index}` } };
}

/** A kubelet's usual work. */
export function kubeletChoices(dice: Dice): readonly Choice[] {
  return [
    [4, () => start],
    [3, () => stop],
    [2, () => [stop, start]],
    [1, () => ({ do: 'start', count: 1 })],
    [1, () => ({ do: 'stop', count: 1, exitCode: dice.pick([0, 143]) })],
  ];
}

const endings: readonly PodReport[] = [{ phase: 'Failed', exitCode: 1, reason: 'Evicted' }, { phase: 'Succeeded' }];
const readinessChanges: readonly PodReport[] = [
  { isReady: false },
  { isReady: true },
  { isReady: true, isOld: true },
  { isReady: true, restarts: 3 },
];

/** Pods end, change their readiness, or are deleted. */
export function podFailures(dice: Dice): readonly Choice[] {
  return [
    [1, () => report(anyPod(dice), dice.pick(endings))],
    [2, () => report(anyPod(dice), dice.pick(readinessChanges))],
    [1, () => remove('Pod', anyPod(dice), dice.some({ gracePeriodSeconds: 0 }, 0.5))],
  ];
}

/** Pods fail, or leave and join their selector. */
export function podMishaps(dice: Dice): readonly Choice[] {
  return [
    ...podFailures(dice),
    [1, () => setLabels('Pod', anyPod(dice), { app: dice.pick(['other', 'other', 'web']) })],
  ];
}

/** May delete the workload `web`, behind a finalizer or with any propagation, and may create it again. */
export function workloadEnding(dice: Dice, kind: Kind, creation: HistoryStep): readonly HistoryStep[] {
  if (dice.chance(0.15)) {
    return [
      ...hurry(patch(kind, 'web', { metadata: { finalizers: hold } })),
      remove(kind, 'web', { propagationPolicy: 'Background' }),
      report(0, { phase: 'Succeeded' }),
      release(kind, 'web'),
    ];
  }
  if (dice.chance(0.4)) return [];
  const recreation = dice.chance(0.5) ? [creation, stop, start] : [];
  return [remove(kind, 'web', anyPropagation(dice)), ...dice.subset([stop]), ...recreation];
}
