import type { JsonObject } from '../../../pkg/base/json.ts';
import type { Dice } from '../generate/dice.ts';
import { caseName, post, type Step } from '../step.ts';
import { withValueAt } from '../generate/paths.ts';

export const namespacePath = `/api/v1/namespaces/${caseName}`;
/** Stands for the name of the first pod, in the order of the summaries. */
export const firstPod = '<pod>';

const labels = { app: 'w' };
const selector = { matchLabels: labels };
const nodeNames = [0, 1, 2].map((index) => `${caseName}-${index}`);

const create = (path: string, name: string, body: JsonObject, metadata?: JsonObject): Step =>
  post(path, { ...body, metadata: { name, ...metadata } });
const patch = (path: string, body: JsonObject): Step => ({ method: 'PATCH', patch: 'strategic', path, body });
const amount = (dice: Dice): string | number => dice.pick([1, 2, '25%', '50%', '100%']);

/** The image tells the simulated kubelet what to report. */
function podSpec(dice: Dice, images: readonly string[]): JsonObject {
  const resources = { requests: { cpu: dice.pick(['100m', '100m', '100m', '200m']) } };
  return { nodeSelector: { group: caseName }, containers: [{ name: 'c', image: dice.pick(images), resources }] };
}

function claimSpec(dice: Dice): JsonObject {
  const resources = { requests: { storage: dice.pick(['1Gi', '1Gi', '9Gi']) } };
  return { accessModes: ['ReadWriteOnce'], storageClassName: caseName, resources };
}

function template(dice: Dice, isJob: boolean): JsonObject {
  const term = { labelSelector: selector, topologyKey: 'zone' };
  const constraints = {
    tolerations: [{ key: 'a', operator: 'Exists' }],
    nodeSelector: { group: caseName, zone: 'z0' },
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
    topologySpreadConstraints: [{ ...term, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' }],
  };
  const spec = podSpec(dice, isJob ? ['ready', 'done', 'done', 'fail'] : ['ready', 'ready', 'ready', 'unready']);
  return {
    metadata: { labels },
    spec: { ...spec, restartPolicy: isJob ? 'Never' : 'Always', ...dice.some(constraints, 0.1) },
  };
}

function rollingUpdate(dice: Dice): JsonObject {
  return {
    rollingUpdate: dice.pick([
      { maxSurge: amount(dice), maxUnavailable: 0 },
      { maxSurge: 0, maxUnavailable: amount(dice) },
    ]),
  };
}

const specs: Readonly<Record<string, (dice: Dice, replicas: number) => JsonObject>> = {
  replicasets: (_, replicas) => ({ selector, replicas }),
  deployments: (dice, replicas) => {
    const strategy = dice.pick([{ type: 'Recreate' }, rollingUpdate(dice), rollingUpdate(dice)]);
    return { selector, replicas, ...dice.some({ revisionHistoryLimit: dice.pick([0, 1]), strategy }, 0.5) };
  },
  daemonsets: (dice) => {
    const updateStrategy = dice.pick([{ type: 'OnDelete' }, rollingUpdate(dice)]);
    return { selector, ...dice.some({ revisionHistoryLimit: 0, updateStrategy }, 0.5) };
  },
  statefulsets: (dice, replicas) => {
    const options = {
      podManagementPolicy: 'Parallel',
      ordinals: { start: 2 },
      revisionHistoryLimit: 0,
      updateStrategy: dice.pick([{ type: 'OnDelete' }, { rollingUpdate: { partition: 1 } }]),
      volumeClaimTemplates: [{ metadata: { name: 'v' }, spec: claimSpec(dice) }],
      persistentVolumeClaimRetentionPolicy: dice.some({ whenDeleted: 'Delete', whenScaled: 'Delete' }, 0.6),
    };
    return { selector, replicas, serviceName: 'w', ...dice.some(options, 0.4) };
  },
  jobs: (dice, completions) => {
    const indexed = dice.some(
      { backoffLimitPerIndex: 0, successPolicy: { rules: [{ succeededCount: completions }] } },
      0.6,
    );
    const mode = dice.pick([{}, { completions }, { completions, completionMode: 'Indexed', ...indexed }]);
    const rules = [{ action: dice.pick(['FailJob', 'Count']), onExitCodes: { operator: 'In', values: [42] } }];
    const options = dice.some({ suspend: true, ttlSecondsAfterFinished: 0, podFailurePolicy: { rules } }, 0.2);
    // With more pods or retries, the order of their failures would decide the counts.
    return { parallelism: 1, backoffLimit: 0, ...mode, ...options };
  },
};

function surroundings(dice: Dice): readonly Step[] {
  const status = { capacity: { cpu: '4', memory: '4Gi', pods: '20' }, conditions: [{ type: 'Ready', status: 'True' }] };
  const volumeBindingMode = dice.pick(['Immediate', 'WaitForFirstConsumer']);
  const volume = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: caseName,
    capacity: { storage: '1Gi' },
    hostPath: { path: '/a' },
  };
  const service = {
    selector: labels,
    ports: [{ port: 80 }],
    ...dice.some({ clusterIP: 'None', publishNotReadyAddresses: true }),
  };
  const budget = { selector, [dice.pick(['minAvailable', 'maxUnavailable'])]: amount(dice) };
  const optional = [
    create(`${namespacePath}/resourcequotas`, 'q', {
      spec: { hard: { pods: '30', 'requests.cpu': '9', persistentvolumeclaims: '20' } },
    }),
    create(`${namespacePath}/services`, 'w', { spec: service }),
    create(`/apis/policy/v1/namespaces/${caseName}/poddisruptionbudgets`, 'b', { spec: budget }),
  ];
  return [
    create('/api/v1/namespaces', caseName, {}),
    { method: 'GET', path: `${namespacePath}/serviceaccounts/default`, until: 200 },
    ...nodeNames.flatMap((name, index) => [
      create('/api/v1/nodes', name, { status }, { labels: { group: caseName, zone: `z${index % 2}` } }),
      patch(`/api/v1/nodes/${name}`, { spec: { taints: null } }),
    ]),
    create('/apis/storage.k8s.io/v1/storageclasses', caseName, {
      provisioner: 'kubernetes.io/no-provisioner',
      volumeBindingMode,
    }),
    ...dice.list([9], (index) => create('/api/v1/persistentvolumes', `${caseName}-${index}`, { spec: volume })),
    ...optional.filter(() => dice.chance(0.4)),
  ];
}

function change(dice: Dice, resource: string, workload: string): Step {
  const pod = `${namespacePath}/pods/${firstPod}`;
  if (resource === 'jobs')
    return patch(workload, { spec: dice.pick([{ suspend: true }, { suspend: false }, { parallelism: 0 }]) });
  const roll = patch(workload, {
    spec: { template: { spec: podSpec(dice, ['ready', 'ready:2', 'ready:3', 'unready']) } },
  });
  const taints = dice.pick([null, [{ key: 'a', effect: 'NoSchedule' }], [{ key: 'a', effect: 'NoExecute' }]]);
  const scale =
    resource === 'daemonsets'
      ? patch(
          `/api/v1/nodes/${dice.pick(nodeNames)}`,
          dice.pick([{ metadata: { labels: { zone: 'z1' } } }, { spec: { taints } }]),
        )
      : patch(workload, { spec: { replicas: dice.pick([0, 1, 2, 4, 6]) } });
  const other = dice.pick<Step>([
    { method: 'DELETE', path: pod },
    create(`${pod}/eviction`, firstPod, { apiVersion: 'policy/v1', kind: 'Eviction' }),
    patch(pod, { metadata: { labels: { app: 'other' } } }),
    patch(`${pod}/status`, { status: { phase: 'Failed' } }),
    create(`${namespacePath}/persistentvolumeclaims`, 'extra', { spec: claimSpec(dice) }),
    resource === 'deployments' ? patch(workload, { spec: { paused: dice.chance(0.6) } }) : roll,
  ]);
  return dice.pick([roll, scale, other]);
}

/** Generates the life of a workload on three nodes of its own. The controllers settle after each round of steps. */
export function workloadRounds(dice: Dice): readonly (readonly Step[])[] {
  const resource = dice.pick([...Object.keys(specs), 'deployments', 'statefulsets']);
  const collection = `/apis/${resource === 'jobs' ? 'batch' : 'apps'}/v1/namespaces/${caseName}/${resource}`;
  const pod = template(dice, resource === 'jobs');
  const own = specs[resource]?.(dice, dice.pick([1, 2, 3, 5]));
  // Pods with fixed names that start together would race for the zones.
  const isRacing = own?.['podManagementPolicy'] === 'Parallel';
  const spec = { template: isRacing ? withValueAt(pod, ['spec', 'affinity'], undefined) : pod, ...own };
  const start = create(collection, 'w', { spec });
  const propagationPolicy = dice.pick(['Orphan', 'Foreground', 'Background']);
  return [
    surroundings(dice),
    [start],
    ...dice.list([3, 4], () => [change(dice, resource, `${collection}/w`)]),
    [{ method: 'DELETE', path: `${collection}/w`, body: { propagationPolicy } }],
    ...dice.list([0, 1], () => [start]),
  ];
}
