import type { JsonObject } from '../../../../../pkg/base/json.ts';
import type { Dice } from '../../generate/dice.ts';
import {
  create,
  drawSteps,
  type HistoryStep,
  hurry,
  remove,
  report,
  setLabels,
  setSpec,
  setStatus,
  settle,
  start,
  stop,
} from '../history.ts';
import {
  anyNode,
  anyPod,
  createNode,
  hostnameLabel,
  labels,
  onNode,
  ownNodes,
  podSpec,
  selector,
  zoneLabel,
} from './shared-steps.ts';

const anyApp = (dice: Dice): JsonObject => ({ app: dice.pick(['web', 'db']) });

function affinityTerm(dice: Dice): JsonObject {
  return { labelSelector: { matchLabels: anyApp(dice) }, topologyKey: dice.pick([zoneLabel, hostnameLabel]) };
}

function affinity(dice: Dice): JsonObject {
  const podRule = (): JsonObject =>
    dice.pick([
      { requiredDuringSchedulingIgnoredDuringExecution: [affinityTerm(dice)] },
      {
        preferredDuringSchedulingIgnoredDuringExecution: [
          { weight: dice.pick([1, 100]), podAffinityTerm: affinityTerm(dice) },
        ],
      },
    ]);
  const byDisk = (): JsonObject => ({
    matchExpressions: [{ key: 'disk', operator: dice.pick(['In', 'NotIn']), values: ['ssd'] }],
  });
  const byName = { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['$ns-n1'] }] };
  const nodeRules = {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [dice.pick([byDisk(), byName])] },
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 5, preference: byDisk() }],
  };
  return {
    nodeAffinity: dice.some(nodeRules, 0.15),
    ...dice.some({ podAffinity: podRule(), podAntiAffinity: podRule() }, 0.2),
  };
}

function createPendingPod(dice: Dice, index: number): HistoryStep {
  const strict = { whenUnsatisfiable: 'DoNotSchedule', ...dice.some({ minDomains: 3, nodeTaintsPolicy: 'Honor' }) };
  const spread = { ...affinityTerm(dice), maxSkew: 1, ...dice.pick([{ whenUnsatisfiable: 'ScheduleAnyway' }, strict]) };
  const priorityClassName = dice.pick(['low', 'mid', 'mid', 'high', 'high', 'polite']);
  const spec = {
    nodeSelector: ownNodes,
    affinity: affinity(dice),
    // Later pods often preempt the first ones.
    ...dice.some({ priorityClassName }, index < 3 ? 0.4 : 0.85),
    ...dice.some({ tolerations: [{ key: 'a', operator: 'Exists' }], topologySpreadConstraints: [spread] }, 0.2),
    ...dice.some({ schedulingGates: [{ name: 'gate' }] }, 0.05),
  };
  const requests = {
    cpu: dice.pick(['700m', '1100m', '1500m', '1900m', '2600m']),
    memory: dice.pick(['500Mi', '1300Mi', '3Gi']),
  };
  const container = { resources: { requests }, ...dice.some({ ports: [{ containerPort: 80, hostPort: 80 }] }, 0.15) };
  return create('Pod', `p${index}`, { spec: podSpec(spec, container) }, { labels: anyApp(dice) });
}

export function scheduler(dice: Dice): readonly HistoryStep[] {
  let podCount = 0;
  const nodeChange = (): HistoryStep =>
    dice.pick([
      setSpec('Node', anyNode(dice), {
        taints: dice.subset([{ key: 'a', effect: dice.pick(['NoSchedule', 'PreferNoSchedule']) }]),
      }),
      setSpec('Node', anyNode(dice), { unschedulable: dice.chance(0.6) }),
      setStatus('Node', anyNode(dice), { allocatable: { cpu: '5' } }),
    ]);
  return [
    // The nodes differ in size, so that their scores rarely tie.
    ...hurry(
      createNode(0, { capacity: { cpu: '2', memory: '4Gi', pods: '9' } }),
      createNode(1, { capacity: { cpu: '2700m', memory: '6Gi', pods: dice.pick(['2', '9']) } }),
      createNode(2, { capacity: { cpu: '3500m', memory: '9Gi', pods: '9' } }),
      setLabels('Node', anyNode(dice), { disk: 'ssd' }),
    ),
    settle,
    ...drawSteps(dice, 14, [
      // Victims without a start time would tie.
      [14, () => [...hurry(start), createPendingPod(dice, podCount++)]],
      [2, () => start],
      [3, () => stop],
      [1, () => remove('Pod', anyPod(dice))],
      [1, () => report(anyPod(dice), { phase: 'Succeeded' })],
      [2, nodeChange],
      [
        1,
        () =>
          dice.pick([
            setSpec('Pod', anyPod(dice), { schedulingGates: null }),
            setLabels('Pod', anyPod(dice), anyApp(dice)),
          ]),
      ],
      [1, () => [start, create('PodDisruptionBudget', 'a', { spec: { selector, minAvailable: 2 } })]],
    ]),
  ];
}

const driver = '$ns.example.test';
const deviceSelectors = [
  `device.attributes["${driver}"].model == "a"`,
  `device.capacity["${driver}"].memory.compareTo(quantity("10Gi")) > 0`,
  `device.attributes["${driver}"].numa == 0`,
];

function createSlice(dice: Dice, index: number): HistoryStep {
  const sliceDevices = dice.list([1, 2, 3, 4], (number) => ({
    name: `gpu${number}`,
    attributes: { model: { string: dice.pick(['a', 'b']) }, ...dice.some({ numa: { int: dice.int(0, 1) } }, 0.9) },
    capacity: { memory: { value: dice.pick(['8Gi', '16Gi']) } },
  }));
  // Pools are complete, because 1.34 allocates from an incomplete one, and later versions do not.
  const pool = { name: `pool${index}`, generation: 1, resourceSliceCount: 1 };
  return create('ResourceSlice', `$ns-s${index}`, {
    spec: { driver, nodeName: `$ns-n${index}`, pool, devices: sliceDevices },
  });
}

function deviceClaimSpec(dice: Dice): JsonObject {
  const request = (): JsonObject => ({
    deviceClassName: '$ns',
    ...dice.pick<JsonObject>([{}, {}, { count: 2 }, { allocationMode: 'All' }]),
    ...dice.some({ selectors: [{ cel: { expression: dice.pick(deviceSelectors) } }] }),
  });
  const requests = dice.list([1, 1, 1, 2], (index) => {
    const firstAvailable = ['big', 'small'].map((name) => ({ name, ...request() }));
    return { name: `r${index}`, ...(dice.chance(0.3) ? { firstAvailable } : { exactly: request() }) };
  });
  const options = {
    constraints: [{ matchAttribute: `${driver}/numa` }],
    config: [{ opaque: { driver, parameters: { a: 1 } } }],
  };
  return { devices: { requests, ...dice.some(options, 0.25) } };
}

function createDevicePod(dice: Dice, index: number): HistoryStep {
  const source = dice.pick<JsonObject>([
    { resourceClaimName: dice.pick(['c0', 'c0', 'c1']) },
    { resourceClaimTemplateName: dice.pick(['t0', 't0', 't0', 't1']) },
  ]);
  const spec = podSpec({
    ...onNode(dice.pick([0, 0, 1])),
    restartPolicy: 'Never',
    resourceClaims: [{ name: 'gpu', ...source }],
    ...dice.some({ priorityClassName: 'high' }, 0.2),
  });
  return create('Pod', `p${index}`, { spec });
}

export function devices(dice: Dice): readonly HistoryStep[] {
  const deviceClass = create('DeviceClass', '$ns', {
    spec: {
      selectors: [{ cel: { expression: `device.driver == "${driver}"` } }],
      ...dice.some({ config: [{ opaque: { driver, parameters: { b: 1 } } }] }),
    },
  });
  const createClaim = (name: string): HistoryStep => create('ResourceClaim', name, { spec: deviceClaimSpec(dice) });
  const createTemplate = (name: string): HistoryStep =>
    create('ResourceClaimTemplate', name, { spec: { metadata: { labels }, spec: deviceClaimSpec(dice) } });
  const driverObjects = (): readonly HistoryStep[] => [createSlice(dice, 0), createSlice(dice, 1), deviceClass];
  const hard = { '$ns.deviceclass.resource.k8s.io/devices': '40', 'count/resourceclaims.resource.k8s.io': '9' };
  return [
    ...hurry(
      createNode(0),
      createNode(1),
      ...dice.subset(driverObjects(), 0.88),
      createClaim('c0'),
      createTemplate('t0'),
    ),
    settle,
    ...drawSteps(dice, 11, [
      [8, () => createDevicePod(dice, dice.int(0, 5))],
      [1, () => start],
      [3, () => stop],
      [3, () => remove('Pod', anyPod(dice))],
      [2, () => report(anyPod(dice), { phase: 'Succeeded' })],
      [1, () => createClaim('c1')],
      [1, () => createTemplate('t1')],
      [1, () => remove('ResourceClaim', dice.int(0, 3))],
      [2, () => dice.pick([...driverObjects(), remove('ResourceSlice', '$ns-s0')])],
      [1, () => create('ResourceQuota', 'a', { spec: { hard } })],
    ]),
  ];
}
