import { at } from '../api/behavior.ts';
import { featuresOfVersion } from '../api/features/features-of-version.ts';
import { readFeatures } from '../api/features/read-features.ts';
import type { JsonObject, JsonValue } from '../base/json.ts';
import { TestServer, type Reply } from './testdata/api-server.ts';

const versions = ['1.34', '1.35', '1.36'] as const;
const servers = versions.map(() => new TestServer());
const enabledVersions = new Set(
  ['admissionregistration.k8s.io', 'certificates.k8s.io', 'storagemigration.k8s.io'].map((group) => `${group}/v1beta1`),
);

beforeAll(async () => {
  for (const [index, version] of versions.entries())
    await servers[index]?.start({ enabledVersions, features: featuresOfVersion(version) });
});
afterAll(() => Promise.all(servers.map((server) => server.end())));

const all = (...request: Parameters<TestServer['send']>): Promise<Reply[]> =>
  Promise.all(servers.map((server) => server.send(...request)));
const statusesOf = (replies: readonly Reply[]): readonly number[] => replies.map(({ status }) => status);
const valueOf = ({ body }: Reply, path: string): JsonValue | undefined => at(body as JsonObject, ...path.split('.'));

const core = '/api/v1/namespaces/default';
const podSpec = (container: JsonObject = {}, spec: JsonObject = {}): JsonObject => ({
  containers: [{ name: 'c', image: 'busybox', ...container }],
  ...spec,
});
const rule = (action: string): JsonObject => ({
  restartPolicy: 'Never',
  restartPolicyRules: [{ action, exitCodes: { operator: 'In', values: [42] } }],
});
const imageVolume = podSpec(
  { volumeMounts: [{ name: 'v', mountPath: '/v' }] },
  { volumes: [{ name: 'v', image: { reference: 'data:1' } }] },
);
const template = (spec: JsonObject): JsonObject => ({ template: { spec } });
const ingressTo = (name: string): JsonObject => ({
  spec: { defaultBackend: { service: { name, port: { number: 80 } } } },
});
const policyFrom = (cidr: string): JsonObject => ({
  spec: { podSelector: {}, ingress: [{ from: [{ ipBlock: { cidr } }] }] },
});
const networking = '/apis/networking.k8s.io/v1/namespaces/default';

test.each([
  ['/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies', 404, 404, 200],
  ['/apis/admissionregistration.k8s.io/v1beta1/mutatingadmissionpolicies', 200, 200, 200],
  ['/apis/certificates.k8s.io/v1beta1/podcertificaterequests', 404, 200, 200],
  ['/apis/storagemigration.k8s.io/v1beta1', 404, 200, 200],
  ['/statusz', 404, 404, 200],
  ['/flagz', 404, 404, 200],
])('GET %s returns %d in 1.34, %d in 1.35 and %d in 1.36', async (path, ...expected) => {
  expect(statusesOf(await all('GET', path))).toEqual(expected);
});

test.each<[string, string, JsonObject, string]>([
  ['template.spec.hostnameOverride', '1.35', template(podSpec({}, { hostnameOverride: 'x' })), `${core}/podtemplates`],
  ['template.spec.containers.0.restartPolicy', '1.35', template(podSpec(rule('Restart'))), `${core}/podtemplates`],
  ['template.spec.volumes', '1.35', template(imageVolume), `${core}/podtemplates`],
  ['template.spec.containers.0.volumeMounts', '1.35', template(imageVolume), `${core}/podtemplates`],
  [
    'spec.jobTemplate.spec.template.spec.hostnameOverride',
    '1.35',
    {
      spec: {
        schedule: '@daily',
        jobTemplate: { spec: template(podSpec({}, { hostnameOverride: 'x', restartPolicy: 'Never' })) },
      },
    },
    '/apis/batch/v1/namespaces/default/cronjobs',
  ],
  [
    'spec.behavior.scaleUp.tolerance',
    '1.35',
    {
      spec: {
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' },
        maxReplicas: 2,
        behavior: { scaleUp: { tolerance: '50m' } },
      },
    },
    '/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers',
  ],
  [
    'spec.nodeAllocatableUpdatePeriodSeconds',
    '1.35',
    { spec: { nodeAllocatableUpdatePeriodSeconds: 60 } },
    '/apis/storage.k8s.io/v1/csidrivers',
  ],
  [
    'spec.extendedResourceName',
    '1.36',
    { spec: { extendedResourceName: 'example.com/gpu' } },
    '/apis/resource.k8s.io/v1/deviceclasses',
  ],
  ['status.declaredFeatures', '1.36', { status: { declaredFeatures: ['Feature'] } }, '/api/v1/nodes'],
])('%s is dropped before %s', async (path, since, object, url) => {
  const replies = await all('POST', `${url}?dryRun=All`, { body: { metadata: { name: 'a' }, ...object } });
  expect(statusesOf(replies)).toEqual([201, 201, 201]);
  expect(replies.map((reply) => valueOf(reply, path) !== undefined)).toEqual(versions.map((each) => each >= since));
});

test.each<[string, readonly number[], string, JsonObject]>([
  [
    'a Service name that starts with a digit',
    [422, 422, 201],
    `${core}/services`,
    { metadata: { name: '1st' }, spec: { ports: [{ port: 80 }] } },
  ],
  ['an Ingress for such a Service', [422, 422, 201], `${networking}/ingresses`, ingressTo('1st')],
  ['a CIDR with host bits', [201, 201, 422], `${networking}/networkpolicies`, policyFrom('192.168.1.5/24')],
  ['RestartAllContainers', [201, 422, 201], `${core}/podtemplates`, template(podSpec(rule('RestartAllContainers')))],
])('%s gets the statuses %j', async (_, expected, url, object) => {
  const replies = await all('POST', `${url}?dryRun=All`, { body: { metadata: { name: 'a' }, ...object } });
  expect(statusesOf(replies)).toEqual(expected);
});

test('a field of a later version is unknown', async () => {
  const body = {
    metadata: { name: 'a' },
    spec: { tokenRequests: [{ audience: 'a' }], serviceAccountTokenInSecrets: true },
  };
  const replies = await all('POST', '/apis/storage.k8s.io/v1/csidrivers?fieldValidation=Strict', { body });
  expect(statusesOf(replies)).toEqual([400, 201, 201]);
});

test('the resources of a suspended Job can change from 1.36 on, and its node selector always', async () => {
  const jobs = '/apis/batch/v1/namespaces/default/jobs';
  const spec = { suspend: true, ...template(podSpec({}, { restartPolicy: 'Never' })) };
  await all('POST', jobs, { body: { metadata: { name: 'a' }, spec } });
  const patch = async (change: JsonObject): Promise<readonly number[]> =>
    statusesOf(
      await all('PATCH', `${jobs}/a`, {
        body: { spec: template(change) },
        headers: { 'content-type': 'application/strategic-merge-patch+json' },
      }),
    );
  expect(await patch({ nodeSelector: { a: 'b' } })).toEqual([200, 200, 200]);
  expect(await patch(podSpec({ resources: { limits: { cpu: '1' } } }))).toEqual([422, 422, 200]);
});

test('a feature gate brings a later feature to 1.34', async () => {
  const server = new TestServer();
  await server.start({ features: readFeatures(new Map([['ImageVolume', 'true']]), '1.34').features });
  const reply = await server.send('POST', `${core}/podtemplates`, {
    body: { metadata: { name: 'a' }, ...template(imageVolume) },
  });
  await server.end();
  expect(valueOf(reply, 'template.spec.volumes.0.image.reference')).toBe('data:1');
});
