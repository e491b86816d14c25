import { startControlPlane, type ControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { type Answer, type Send, rawClient } from '../../upstream/advisories/raw-client.ts';

// All tests share one server and use separate objects.
let controlPlane: ControlPlane;
let send: Send;
beforeAll(async () => {
  controlPlane = await startControlPlane({ controllers: ['namespace-controller'], scheduler: false });
  send = rawClient(controlPlane.kubeconfig);
});
afterAll(async () => controlPlane.stop());

const pods = '/api/v1/namespaces/default/pods';
const pod = (name: string, spec: object = {}, metadata: object = {}): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, ...metadata },
  spec: { containers: [{ name: 'c', image: 'i' }], ...spec },
});

async function made(path: string, object: object): Promise<{ readonly metadata: { readonly uid: string } }> {
  const answer = await send('POST', path, object);
  expect(answer).toMatchObject({ status: 201 });
  return JSON.parse(answer.text) as never;
}

/** Creates a CRD in the given group. */
async function define(
  group: string,
  plural: string,
  scope: 'Cluster' | 'Namespaced',
  version: object = {},
): Promise<void> {
  const kind = plural.replace(/^./, (first) => first.toUpperCase());
  await made('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope,
      names: { plural, singular: plural, kind, listKind: `${kind}List` },
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
          ...version,
        },
      ],
    },
  });
  const path = scope === 'Cluster' ? `/apis/${group}/v1/${plural}` : `/apis/${group}/v1/namespaces/default/${plural}`;
  while ((await send('GET', path)).status !== 200);
  await made(path, { apiVersion: `${group}/v1`, kind, metadata: { name: 'one' }, items: [1, 2, 3] });
}

test('a cluster-scoped custom object cannot be reached through a namespace', async () => {
  await define('wide.example', 'wides', 'Cluster');
  for (const [method, path] of [
    ['GET', 'wides/one'],
    ['GET', 'wides'],
    ['DELETE', 'wides/one'],
  ] as const)
    expect(await send(method, `/apis/wide.example/v1/namespaces/default/${path}`)).toMatchObject({ status: 404 });
  expect(await send('GET', '/apis/wide.example/v1/wides/one')).toMatchObject({ status: 200 });
});

test('no encoding of a name gives access to objects of another kind', async () => {
  await define('near.example', 'near', 'Namespaced');
  await define('near.example', 'nears', 'Namespaced');
  const root = '/apis/near.example/v1/namespaces/default';
  for (const name of [
    '..%2Fnears%2Fone',
    '%2e%2e/nears/one',
    '..',
    '%2E%2E',
    'one%2F..%2F..%2Fnears',
    '%2Fnears%2Fone',
  ]) {
    const { status, text } = await send('GET', `${root}/near/${name}`);
    expect([name, status >= 400, text.includes('"kind":"Nears"')]).toEqual([name, true, false]);
  }
  const listed = JSON.parse((await send('GET', `${root}/near`)).text) as { readonly items: readonly object[] };
  expect(listed.items).toHaveLength(1);
});

test('tables with a JSONPath range column can be read concurrently', async () => {
  const column = { name: 'Items', type: 'string', jsonPath: '{range .items[*]}{@}{end}' };
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'ranges.range.example' },
    spec: {
      group: 'range.example',
      scope: 'Namespaced',
      names: { plural: 'ranges', singular: 'range', kind: 'Range', listKind: 'RangeList' },
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
          additionalPrinterColumns: [column],
        },
      ],
    },
  };
  const answer = await send('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
  if (answer.status !== 201) {
    expect(answer).toMatchObject({ status: 422 });
    return;
  }
  const path = '/apis/range.example/v1/namespaces/default/ranges';
  while ((await send('GET', path)).status !== 200);
  await made(path, { apiVersion: 'range.example/v1', kind: 'Range', metadata: { name: 'one' }, items: [1, 2, 3] });
  const table = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' };
  const answers = await Promise.all(Array.from({ length: 50 }, () => send('GET', path, undefined, table)));
  expect(new Set(answers.map(({ status, text }) => `${status} ${text}`)).size).toBe(1);
  expect(answers[0]?.status).toBe(200);
});

test('a policy for nodes sees the original old object, regardless of the status update', async () => {
  const registration = '/apis/admissionregistration.k8s.io/v1';
  await made(`${registration}/validatingadmissionpolicies`, {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingAdmissionPolicy',
    metadata: { name: 'fixed-zone' },
    spec: {
      matchConstraints: {
        resourceRules: [
          { apiGroups: [''], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['nodes', 'nodes/status'] },
        ],
      },
      validations: [
        {
          expression: "object.metadata.labels['zone'] == oldObject.metadata.labels['zone']",
          message: 'zones are fixed',
        },
      ],
    },
  });
  await made(`${registration}/validatingadmissionpolicybindings`, {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata: { name: 'fixed-zone' },
    spec: { policyName: 'fixed-zone', validationActions: ['Deny'] },
  });
  await made('/api/v1/nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name: 'w2', labels: { zone: 'a' } } });
  const change = { metadata: { labels: { zone: 'b' } } };
  let answer: Answer;
  do answer = await send('PATCH', '/api/v1/nodes/w2', change);
  while (answer.status === 200 && (await send('PATCH', '/api/v1/nodes/w2', { metadata: { labels: { zone: 'a' } } })));
  expect(answer.text).toContain('zones are fixed');
  await send('PATCH', '/api/v1/nodes/w2/status', change);
  expect((await send('GET', '/api/v1/nodes/w2')).text).toContain('"zone":"a"');
});

test('a service account that is limited to its mountable secrets cannot read others through envFrom', async () => {
  await made('/api/v1/namespaces/default/serviceaccounts', {
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    metadata: { name: 'careful', annotations: { 'kubernetes.io/enforce-mountable-secrets': 'true' } },
  });
  const containers = [{ name: 'c', image: 'i', envFrom: [{ secretRef: { name: 'of-others' } }] }];
  expect(await send('POST', pods, pod('reader', { serviceAccountName: 'careful', containers }))).toMatchObject({
    status: 403,
    text: expect.stringContaining('does not reference that secret') as string,
  });
});

test.each(['127.0.0.1', '::1', '169.254.169.254', '224.0.0.1', '0.0.0.0'])(
  'an endpoint cannot have the address %s, which would reach the node itself',
  async (ip) => {
    const metadata = { name: 'strange' };
    const endpoints = { apiVersion: 'v1', kind: 'Endpoints', metadata, subsets: [{ addresses: [{ ip }] }] };
    const slice = {
      ...{ apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', metadata },
      ...{ addressType: ip.includes(':') ? 'IPv6' : 'IPv4', endpoints: [{ addresses: [ip] }] },
    };
    expect((await send('POST', '/api/v1/namespaces/default/endpoints', endpoints)).status).toBe(422);
    expect((await send('POST', '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', slice)).status).toBe(422);
  },
);

test("a namespace editor cannot point its Services at other tenants' addresses", async () => {
  for (const role of ['system:aggregate-to-edit', 'system:aggregate-to-admin']) {
    const { text } = await send('GET', `/apis/rbac.authorization.k8s.io/v1/clusterroles/${role}`);
    const { rules } = JSON.parse(text) as {
      readonly rules: readonly { readonly verbs: readonly string[]; readonly resources?: readonly string[] }[];
    };
    const writing = rules.filter(({ verbs }) =>
      verbs.some((verb) => ['*', 'create', 'update', 'patch'].includes(verb)),
    );
    const resources = writing.flatMap((rule) => rule.resources ?? []);
    expect(resources.filter((name) => /^(endpoints|endpointslices|\*)$/.test(name))).toEqual([]);
  }
});

test('requests for unknown resources create no metric series', async () => {
  const series = async (): Promise<number> =>
    (await send('GET', '/metrics')).text.split('\n').filter((line) => line.startsWith('apiserver_request')).length;
  const strange = async (index: number): Promise<Answer> =>
    send(index % 2 === 0 ? 'GET' : `VERB${index}`, `/apis/g${index}.example/v${index}/things${index}/x`);
  await Promise.all([0, 2].map(strange));
  const before = await series();
  await Promise.all(Array.from({ length: 100 }, (_, index) => strange(2 * index + 10)));
  expect((await series()) - before).toBeLessThan(10);
});

test('an autoscaler that an old client has patched has no metric without its target', async () => {
  const path = '/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers';
  const spec = { maxReplicas: 3, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'd' } };
  await made(path, {
    apiVersion: 'autoscaling/v1',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'old' },
    spec: { ...spec, targetCPUUtilizationPercentage: 50 },
  });
  const annotations = { 'autoscaling.alpha.kubernetes.io/metrics': '[{"type":"Resource"},{"type":"Pods"}]' };
  await send('PATCH', `${path}/old`, { metadata: { annotations }, spec: { targetCPUUtilizationPercentage: null } });
  const { text } = await send('GET', '/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers/old');
  const stored = JSON.parse(text) as { readonly spec: { readonly metrics?: readonly object[] } };
  for (const metric of stored.spec.metrics ?? []) expect(Object.keys(metric)).toHaveLength(2);
});

test.each([
  ['while it ends', 'NamespaceContentRemaining', { finalizers: ['example.com/busy'] }],
  ['while it cannot be deleted', 'NamespaceDeletionContentFailure","status":"True', {}],
])('the network policies of a deleted namespace protect its last pod %s', async (_, condition, metadata) => {
  const name = `going-${condition.length}`;
  const root = `/api/v1/namespaces/${name}`;
  await made('/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  const policies = `/apis/networking.k8s.io/v1/namespaces/${name}/networkpolicies`;
  await made(policies, {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'closed' },
    spec: { podSelector: {}, policyTypes: ['Ingress'] },
  });
  await made(`${root}/serviceaccounts`, { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } });
  await made(`${root}/pods`, pod('last', { automountServiceAccountToken: false }, metadata));
  const times = 'finalizers' in metadata ? 0 : 5;
  controlPlane.faults.failWrites({ operation: 'DELETE', resource: 'pods', namespace: name, status: 500, times });
  await send('DELETE', root);
  while (!(await send('GET', root)).text.includes(condition));
  expect((await send('GET', `${policies}/closed`)).status).toBe(200);
  await send('PATCH', `${root}/pods/last`, { metadata: { finalizers: null } });
  while ((await send('GET', root)).status !== 404);
});
