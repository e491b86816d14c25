import type { JsonObject } from '../../../../../pkg/base/json.ts';
import type { Dice } from '../../generate/dice.ts';
import {
  create,
  drawSteps,
  type HistoryStep,
  hurry,
  remove,
  setAnnotations,
  setLabels,
  setSpec,
  settle,
  start,
  startLongAgo,
  stop,
  wait,
} from '../history.ts';
import {
  anyAmount,
  anyImage,
  anyNode,
  anyPod,
  anyPropagation,
  claimSpec,
  createEqualNode,
  kubeletChoices,
  labels,
  ownNodes,
  podMishaps,
  podSpec,
  rollingUpdate,
  selector,
  setImage,
  template,
  workloadEnding,
} from './shared-steps.ts';

export function deployment(dice: Dice): readonly HistoryStep[] {
  const strategy = (): JsonObject =>
    dice.pick([
      { type: 'Recreate', rollingUpdate: null },
      rollingUpdate(anyAmount(dice), 0),
      rollingUpdate(0, anyAmount(dice)),
      rollingUpdate(anyAmount(dice), anyAmount(dice)),
      rollingUpdate('25%', '25%'),
    ]);
  const setting = (): JsonObject =>
    dice.pick([
      { strategy: strategy() },
      { minReadySeconds: dice.pick([0, 300]) },
      { revisionHistoryLimit: dice.int(0, 1) },
      { template: { metadata: { annotations: { restarted: `r${dice.int(1, 2)}` } } } },
    ]);
  const set = (spec: JsonObject): HistoryStep => setSpec('Deployment', 'web', spec);
  const missDeadline = [
    ...hurry(set({ minReadySeconds: 0, progressDeadlineSeconds: 1 })),
    wait(3),
    set({ progressDeadlineSeconds: 600 }),
  ];
  const options = dice.some({ revisionHistoryLimit: dice.int(0, 1), minReadySeconds: 300, paused: true }, 0.15);
  const creation = create('Deployment', 'web', {
    spec: { selector, replicas: dice.int(1, 5), template: template(), strategy: strategy(), ...options },
  });
  const changes = drawSteps(dice, 12, [
    ...kubeletChoices(dice),
    ...podMishaps(dice),
    [7, () => setImage('Deployment', anyImage(dice))],
    [4, () => set({ replicas: dice.pick([0, 1, 2, 3, 5, 7]) })],
    [3, () => set({ paused: dice.chance(0.5) })],
    [2, () => set(setting())],
    [1, () => setAnnotations('Deployment', 'web', { 'kubernetes.io/change-cause': dice.pick(['one', 'two', null]) })],
    [1, () => remove('ReplicaSet', dice.int(0, 3), anyPropagation(dice))],
    [1, () => setSpec('ReplicaSet', dice.int(0, 3), { replicas: dice.int(0, 4) })],
    [1, () => missDeadline],
  ]);
  return [creation, startLongAgo, ...changes, ...workloadEnding(dice, 'Deployment', creation)];
}

export function replicas(dice: Dice): readonly HistoryStep[] {
  const kind = dice.pick(['ReplicaSet', 'ReplicationController'] as const);
  const creation = create(kind, 'web', {
    spec: {
      selector: kind === 'ReplicaSet' ? selector : labels,
      replicas: dice.int(2, 5),
      template: template(),
      ...dice.some({ minReadySeconds: 300 }),
    },
  });
  const gatedPod = podSpec({ nodeSelector: { pool: 'shared' }, schedulingGates: [{ name: 'gate' }] }, { image: 'v2' });
  const deletionCost = 'controller.kubernetes.io/pod-deletion-cost';
  const changes = drawSteps(dice, 10, [
    ...kubeletChoices(dice),
    ...podMishaps(dice),
    ...podMishaps(dice),
    [6, () => setSpec(kind, 'web', { replicas: dice.int(0, 5) })],
    [2, () => setAnnotations('Pod', anyPod(dice), { [deletionCost]: String(dice.int(-2, 2)) })],
    [2, () => create('Pod', `bare${dice.int(0, 2)}`, { spec: gatedPod }, { labels })],
    [1, () => setSpec(kind, 'web', { template: { spec: { serviceAccountName: dice.pick(['absent', 'default']) } } })],
  ]);
  return [creation, start, ...changes, ...workloadEnding(dice, kind, creation)];
}

export function statefulSet(dice: Dice): readonly HistoryStep[] {
  const retention = (): JsonObject => ({
    whenDeleted: dice.pick(['Retain', 'Delete']),
    whenScaled: dice.pick(['Retain', 'Delete']),
  });
  const strategy = (): JsonObject =>
    dice.pick([
      { type: 'OnDelete', rollingUpdate: null },
      { type: 'RollingUpdate', rollingUpdate: null },
      ...[0, 1, 2, 5].map((partition) => ({ type: 'RollingUpdate', rollingUpdate: { partition } })),
    ]);
  const setting = (): JsonObject =>
    dice.pick([
      { updateStrategy: strategy() },
      { ordinals: { start: dice.int(0, 3) } },
      { persistentVolumeClaimRetentionPolicy: retention() },
      { minReadySeconds: dice.pick([0, 300]) },
    ]);
  const frequentOptions = {
    podManagementPolicy: 'Parallel',
    updateStrategy: strategy(),
    persistentVolumeClaimRetentionPolicy: retention(),
    // The claims stay pending, which does not stop pods that are already bound.
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec('1Gi', { storageClassName: '$ns' }) }],
  };
  const rareOptions = { ordinals: { start: 2 }, revisionHistoryLimit: dice.int(0, 1), minReadySeconds: 300 };
  const count = dice.int(1, 3);
  const creation = create('StatefulSet', 'web', {
    spec: {
      selector,
      serviceName: 'web',
      replicas: count,
      template: template(),
      ...dice.some(frequentOptions, 0.55),
      ...dice.some(rareOptions, 0.15),
    },
  });
  const changes = drawSteps(dice, 12, [
    ...kubeletChoices(dice),
    ...podMishaps(dice),
    [3, () => [stop, startLongAgo]],
    [5, () => setImage('StatefulSet', anyImage(dice))],
    [4, () => setSpec('StatefulSet', 'web', { replicas: dice.int(0, 4) })],
    [4, () => setSpec('StatefulSet', 'web', setting())],
    [1, () => remove('PersistentVolumeClaim', dice.int(0, 3))],
  ]);
  return [
    ...hurry(create('StorageClass', '$ns', { provisioner: 'kubernetes.io/no-provisioner' })),
    creation,
    ...Array.from({ length: count }, () => startLongAgo),
    ...changes,
    ...workloadEnding(dice, 'StatefulSet', creation),
  ];
}

export function daemonSet(dice: Dice): readonly HistoryStep[] {
  const strategy = (): JsonObject =>
    dice.pick([
      { type: 'OnDelete', rollingUpdate: null },
      rollingUpdate(anyAmount(dice), 0),
      rollingUpdate(anyAmount(dice), 0),
      rollingUpdate(0, anyAmount(dice)),
    ]);
  const podOptions = dice.some({ tolerations: [{ key: 'a', operator: 'Exists' }], hostNetwork: true }, 0.2);
  const creation = create('DaemonSet', 'web', {
    spec: {
      selector,
      template: template({ nodeSelector: ownNodes, ...podOptions }),
      updateStrategy: strategy(),
      ...dice.some({ revisionHistoryLimit: dice.int(0, 1), minReadySeconds: 300 }, 0.2),
    },
  });
  const taints = [null, [{ key: 'a', effect: 'NoSchedule' }], [{ key: 'a', effect: 'NoExecute' }]];
  const changes = drawSteps(dice, 11, [
    ...kubeletChoices(dice),
    ...podMishaps(dice),
    [6, () => setImage('DaemonSet', anyImage(dice))],
    [1, () => setSpec('DaemonSet', 'web', { updateStrategy: strategy() })],
    [1, () => setSpec('DaemonSet', 'web', { minReadySeconds: dice.pick([0, 300]) })],
    [1, () => setSpec('Node', anyNode(dice), { taints: dice.pick(taints) })],
    [1, () => setLabels('Node', anyNode(dice), { group: dice.pick(['$ns', 'none']) })],
    [1, () => setSpec('Node', anyNode(dice), { unschedulable: true })],
    [1, () => createEqualNode(3)],
  ]);
  const nodes = [0, 1, 2].map(createEqualNode);
  return [
    ...hurry(...nodes),
    settle,
    creation,
    startLongAgo,
    ...changes,
    ...workloadEnding(dice, 'DaemonSet', creation),
  ];
}

/** Admission refuses the pods of a workload for a while. */
export function refusals(dice: Dice): readonly HistoryStep[] {
  const specs = {
    Deployment: { selector, replicas: 2, template: template() },
    StatefulSet: { selector, replicas: 2, template: template() },
    DaemonSet: { selector, template: template() },
    Job: { parallelism: 2, template: template({ restartPolicy: 'Never' }) },
    ReplicationController: { replicas: 2, template: template() },
  };
  const kind = dice.pick([
    'Deployment',
    'Deployment',
    'StatefulSet',
    'DaemonSet',
    'Job',
    'ReplicationController',
  ] as const);
  const creation = create(kind, 'web', { spec: specs[kind] });
  const enforce = (level: string | null): HistoryStep =>
    setLabels('Namespace', '$ns', { 'pod-security.kubernetes.io/enforce': level });
  const hard = dice.pick<JsonObject>([
    { pods: '0' },
    { pods: '1' },
    { 'requests.cpu': '1' },
    { 'count/replicasets.apps': '1', 'count/controllerrevisions.apps': '1' },
  ]);
  const { refuse, allow } = dice.pick([
    { refuse: enforce('restricted'), allow: enforce(null) },
    { refuse: create('ResourceQuota', 'a', { spec: { hard } }), allow: remove('ResourceQuota', 'a') },
  ]);
  const changes = (): readonly HistoryStep[] =>
    drawSteps(dice, 3, [
      [2, () => start],
      [2, () => stop],
      [2, () => remove('Pod', anyPod(dice))],
      [kind === 'Job' ? 0 : 3, () => setImage(kind, anyImage(dice))],
    ]);
  const opening = dice.chance(0.5) ? [refuse, creation] : [creation, start, refuse];
  const endBackoff = setAnnotations(kind, 'web', { poke: 'now' });
  return [...opening, ...changes(), ...hurry(allow, wait(2)), endBackoff, stop, start, ...changes()];
}
