import type { JsonObject } from '../../../../../pkg/base/json.ts';
import type { Dice } from '../../generate/dice.ts';
import {
  create,
  drawSteps,
  evict,
  type HistoryStep,
  hurry,
  type PodReport,
  remove,
  report,
  setLabels,
  setSpec,
  setStatus,
  settle,
  start,
  startLongAgo,
  stop,
  type Target,
  wait,
} from '../history.ts';
import {
  anyNode,
  anyPod,
  createEqualNode,
  createNode,
  hold,
  hostnameLabel,
  labels,
  ownNodes,
  podSpec,
  selector,
  setImage,
  template,
} from './shared-steps.ts';

function setCondition(node: Target, type: string, status: string): HistoryStep {
  return setStatus('Node', node, { conditions: [{ type, status }] });
}

function createTolerantPod(dice: Dice, index: number): HistoryStep {
  const tolerations = dice.list([0, 1, 1, 2], () => ({
    key: dice.pick(['a', 'b', 'node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable']),
    operator: 'Exists',
    effect: 'NoExecute',
    ...dice.some({ tolerationSeconds: dice.pick([0, 0, 3000]) }, 0.6),
  }));
  const spec = podSpec({ nodeName: `$ns-n${dice.int(0, 2)}`, tolerations });
  return create('Pod', `p${index}`, { spec }, { labels, ...dice.some({ finalizers: hold }, 0.2) });
}

const outOfService = { key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute' };
/** Each waits for the periods of the pod garbage collector. */
const nodeLosses = [
  [...hurry(remove('Node', 0)), wait(85)],
  [setCondition(0, 'Ready', 'False'), ...hurry(setSpec('Node', 0, { taints: [outOfService] })), wait(25)],
];

export function nodes(dice: Dice): readonly HistoryStep[] {
  const taint = (): JsonObject => ({
    key: dice.pick(['a', 'b']),
    effect: dice.pick(['NoExecute', 'NoExecute', 'NoSchedule']),
  });
  const pressures = ['MemoryPressure', 'DiskPressure', 'PIDPressure', 'NetworkUnavailable'];
  const nodeLabels = [
    { 'kubernetes.io/os': 'linux', 'beta.kubernetes.io/os': 'other' },
    { 'node.kubernetes.io/exclude-disruption': '' },
  ];
  const service = create('Service', 'web', { spec: { selector: labels, ports: [{ port: 80 }] } });
  return [
    ...hurry(createNode(0), createNode(1), createNode(2), service),
    settle,
    ...hurry(...[0, 1, 2, 3].map((index) => createTolerantPod(dice, index))),
    settle,
    start,
    ...drawSteps(dice, 9, [
      [1, () => start],
      [1, () => stop],
      [2, () => createTolerantPod(dice, dice.int(4, 6))],
      [4, () => setSpec('Node', anyNode(dice), { taints: dice.subset([taint()], 0.75) })],
      [5, () => setCondition(anyNode(dice), 'Ready', dice.pick(['True', 'False', 'Unknown']))],
      [2, () => setCondition(anyNode(dice), dice.pick(pressures), dice.pick(['True', 'True', 'False']))],
      [1, () => setSpec('Node', anyNode(dice), { unschedulable: dice.chance(0.7) })],
      [1, () => setLabels('Node', anyNode(dice), dice.pick(nodeLabels))],
      [1, () => report(anyPod(dice), dice.pick<PodReport>([{ phase: 'Succeeded' }, { isReady: true }]))],
    ]),
    ...(dice.chance(0.3) ? dice.pick(nodeLosses) : []),
  ];
}

/** A replicated service runs on equal nodes, which are cordoned and drained. */
export function drain(dice: Dice): readonly HistoryStep[] {
  const kind = dice.pick(['Deployment', 'Deployment', 'ReplicaSet'] as const);
  const term = { labelSelector: selector, topologyKey: hostnameLabel };
  const spread = {
    ...term,
    maxSkew: 1,
    whenUnsatisfiable: 'DoNotSchedule',
    ...dice.some({ matchLabelKeys: ['pod-template-hash'], nodeTaintsPolicy: 'Honor' }, 0.5),
  };
  const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
  const rules = dice.pick<JsonObject>([{}, { topologySpreadConstraints: [spread] }, { affinity: { podAntiAffinity } }]);
  const pod = template({ nodeSelector: ownNodes, ...rules }, { resources: { requests: { cpu: '2' } } });
  return [
    ...hurry(
      ...[0, 1, 2].map(createEqualNode),
      create('PodDisruptionBudget', 'a', { spec: { selector, minAvailable: 2 } }),
    ),
    settle,
    create(kind, 'web', { spec: { selector, replicas: 3, template: pod } }),
    startLongAgo,
    ...drawSteps(dice, 9, [
      [4, () => [stop, startLongAgo]],
      [3, () => setSpec('Node', anyNode(dice), { unschedulable: dice.chance(0.7) })],
      [4, () => evict(anyPod(dice))],
      [2, () => setSpec(kind, 'web', { replicas: dice.int(2, 6) })],
      [1, () => setImage(kind, 'v2')],
      [1, () => createEqualNode(3)],
      [1, () => setSpec('Node', anyNode(dice), { taints: [{ key: 'a', effect: 'NoExecute' }] })],
    ]),
  ];
}
