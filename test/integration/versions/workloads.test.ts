/**
 * Uses the features that are new in the controllers and the scheduler of 1.37 and 1.38, on the built
 * programs. The nodes have no kubelet, so a pod keeps the status that a test gives it, and a deleted pod stays.
 */
import { HttpsPeer } from '../../../pkg/apiserver/testdata/https-peer.ts';
import { ContractServer } from '../contract/server.ts';
import { core, eventually, YamlClient } from '../../e2e/versions/yaml-client.ts';

const apps = '/apis/apps/v1/namespaces/default';
const storage = '/apis/storage.k8s.io/v1';
const terminating = { metadata: { deletionTimestamp: expect.any(String) } };
const longAgo = '"2020-01-01T00:00:00Z"';
const readyStatus = `
  status:
    phase: Running
    startTime: ${longAgo}
    conditions: [{type: Ready, status: "True", lastTransitionTime: ${longAgo}}]`;
let server: ContractServer;
let client: YamlClient;

beforeAll(async () => {
  server = await ContractServer.start({ hasControllers: true, flags: ['--disable-admission-plugins=ServiceAccount'] });
  client = new YamlClient(server.client('json'));
  await client.create('/apis/scheduling.k8s.io/v1/priorityclasses', 'high', 'value: 10');
  await client.create('/apis/scheduling.k8s.io/v1/priorityclasses', 'middle', 'value: 5');
  await addNode('shared', 64);
});

afterAll(() => server.stop());

/** The node `a-1` belongs to the pool `a`. */
async function addNode(name: string, cpu: number): Promise<void> {
  const fields = `
    metadata: {labels: {pool: ${name.split('-')[0]}, kubernetes.io/hostname: ${name}}}
    status:
      allocatable: {cpu: ${cpu}, memory: 8Gi, pods: 99}
      declaredFeatures: [InPlacePodLevelResourcesVerticalScaling]`;
  await client.create('/api/v1/nodes', name, fields);
}

const container = (cpu: number, name = 'app'): string =>
  `{name: ${name}, image: app, resources: {requests: {cpu: ${cpu}}}}`;

const containerStatus = (cpu: number, name = 'app'): string =>
  `{name: ${name}, allocatedResources: {cpu: ${cpu}}, resources: {requests: {cpu: ${cpu}}}}`;

const podSpec = (pool: string, fields = '', containers = container(1)): string =>
  `spec: {nodeSelector: {pool: ${pool}}, tolerations: [{operator: Exists}], containers: [${containers}], ${fields}}`;

const workloadSpec = (app: string, fields: string, pod = podSpec('shared', 'nodeName: shared')): string =>
  `spec: {selector: {matchLabels: {app: ${app}}}, template: {metadata: {labels: {app: ${app}}}, ${pod}}, ${fields}}`;

const expectScheduled = (pod: string): Promise<void> =>
  client.expectCondition(pod, { type: 'PodScheduled', status: 'True' });

const expectUnschedulable = (pod: string, cause: string): Promise<void> =>
  client.expectCondition(pod, { reason: 'Unschedulable', message: expect.stringContaining(cause) });

/** Returns the path of the namespace. */
async function addNamespace(name: string): Promise<string> {
  await client.create('/api/v1/namespaces', name);
  return `/api/v1/namespaces/${name}`;
}

test.each([
  ['rolling', '{rollingUpdate: {maxUnavailable: 2}}', [1, 2]],
  ['recreated', '{type: Recreate}', [0, 1, 2]],
])('the StatefulSet %s with the strategy %s replaces the pods %j at once', async (name, strategy, ordinals) => {
  const fields = `replicas: 3, podManagementPolicy: Parallel, updateStrategy: ${strategy}`;
  await client.create(`${apps}/statefulsets`, name, workloadSpec(name, fields));
  for (const ordinal of [0, 1, 2]) {
    await eventually(() => client.patch(`${core}/pods/${name}-${ordinal}/status`, readyStatus));
  }
  await client.expectEventually(`${apps}/statefulsets/${name}`, { status: { availableReplicas: 3 } });
  await client.patch(`${apps}/statefulsets/${name}`, 'spec: {template: {metadata: {annotations: {a: b}}}}');
  for (const ordinal of ordinals) await client.expectEventually(`${core}/pods/${name}-${ordinal}`, terminating);
});

describe('an HPA', () => {
  const autoscalers = '/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers';
  let metrics: HttpsPeer;

  beforeAll(async () => {
    const timestamp = new Date().toISOString();
    const containers = [{ name: 'app', usage: { cpu: '1', memory: '1Mi' } }];
    const usage = { metadata: { namespace: 'default', name: 'sandboxed-0' }, timestamp, window: '1s', containers };
    metrics = await HttpsPeer.start();
    metrics.handle = ({ url }) => {
      if (url.includes('/queue')) return { body: { items: [{ metricName: 'queue', timestamp, value: '0' }] } };
      return { body: url.includes('/pods') ? { items: [usage] } : { kind: 'APIResourceList', resources: [] } };
    };
    await client.create(`${core}/services`, 'metrics', 'spec: {type: ExternalName, externalName: localhost}');
    for (const group of ['metrics.k8s.io', 'external.metrics.k8s.io']) {
      const registration = `
        spec:
          group: ${group}
          version: v1beta1
          service: {namespace: default, name: metrics, port: ${new URL(metrics.url).port}}
          insecureSkipTLSVerify: true
          groupPriorityMinimum: 100
          versionPriority: 100`;
      await client.create('/apis/apiregistration.k8s.io/v1/apiservices', `v1beta1.${group}`, registration);
      await eventually(() => client.get(`/apis/${group}/v1beta1`));
    }
  });

  afterAll(() => metrics.stop());

  async function autoscale(name: string, minReplicas: number, metric: string): Promise<void> {
    await eventually(() => client.patch(`${core}/pods/${name}-0/status`, readyStatus));
    await client.expectEventually(`${apps}/statefulsets/${name}`, { status: { readyReplicas: 1 } });
    const autoscaler = `
      spec:
        scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: ${name}}
        minReplicas: ${minReplicas}
        maxReplicas: 1
        behavior: {scaleDown: {stabilizationWindowSeconds: 0}}
        metrics: [${metric}]`;
    await client.create(autoscalers, name, autoscaler);
  }

  test('scales to zero', async () => {
    await client.create(`${apps}/statefulsets`, 'idle', workloadSpec('idle', 'replicas: 1'));
    await autoscale('idle', 0, '{type: External, external: {metric: {name: queue}, target: {type: Value, value: 1}}}');
    await client.expectEventually(`${apps}/statefulsets/idle`, { spec: { replicas: 0 } });
  });

  test('ignores the overhead of a pod with pod-level requests', async () => {
    await client.create('/apis/node.k8s.io/v1/runtimeclasses', 'vm', '{handler: vm, overhead: {podFixed: {cpu: 2}}}');
    const pod = podSpec('shared', 'nodeName: shared, runtimeClassName: vm, resources: {requests: {cpu: 2}}');
    await client.create(`${apps}/statefulsets`, 'sandboxed', workloadSpec('sandboxed', 'replicas: 1', pod));
    const target = '{type: Utilization, averageUtilization: 80}';
    await autoscale('sandboxed', 1, `{type: Resource, resource: {name: cpu, target: ${target}}}`);
    const currentMetrics = [{ resource: { current: { averageUtilization: 50 } } }];
    await client.expectEventually(`${autoscalers}/sandboxed`, { status: { currentMetrics } });
  });
});

test('a StorageVersionMigration succeeds', async () => {
  const migrations = '/apis/storagemigration.k8s.io/v1/storageversionmigrations';
  await client.create(migrations, 'classes', 'spec: {resource: {group: scheduling.k8s.io, resource: priorityclasses}}');
  await client.expectCondition(`${migrations}/classes`, { type: 'Succeeded', status: 'True' });
});

describe('storage', () => {
  const claims = `${core}/persistentvolumeclaims`;
  const claimSpec = (className: string): string =>
    `spec: {storageClassName: ${className}, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}`;
  const mounting = (claim: string): string => `volumes: [{name: data, persistentVolumeClaim: {claimName: ${claim}}}]`;

  test('a bound claim is Unused, and its pod waits for a driver with preventPodSchedulingIfMissing', async () => {
    const volume = `
      spec:
        storageClassName: static
        accessModes: [ReadWriteOnce]
        capacity: {storage: 1Gi}
        csi: {driver: required.test, volumeHandle: a}`;
    await client.create(`${storage}/csidrivers`, 'required.test', 'spec: {preventPodSchedulingIfMissing: true}');
    await client.create('/api/v1/persistentvolumes', 'static', volume);
    await client.create(claims, 'static', claimSpec('static'));
    await client.expectCondition(`${claims}/static`, { type: 'Unused', status: 'True' });
    await client.create(`${core}/pods`, 'reader', podSpec('shared', mounting('static')));
    await expectUnschedulable(`${core}/pods/reader`, 'required.test');
    await client.create(`${storage}/csinodes`, 'shared', 'spec: {drivers: [{name: required.test, nodeID: a}]}');
    await expectScheduled(`${core}/pods/reader`);
  });

  test('the node with more storage capacity wins, although it has less CPU', async () => {
    await addNode('disk-small', 64);
    await addNode('disk-large', 8);
    await client.create(`${storage}/csidrivers`, 'local.test', 'spec: {storageCapacity: true}');
    for (const [node, capacity] of Object.entries({ 'disk-large': '100Gi', 'disk-small': '1Gi' })) {
      const topology = `{matchLabels: {kubernetes.io/hostname: ${node}}}`;
      const fields = `{storageClassName: local, capacity: ${capacity}, nodeTopology: ${topology}}`;
      await client.create(`${storage}/namespaces/default/csistoragecapacities`, node, fields);
    }
    const storageClass = '{provisioner: local.test, volumeBindingMode: WaitForFirstConsumer}';
    await client.create(`${storage}/storageclasses`, 'local', storageClass);
    await client.create(claims, 'local', claimSpec('local'));
    await client.create(`${core}/pods`, 'writer', podSpec('disk', mounting('local')));
    const annotations = { 'volume.kubernetes.io/selected-node': 'disk-large' };
    await client.expectEventually(`${claims}/local`, { metadata: { annotations } });
  });
});

test('a resize that moves CPU between containers counts once for quotas and for the scheduler', async () => {
  const namespace = await addNamespace('moving');
  await addNode('moving', 5);
  const containers = `${container(3, 'a')}, ${container(1, 'b')}`;
  const statuses = `${containerStatus(1, 'a')}, ${containerStatus(3, 'b')}`;
  await client.create(`${namespace}/pods`, 'resized', podSpec('moving', 'nodeName: moving', containers));
  await client.patch(`${namespace}/pods/resized/status`, `status: {phase: Running, containerStatuses: [${statuses}]}`);
  await client.create(`${namespace}/pods`, 'next', podSpec('moving'));
  await expectScheduled(`${namespace}/pods/next`);
  await client.create(`${namespace}/resourcequotas`, 'cpu', 'spec: {hard: {cpu: 9}}');
  await client.expectEventually(`${namespace}/resourcequotas/cpu`, { status: { used: { cpu: '5' } } });
});

test("a deferred resize preempts a pod once the node's policy allows it", async () => {
  const namespace = await addNamespace('full');
  const deferred = `
    status:
      phase: Running
      conditions: [{type: PodResizePending, status: "True", reason: Deferred}]
      containerStatuses: [${containerStatus(1)}]`;
  await addNode('full', 2);
  await client.patch('/api/v1/nodes/full', 'spec: {podPreemptionPolicy: {disableResizePreemption: [example.test/a]}}');
  await client.create(`${namespace}/pods`, 'victim', podSpec('full'));
  await expectScheduled(`${namespace}/pods/victim`);
  const growing = podSpec('full', 'nodeName: full, priorityClassName: high', container(2));
  await client.create(`${namespace}/pods`, 'growing', growing);
  await client.patch(`${namespace}/pods/growing/status`, deferred);
  await client.expectEventually(`${namespace}/events?fieldSelector=involvedObject.name=growing`, {
    items: expect.arrayContaining([expect.objectContaining({ reason: 'FailedScheduling' })]),
  });
  expect(await client.get(`${namespace}/pods/victim`)).not.toMatchObject(terminating);
  await client.patch('/api/v1/nodes/full', 'spec: {podPreemptionPolicy: null}');
  await client.expectEventually(`${namespace}/pods/victim`, terminating);
});

test('a disruption budget with an empty selector protects the pods of its namespace from preemption', async () => {
  const namespace = await addNamespace('guarded');
  const budgets = '/apis/policy/v1/namespaces/guarded/poddisruptionbudgets';
  await addNode('guarded', 2);
  await client.create(`${namespace}/pods`, 'guarded', podSpec('guarded', 'nodeName: guarded'));
  await client.create(budgets, 'all', 'spec: {selector: {}, minAvailable: 1}');
  await client.expectEventually(`${budgets}/all`, { status: { expectedPods: 1 } });
  await client.create(`${core}/pods`, 'unguarded', podSpec('guarded', 'nodeName: guarded, priorityClassName: middle'));
  await client.create(`${core}/pods`, 'urgent', podSpec('guarded', 'priorityClassName: high'));
  await client.expectEventually(`${core}/pods/unguarded`, terminating);
});

test('a topology spread constraint with an empty selector counts every pod', async () => {
  const namespace = await addNamespace('spread');
  const spread =
    '{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}';
  await addNode('spread-small', 1);
  await addNode('spread-large', 64);
  await client.create(`${namespace}/pods`, 'first', podSpec('spread', 'nodeName: spread-large'));
  await client.create(`${namespace}/pods`, 'second', podSpec('spread', `topologySpreadConstraints: [${spread}]`));
  await client.expectEventually(`${namespace}/pods/second`, { spec: { nodeName: 'spread-small' } });
});
