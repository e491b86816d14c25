import type { ApiObject } from '../../../pkg/client/resource.ts';
import type { ObjectId } from '../../../pkg/tools/history/change.ts';
import { History } from '../../../pkg/tools/history/history.ts';

const [nodeCount, podsOfEach] = [50, 20];
const startTime = Date.parse('2026-01-01T12:00:00Z');
const labelsOf = (name: string) => ({ app: name });

function made(kind: string, apiVersion: string, name: string, more: object, metadata: object = {}): ApiObject {
  const created = { creationTimestamp: new Date(startTime).toISOString(), resourceVersion: '1' };
  return {
    kind,
    apiVersion,
    ...more,
    metadata: { name, uid: `${kind} ${name}`, ...created, ...metadata },
  } as ApiObject;
}

const ownedBy = (kind: string, name: string) => ({
  ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid: `${kind} ${name}`, controller: true }],
});

/** Returns a workload's Service and its EndpointSlice. */
function service(name: string, namespace: string, pods: readonly string[]): (readonly [ObjectId, ApiObject])[] {
  const spec = { selector: labelsOf(name), clusterIP: '198.19.0.1', ports: [{ port: 80 }] };
  const endpoints = pods.map((pod, place) => ({
    addresses: [`198.19.1.${place + 1}`],
    conditions: { ready: true },
    targetRef: { kind: 'Pod', namespace, name: pod },
  }));
  const slice = `${name}-abcde`;
  const labels = { 'kubernetes.io/service-name': name };
  return [
    [`services/${namespace}/${name}`, made('Service', 'v1', name, { spec }, { namespace })],
    [
      `endpointslices.discovery.k8s.io/${namespace}/${slice}`,
      made('EndpointSlice', 'discovery.k8s.io/v1', slice, { endpoints }, { namespace, labels }),
    ],
  ];
}

const podSpec = { containers: [{ name: 'main', image: 'shop:1.4', resources: { requests: { cpu: '100m' } } }] };

const time = new Date(startTime).toISOString();

const runningStatus = {
  phase: 'Running',
  conditions: ['PodReadyToStartContainers', 'Initialized', 'Ready', 'ContainersReady', 'PodScheduled'].map((type) => ({
    type,
    status: 'True',
    lastTransitionTime: time,
  })),
  containerStatuses: [{ name: 'main', ready: true, restartCount: 0, state: { running: { startedAt: time } } }],
};

/** Brings a pod to about 4 kB of JSON, the size of a small pod in a real cluster. */
const managedFields = ['kube-controller-manager', 'kubelet'].map((manager) => ({
  manager,
  operation: 'Update',
  time,
  fieldsV1: Object.fromEntries(Array.from({ length: 40 }, (_, i) => [`f:field${i}`, { '.': {}, 'f:name': {} }])),
}));

function workload(name: string, namespaces: number): (readonly [ObjectId, ApiObject])[] {
  const labels = labelsOf(name);
  const namespace = `team-${Number(name.slice(4)) % namespaces}`;
  const spec = {
    replicas: podsOfEach,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: podSpec },
  };
  const set = `${name}-7d4b9c`;
  const pods = Array.from({ length: podsOfEach }, (_, number) => {
    const pod = `${set}-${number}`;
    const nodeName = `node-${(number * 7 + Number(name.slice(4))) % nodeCount}`;
    const status = runningStatus;
    const owned = { namespace, labels, managedFields, ...ownedBy('ReplicaSet', set) };
    return [
      `pods/${namespace}/${pod}`,
      made('Pod', 'v1', pod, { spec: { ...podSpec, nodeName }, status }, owned),
    ] as const;
  });
  return [
    [`deployments.apps/${namespace}/${name}`, made('Deployment', 'apps/v1', name, { spec }, { namespace, labels })],
    [
      `replicasets.apps/${namespace}/${set}`,
      made('ReplicaSet', 'apps/v1', set, { spec }, { namespace, labels, ...ownedBy('Deployment', name) }),
    ],
    ...pods,
    ...service(
      name,
      namespace,
      pods.map(([, { metadata }]) => metadata.name ?? ''),
    ),
  ];
}

const byId = ([a]: readonly [ObjectId, ApiObject], [b]: readonly [ObjectId, ApiObject]): number => (a < b ? -1 : 1);

/** Returns Deployments of 20 pods on 50 nodes, each with a Service, sorted by ID as an API server lists them. */
export function largeCluster(workloads = 100, namespaces = 8): readonly (readonly [ObjectId, ApiObject])[] {
  const status = {
    allocatable: { cpu: '16', memory: '64Gi', pods: '110' },
    conditions: [{ type: 'Ready', status: 'True' }],
  };
  const nodes = Array.from({ length: nodeCount }, (_, number) => {
    const name = `node-${number}`;
    return [`nodes//${name}`, made('Node', 'v1', name, { status })] as const;
  });
  return [
    ...nodes,
    ...Array.from({ length: workloads }, (_, number) => workload(`app-${number}`, namespaces)).flat(),
  ].sort(byId);
}

const writtenBy = (manager: string, subresource: string, at: number) => ({
  managedFields: [{ manager, operation: 'Update', subresource, time: new Date(at).toISOString() }],
});

/** Returns the next revision of an object. */
function later(before: ApiObject, revision: number, fields: object, metadata: object): ApiObject {
  return {
    ...before,
    ...fields,
    metadata: { ...before.metadata, ...metadata, resourceVersion: String(revision) },
  } as ApiObject;
}

/** Selects the workloads whose pods fail with ImagePullBackOff instead of only becoming unready. */
const hasBadImage = (id: ObjectId): boolean => /\/app-[1-9]-/.test(id);

function statusOf(id: ObjectId, ready: boolean): object {
  const conditions = [{ type: 'Ready', status: ready ? 'True' : 'False' }];
  if (ready || !hasBadImage(id)) return { phase: 'Running', conditions };
  const waiting = { reason: 'ImagePullBackOff', message: 'Back-off pulling image "shop:1.4": not found' };
  return { phase: 'Pending', conditions, containerStatuses: [{ name: 'main', restartCount: 0, state: { waiting } }] };
}

/** Every this many changes, a user scales a Deployment. */
const scaleEvery = 250;

/** Returns a history of 2,000 pods with 5,000 readiness changes in ten minutes. */
export function busyHistory(): History {
  const history = new History();
  const start = largeCluster();
  history.addInitial(start);
  const pods = start.filter(([id]) => id.startsWith('pods/'));
  const deployments = start.filter(([id]) => id.startsWith('deployments.apps/'));
  const isReady = new Map(pods.map(([id]) => [id, true]));
  for (let number = 0; number < 5000; number++) {
    const [revision, at] = [number + 2, startTime + number * 120];
    if (number % scaleEvery === 0) {
      const [id, deployment] = deployments[number / scaleEvery] as (typeof deployments)[number];
      const metadata = { generation: number, ...writtenBy('kubectl', 'scale', at) };
      history.add({ revision, at, id, after: later(deployment, revision, {}, metadata) });
      continue;
    }
    const [id, pod] = pods[(number * 7919) % pods.length] as (typeof pods)[number];
    const ready = isReady.get(id) !== true;
    isReady.set(id, ready);
    const status = statusOf(id, ready);
    history.add({ revision, at, id, after: later(pod, revision, { status }, writtenBy('kubelet', 'status', at)) });
  }
  return history;
}
