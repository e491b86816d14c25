import type { Pod } from '../../../pkg/generated/types/core-v1.ts';
import { isClean } from '../../../pkg/tools/what-if/outcome/outcome.ts';
import { SmallCluster } from '../../../pkg/tools/what-if/testing/small-cluster.ts';

const started: SmallCluster[] = [];
afterEach(async () => {
  await Promise.all(started.splice(0).map((cluster) => cluster.stop()));
});

async function start(nodes: readonly string[], ...manifests: readonly string[]): Promise<SmallCluster> {
  const cluster = await SmallCluster.start(nodes, manifests.join('---\n'));
  started.push(cluster);
  return cluster;
}

const template = (app: string, cpu: string, more = ''): string =>
  `{metadata: {labels: {app: ${app}}}, spec: {containers: [{name: c, image: nginx, resources: {requests: {cpu: "${cpu}"}}}]${more}}}`;
const deployment = (name: string, replicas: number, cpu: string, more?: string): string => `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  replicas: ${replicas}
  selector: {matchLabels: {app: ${name}}}
  template: ${template(name, cpu, more)}
`;
const service = (name: string): string => `apiVersion: v1
kind: Service
metadata: {name: ${name}}
spec: {selector: {app: ${name}}, ports: [{port: 80}]}
`;
const budget = (name: string, minAvailable: number): string => `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: ${name}}
spec: {minAvailable: ${minAvailable}, selector: {matchLabels: {app: ${name}}}}
`;

/** Returns a sorted "APP NODE" entry for each pod. */
async function placesIn(cluster: SmallCluster): Promise<readonly string[]> {
  const { items } = JSON.parse(await cluster.kubectl('get pods -o json')) as { readonly items: readonly Pod[] };
  return items.map(({ metadata, spec }) => `${metadata.labels?.['app'] ?? ''} ${spec.nodeName ?? '?'}`).sort();
}

test('a simulated drain predicts the placements of the real drain', async () => {
  // "large" fits only on b, and "small" only on c.
  const cluster = await start(
    ['a', 'b', 'c'],
    deployment('fill-b', 1, '500m', ', nodeSelector: {kubernetes.io/hostname: b}'),
    deployment('fill-c', 1, '1600m', ', nodeSelector: {kubernetes.io/hostname: c}'),
  );
  await cluster.kubectl('rollout status deployment');
  await cluster.kubectl('cordon b c');
  await cluster.kubectl('apply -f -', [deployment('large', 1, '1400m'), deployment('small', 1, '300m')].join('---\n'));
  await cluster.kubectl('rollout status deployment');
  await cluster.kubectl('uncordon b c');
  const before = await placesIn(cluster);
  const predicted = await cluster.whatIf('drain a');
  expect(await placesIn(cluster)).toEqual(before);
  const { moved, waiting } = predicted;
  expect(waiting).toEqual([]);
  await cluster.kubectl('drain a --ignore-daemonsets');
  await cluster.kubectl('rollout status deployment');
  const rest = before.filter((place) => !place.endsWith(' a'));
  expect(moved.map(({ from }) => from)).toEqual(['a', 'a']);
  expect([...rest, ...moved.map(({ workload, to }) => `${workload.name} ${to ?? '?'}`)].sort()).toEqual(
    await placesIn(cluster),
  );
});

test("an unschedulable pod is reported with the scheduler's real message", async () => {
  const cluster = await start(['a', 'b'], deployment('web', 2, '1500m'), service('web'));
  await cluster.kubectl('rollout status deployment/web');
  const { waiting, ...outcome } = await cluster.whatIf('drain b');
  expect(isClean({ waiting, ...outcome })).toBe(false);
  expect(outcome.moved).toMatchObject([{ workload: { kind: 'Deployment', name: 'web' }, from: 'b' }]);
  const without = await cluster.whatIf('delete node b');
  expect(without.waiting).toMatchObject([{ reason: expect.stringContaining('0/1 nodes are available') as string }]);
  await cluster.kubectl('drain b');
  await cluster.kubectl('wait --for=condition=PodScheduled=False pod -l app=web --field-selector=spec.nodeName=');
  const message = await cluster.kubectl(
    'get pods --field-selector=spec.nodeName= -o jsonpath={.items[*].status.conditions[0].message}',
  );
  expect(waiting).toMatchObject([{ reason: message }]);
});

test('reports blocked evictions, pods tied to a local volume, and Services without endpoints', async () => {
  const volume = `apiVersion: v1
kind: PersistentVolume
metadata: {name: disk}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: local
  local: {path: /disk}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [a]}]}]}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: disk}
spec: {accessModes: [ReadWriteOnce], storageClassName: local, resources: {requests: {storage: 1Gi}}}
`;
  const mounted = ', volumes: [{name: disk, persistentVolumeClaim: {claimName: disk}}]';
  const cluster = await start(['a'], volume, deployment('db', 1, '100m', mounted), service('db'));
  await cluster.kubectl(
    'apply -f -',
    [deployment('api', 2, '100m'), budget('api', 2), deployment('web', 1, '100m'), service('web')].join('---\n'),
  );
  await cluster.kubectl('rollout status deployment');
  await cluster.addNode('b');
  const outcome = await cluster.whatIf('drain a');
  expect(outcome).toMatchObject({
    moved: [
      { workload: { name: 'db' }, from: 'a' },
      { workload: { name: 'web' }, from: 'a', to: 'b' },
    ],
    waiting: [
      {
        workload: { name: 'db' },
        reason: expect.stringContaining("didn't match PersistentVolume's node affinity") as string,
      },
    ],
    blocked: [1, 2].map(() => ({
      node: 'a',
      reason: 'The disruption budget api needs 2 healthy pods and has 2 currently',
    })),
    services: { noEndpoints: ['default/db'], interrupted: ['default/web'] },
  });
});

test('reports replicas that exceed the capacity or a quota', async () => {
  const cluster = await start(['a'], deployment('web', 1, '500m'));
  await cluster.kubectl('rollout status deployment/web');
  const full = await cluster.whatIf('scale deployment/web --replicas=6');
  expect(full.added.filter(({ node }) => node === 'a')).toHaveLength(3);
  expect(full.waiting.map(({ reason }) => reason)).toEqual(
    [1, 2].map(() => expect.stringContaining('Insufficient cpu') as string),
  );
  await cluster.kubectl('create quota few --hard=pods=2');
  const refused = await cluster.whatIf('scale deployment/web --replicas=6');
  expect(refused.refused).toMatchObject([{ workload: { kind: 'Deployment', name: 'web' }, missing: 4 }]);
  expect(refused.refused[0]?.reason).toContain('exceeded quota: few');
});

test('an upgrade reports the node that cannot be drained and the interrupted Services', async () => {
  const cluster = await start(
    ['a', 'b'],
    deployment('web', 1, '100m'),
    service('web'),
    deployment('api', 1, '100m'),
    budget('api', 1),
  );
  await cluster.kubectl('rollout status deployment');
  const { nodes = [], services, blocked } = await cluster.whatIf('upgrade');
  expect(nodes.map(({ name }) => name)).toEqual(['a', 'b']);
  // The PodDisruptionBudget blocks the eviction of the "api" pod.
  const [stuck] = blocked;
  expect(nodes.filter(({ drained }) => !drained).map(({ name }) => name)).toEqual([stuck?.node]);
  expect(services).toEqual({ noEndpoints: [], interrupted: ['default/web'] });
});

test("never writes to the cluster or reads Secrets, and passes on kubectl's errors", async () => {
  const cluster = await start(['a'], deployment('web', 1, '100m'));
  await cluster.whatIf('apply -f -', { input: deployment('web', 2, '100m') });
  await expect(cluster.whatIf('drain nowhere')).rejects.toThrow('nodes "nowhere" not found');
  expect(cluster.requests.length).toBeGreaterThan(30);
  expect(cluster.requests.filter(({ method, path }) => method !== 'GET' || path.includes('/secrets'))).toEqual([]);
});

test('a forbidden list becomes a note, except for nodes, which are required', async () => {
  const cluster = await start(['a', 'b'], deployment('api', 2, '100m'), budget('api', 2));
  await cluster.kubectl('rollout status deployment');
  await cluster.kubectl(
    'create clusterrole some --verb=list --resource=pods,services,deployments,replicasets,namespaces,serviceaccounts',
  );
  await cluster.kubectl('create clusterrolebinding some --clusterrole=some --user=eve');
  const eve = { user: 'eve', groups: ['system:authenticated'] };
  await expect(cluster.whatIf('drain a', eve)).rejects.toThrow(
    /cannot simulate without listing nodes: .* "eve" cannot list/,
  );
  await cluster.kubectl('create clusterrole nodes --verb=list --resource=nodes');
  await cluster.kubectl('create clusterrolebinding nodes --clusterrole=nodes --user=eve');
  const { blocked, notes } = await cluster.whatIf('drain a', eve);
  expect(blocked).toEqual([]);
  expect(notes).toContain('poddisruptionbudgets.policy cannot be read: no PodDisruptionBudget blocks an eviction');
});

test('provisions volumes, and adds notes for operators and webhooks', async () => {
  const storage = `apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: cloud}
provisioner: disks.example.com
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 0
  serviceName: db
  selector: {matchLabels: {app: db}}
  template: ${template('db', '100m')}
  volumeClaimTemplates:
  - metadata: {name: disk}
    spec: {accessModes: [ReadWriteOnce], storageClassName: cloud, resources: {requests: {storage: 1Gi}}}
`;
  const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget, listKind: WidgetList}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`;
  const cluster = await start(['a', 'b'], storage, definition);
  await cluster.kubectl('wait --for=condition=Established crd/widgets.example.com');
  await cluster.kubectl('create -f -', '{apiVersion: example.com/v1, kind: Widget, metadata: {name: w}}');
  const uid = await cluster.kubectl('get widget w -o jsonpath={.metadata.uid}');
  const owner = `{apiVersion: example.com/v1, kind: Widget, name: w, uid: ${uid}, controller: true}`;
  await cluster.kubectl(
    'create -f -',
    `{apiVersion: v1, kind: Pod, metadata: {name: w-1, ownerReferences: [${owner}]}, spec: {nodeName: a, containers: [{name: c, image: i}]}}`,
  );
  await cluster.kubectl('wait --for=condition=Ready pod/w-1');
  const rules = '[{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]';
  const client = '{service: {name: guard, namespace: default}}';
  await cluster.kubectl(
    'create -f -',
    `{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: guard}, webhooks: [{name: guard.example.com, rules: ${rules}, clientConfig: ${client}, sideEffects: None, admissionReviewVersions: [v1]}]}`,
  );
  const { ended, notes } = await cluster.whatIf('drain a');
  expect(ended).toEqual([
    { workload: { kind: 'Widget', namespace: 'default', name: 'w' }, pod: 'w-1', node: 'a', operator: 'Widget' },
  ]);
  expect(notes).toEqual(['Operators are not simulated, so pods owned by Widget are not replaced.']);
  const scaled = await cluster.whatIf('scale statefulset/db --replicas=2');
  expect(scaled.waiting).toEqual([]);
  expect(scaled.added.map(({ pod }) => pod)).toEqual(['db-0', 'db-1']);
  expect(scaled.notes).toEqual(['These admission webhooks are not called, and might reject or modify pods: guard.']);
});

test('retries a failed list, and fails if the error persists', async () => {
  const cluster = await start(['a'], deployment('api', 1, '100m'), budget('api', 1));
  await cluster.kubectl('rollout status deployment');
  cluster.failures.set('poddisruptionbudgets', 1);
  expect((await cluster.whatIf('drain a')).blocked).toHaveLength(1);
  cluster.failures.set('poddisruptionbudgets', Infinity);
  await expect(cluster.whatIf('drain a')).rejects.toThrow('failed to list poddisruptionbudgets');
});

test('admission policies apply with their parameters; one that needs Secrets is ignored, with a note', async () => {
  const rules = '{resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}';
  const object = (kind: string, name: string, spec: string): string =>
    `{apiVersion: admissionregistration.k8s.io/v1, kind: ${kind}, metadata: {name: ${name}}, spec: {${spec}}}\n`;
  const common = (kind: string): string => `matchConstraints: ${rules}, paramKind: {apiVersion: v1, kind: ${kind}}`;
  const reference = 'paramRef: {name: p, namespace: default, parameterNotFoundAction: Deny}';
  const patch = '[JSONPatch{op: "add", path: "/spec/nodeSelector", value: {"pool": params.data.pool}}]';
  const mutation = `reinvocationPolicy: Never, mutations: [{patchType: JSONPatch, jsonPatch: {expression: '${patch}'}}]`;
  const cluster = await start(
    ['a'],
    deployment('web', 0, '100m'),
    '{apiVersion: v1, kind: ConfigMap, metadata: {name: p}, data: {pool: gpu}}\n',
    object('MutatingAdmissionPolicy', 'pool', `${common('ConfigMap')}, ${mutation}`),
    object('MutatingAdmissionPolicyBinding', 'pool', `policyName: pool, ${reference}`),
    object('ValidatingAdmissionPolicy', 'key', `${common('Secret')}, validations: [{expression: 'true'}]`),
    object('ValidatingAdmissionPolicyBinding', 'key', `policyName: key, validationActions: [Deny], ${reference}`),
  );
  const { waiting, refused, notes } = await cluster.whatIf('scale deployment/web --replicas=1');
  expect(refused).toEqual([]);
  expect(waiting).toMatchObject([{ reason: expect.stringContaining("didn't match Pod's node affinity/selector") }]);
  expect(notes).toEqual(['ValidatingAdmissionPolicyBinding key is ignored: its parameters (secrets) were not read']);
});

test('resources that are not copied can be deleted, but not read', async () => {
  const manifests = [deployment('drain', 1, '100m'), '{apiVersion: v1, kind: ConfigMap, metadata: {name: c}}\n'];
  const cluster = await start(['a'], ...manifests);
  await cluster.kubectl('rollout status deployment');
  const { ended, notes } = await cluster.whatIf('delete -f -', { input: manifests.join('---\n') });
  expect(ended).toHaveLength(1);
  expect(notes).toEqual(["The copy has no configmaps: the command's effect on them is not checked."]);
  await expect(cluster.whatIf('label configmap c a=b')).rejects.toThrow('needs configmaps, which are not copied');
  expect((await cluster.whatIf('scale deployment drain --replicas=2')).added).toHaveLength(1);
});

/** Starts three pods on node "a" that tolerate the taint "brief" for this long, and adds an empty node "b". */
async function startTolerating(seconds: number): Promise<SmallCluster> {
  const toleration = `{key: brief, operator: Exists, effect: NoExecute, tolerationSeconds: ${seconds}}`;
  const cluster = await start(['a'], deployment('web', 3, '100m', `, tolerations: [${toleration}]`));
  await cluster.kubectl('rollout status deployment');
  await cluster.addNode('b');
  return cluster;
}

const notFinal = 'Pods would keep changing after the simulated period, so the result is not final.';

test('a toleration is followed until it expires', async () => {
  const cluster = await startTolerating(3600);
  await cluster.kubectl('cordon a');
  expect(await cluster.whatIf('taint node a brief=1:NoExecute')).toMatchObject({
    moved: [{ to: 'b' }, { to: 'b' }, { to: 'b' }],
    notes: [],
  });
});

test('replacements that return to the tainted node are followed to the end of the simulated period', async () => {
  const cluster = await startTolerating(24 * 3600);
  expect(await cluster.whatIf('taint node a brief=1:NoExecute')).toMatchObject({
    moved: [{}, {}, {}],
    notes: [notFinal],
  });
});

test('a toleration that outlasts the simulated period becomes a note', async () => {
  const cluster = await startTolerating(365 * 24 * 3600);
  expect(await cluster.whatIf('taint node a brief=1:NoExecute')).toMatchObject({ moved: [], notes: [notFinal] });
});

test('a rollout is followed through its minReadySeconds', async () => {
  const cluster = await start(['a', 'b'], deployment('web', 3, '100m'));
  await cluster.kubectl('rollout status deployment');
  const change = '{"spec":{"minReadySeconds":600,"progressDeadlineSeconds":900,"template":{"spec":{"hostname":"h"}}}}';
  expect(await cluster.whatIf(`patch deployment web -p ${change}`)).toMatchObject({
    moved: [{}, {}, {}],
    added: [],
    notes: [],
  });
});
