import type { JsonObject } from '../../../../../pkg/base/json.ts';
import type { Dice } from '../../generate/dice.ts';
import {
  create,
  drawSteps,
  evict,
  type HistoryStep,
  hurry,
  patch,
  remove,
  report,
  setSpec,
  start,
  startLongAgo,
  stop,
  strategicPatch,
} from '../history.ts';
import {
  anyAmount,
  anyImage,
  anyPod,
  claimSpec,
  kubeletChoices,
  podFailures,
  podSpec,
  selector,
  setImage,
  template,
} from './shared-steps.ts';

function quotaSpec(dice: Dice): JsonObject {
  const hard = {
    pods: String(dice.int(1, 4)),
    ...dice.some({ 'requests.cpu': '1', 'limits.memory': '1Gi', cpu: '2' }),
  };
  const priorityMatch = dice.pick<JsonObject>([
    { operator: dice.pick(['In', 'NotIn']), values: ['low'] },
    { operator: dice.pick(['Exists', 'DoesNotExist']) },
  ]);
  const counts = {
    'count/pods': '3',
    'requests.example.test/gpu': '2',
    'requests.ephemeral-storage': '2Gi',
    configmaps: '2',
    'count/jobs.batch': '1',
    'count/things.example.test': '1',
  };
  const servicesAndStorage = {
    services: '3',
    'services.nodeports': '2',
    'services.loadbalancers': '1',
    persistentvolumeclaims: '2',
    'requests.storage': '3Gi',
    'gold.storageclass.storage.k8s.io/requests.storage': '1Gi',
  };
  return dice.pick<JsonObject>([
    { hard },
    { hard, scopes: [dice.pick(['Terminating', 'NotTerminating', 'NotBestEffort', 'CrossNamespacePodAffinity'])] },
    { hard: { pods: '1' }, scopes: ['BestEffort'] },
    { hard, scopeSelector: { matchExpressions: [{ scopeName: 'PriorityClass', ...priorityMatch }] } },
    { hard: counts },
    { hard: servicesAndStorage },
  ]);
}

export function quota(dice: Dice): readonly HistoryStep[] {
  const cpu = (): string => dice.pick(['100m', '250m', '1']);
  const resources = (): JsonObject =>
    dice.pick([
      {},
      { requests: { cpu: cpu() } },
      { requests: { cpu: cpu() }, limits: { memory: '512Mi' } },
      { limits: { cpu: cpu(), memory: '300M', 'example.test/gpu': '1', 'ephemeral-storage': '1Gi' } },
    ]);
  const pod = (): JsonObject => {
    const init = { name: 'i', image: 'v1', resources: resources(), ...dice.some({ restartPolicy: 'Always' }, 0.5) };
    const options = {
      activeDeadlineSeconds: 5000,
      priorityClassName: dice.pick(['low', 'mid']),
      initContainers: [init],
    };
    return podSpec(dice.some(options), { resources: resources() });
  };
  const service = (): JsonObject => ({
    type: dice.pick(['ClusterIP', 'NodePort', 'LoadBalancer']),
    ports: [{ name: 'a', port: 80 }, ...dice.subset([{ name: 'b', port: 81 }])],
  });
  const claim = (): JsonObject => claimSpec(dice.pick(['1Gi', '1500M']), { storageClassName: dice.pick(['gold', '']) });
  const resize = (): JsonObject => ({ spec: { containers: [{ name: 'c', resources: { requests: { cpu: cpu() } } }] } });
  const limits = [{ type: 'Container', default: { cpu: '500m', memory: '256Mi' }, max: { cpu: '900m' } }];
  const changes = drawSteps(dice, 12, [
    [1, () => start],
    [2, () => stop],
    [7, () => create('Pod', `p${dice.int(0, 5)}`, { spec: pod() })],
    [2, () => remove('Pod', anyPod(dice))],
    [2, () => report(anyPod(dice), { phase: dice.pick(['Succeeded', 'Failed']) })],
    [1, () => setSpec('Pod', anyPod(dice), { activeDeadlineSeconds: 4000 })],
    [1, () => strategicPatch('Pod', anyPod(dice), resize(), 'resize')],
    [2, () => create('ResourceQuota', dice.pick(['b', 'c']), { spec: quotaSpec(dice) })],
    [1, () => setSpec('ResourceQuota', 'a', { hard: { pods: dice.pick(['1', '9', null]) } })],
    [1, () => create('Service', `s${dice.int(0, 2)}`, { spec: service() })],
    [1, () => dice.pick([setSpec('Service', dice.int(0, 2), service()), remove('Service', dice.int(0, 2))])],
    [1, () => create('PersistentVolumeClaim', `c${dice.int(0, 2)}`, { spec: claim() })],
    [1, () => dice.pick([remove('PersistentVolumeClaim', dice.int(0, 2)), create('ConfigMap', `m${dice.int(0, 2)}`)])],
    [
      1,
      () =>
        create('Deployment', 'web', {
          spec: { selector, replicas: 3, template: template({}, { resources: resources() }) },
        }),
    ],
    [1, () => create('LimitRange', 'limits', { spec: { limits } })],
  ]);
  return [create('ResourceQuota', 'a', { spec: quotaSpec(dice) }), ...changes];
}

export function budget(dice: Dice): readonly HistoryStep[] {
  const kind = dice.pick(['Deployment', 'Deployment', 'StatefulSet', 'ReplicaSet'] as const);
  const limit = (): JsonObject =>
    dice.pick([
      { minAvailable: anyAmount(dice), maxUnavailable: null },
      { maxUnavailable: dice.pick([0, anyAmount(dice), anyAmount(dice)]), minAvailable: null },
    ]);
  const createBudget = (name: string): HistoryStep =>
    create('PodDisruptionBudget', name, {
      spec: {
        selector: dice.chance(0.75) ? selector : {},
        ...limit(),
        ...dice.some({ unhealthyPodEvictionPolicy: 'AlwaysAllow' }),
      },
    });
  const policy = kind === 'StatefulSet' ? { podManagementPolicy: 'Parallel' } : {};
  const workload = create(kind, 'web', {
    spec: { selector, replicas: dice.int(2, 4), template: template(), ...policy },
  });
  const changes = drawSteps(dice, 10, [
    ...kubeletChoices(dice),
    ...podFailures(dice),
    [10, () => evict(anyPod(dice))],
    [2, () => setSpec(kind, 'web', { replicas: dice.int(0, 5) })],
    [2, () => setImage(kind, anyImage(dice))],
    [2, () => setSpec('PodDisruptionBudget', 'a', limit())],
    [1, () => dice.pick([createBudget('b'), remove('PodDisruptionBudget', 'b')])],
    [1, () => create('Pod', 'bare', { spec: podSpec() }, { labels: { app: kind === 'ReplicaSet' ? 'other' : 'web' } })],
    [1, () => create('Job', 'once', { spec: { template: template({ restartPolicy: 'Never' }) } })],
  ]);
  return [workload, start, createBudget('a'), ...changes];
}

function metricSpec(dice: Dice): JsonObject {
  const average = (averageValue: string): JsonObject => ({ type: 'AverageValue', averageValue });
  const utilization = { type: 'Utilization', averageUtilization: dice.pick([50, 80, 150]) };
  const total = dice.pick([average('10'), { type: 'Value', value: '20' }]);
  const cpu = { type: 'Resource', resource: { name: 'cpu', target: utilization } };
  const otherResource = dice.pick([
    { name: 'cpu', target: average('100m') },
    { name: 'memory', target: dice.pick([average('100Mi'), utilization]) },
  ]);
  const containerResource = {
    name: 'cpu',
    container: dice.pick(['c', 'c', 'absent']),
    target: dice.pick([utilization, average('100m')]),
  };
  const describedObject = { apiVersion: 'v1', kind: 'Service', name: 'web' };
  return dice.pick<JsonObject>([
    cpu,
    cpu,
    cpu,
    { type: 'Resource', resource: otherResource },
    { type: 'ContainerResource', containerResource },
    { type: 'Pods', pods: { metric: { name: 'load' }, target: average('10') } },
    { type: 'Object', object: { describedObject, metric: { name: 'hits' }, target: total } },
    { type: 'External', external: { metric: { name: 'queue', ...dice.some({ selector }) }, target: total } },
  ]);
}

function scalingRules(dice: Dice): JsonObject {
  const percent = { type: 'Percent', value: dice.pick([30, 100]), periodSeconds: 1800 };
  return {
    stabilizationWindowSeconds: dice.pick([0, 0, 3000]),
    selectPolicy: dice.pick(['Max', 'Max', 'Min', 'Disabled']),
    policies: [{ type: 'Pods', value: dice.int(1, 2), periodSeconds: 1800 }, ...dice.subset([percent])],
  };
}

/** The data of the ConfigMap from which `metrics-server.ts` answers. */
function metricValues(dice: Dice): JsonObject {
  return {
    cpu: dice.pick(['10m', '52m', '85m', '130m', '400m', 'none']),
    memory: dice.pick(['20Mi', '100Mi', '250M']),
    load: dice.pick(['1', '10', '25500m', 'none']),
    hits: dice.pick(['0', '19', '45', 'none']),
    queue: dice.pick(['0', '7,8', '21', '55', 'none']),
  };
}

export function autoscaler(dice: Dice): readonly HistoryStep[] {
  const kind = dice.pick(['Deployment', 'Deployment', 'StatefulSet'] as const);
  const resources = dice.some({ requests: { cpu: '100m', memory: '128Mi' } }, 0.85);
  const policy = kind === 'StatefulSet' ? { podManagementPolicy: 'Parallel' } : {};
  const spec = {
    scaleTargetRef: { apiVersion: 'apps/v1', kind, name: 'web' },
    minReplicas: dice.int(1, 2),
    maxReplicas: dice.int(3, 6),
    metrics: dice.list([1, 1, 2], () => metricSpec(dice)),
    ...dice.some({ behavior: { scaleUp: scalingRules(dice), scaleDown: scalingRules(dice) } }, 0.45),
  };
  const setting = (): JsonObject =>
    dice.pick([
      { minReplicas: 3 },
      { maxReplicas: 3 },
      { metrics: [metricSpec(dice)] },
      { scaleTargetRef: dice.pick<JsonObject>([{ name: 'absent' }, { kind: 'DaemonSet' }, { kind: 'Unknown' }]) },
    ]);
  return [
    ...hurry(create('ConfigMap', 'metrics', { data: metricValues(dice) })),
    create(kind, 'web', {
      spec: { selector, replicas: dice.int(1, 4), template: template({}, { resources }), ...policy },
    }),
    startLongAgo,
    create('HorizontalPodAutoscaler', 'web', { spec }),
    ...drawSteps(dice, 6, [
      [3, () => startLongAgo],
      [1, () => stop],
      [6, () => patch('ConfigMap', 'metrics', { data: metricValues(dice) })],
      [1, () => report(anyPod(dice), { isReady: false, isOld: true })],
      [1, () => setSpec(kind, 'web', { replicas: dice.pick([0, 1, 7]) })],
      [2, () => setSpec('HorizontalPodAutoscaler', 'web', setting())],
      [1, () => create('HorizontalPodAutoscaler', 'twin', { spec })],
    ]),
  ];
}
