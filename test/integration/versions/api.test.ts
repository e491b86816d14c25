/** Uses the new features of the API server of 1.37 and 1.38, on the built programs. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { at } from '../../../pkg/api/behavior.ts';
import { HttpsPeer } from '../../../pkg/apiserver/testdata/https-peer.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { ContractServer } from '../contract/server.ts';
import { core, eventually, YamlClient } from '../../e2e/versions/yaml-client.ts';

const directory = temporaryDirectory('versions-');
const podFields = 'spec: {containers: [{name: app, image: app}]}';
let server: ContractServer;
let webhook: HttpsPeer;
let client: YamlClient;

const webhookFields = (name: string): string => `
  webhooks:
  - name: hook.example.test
    clientConfig: {url: "${webhook.url}/${name}", caBundle: ${btoa(webhook.ca.certPem)}}
    sideEffects: None
    admissionReviewVersions: [v1]
    rules:
    - operations: [CREATE]
      apiGroups: ["*"]
      apiVersions: [v1]
      resources: [secrets, tokenreviews, subjectaccessreviews]`;

function writeAdmissionConfiguration(): string {
  const manifests = path.join(directory, 'webhooks');
  const manifest = `
  apiVersion: admissionregistration.k8s.io/v1
  kind: MutatingWebhookConfiguration
  metadata: {name: file.static.k8s.io}${webhookFields('file')}`;
  const configuration = `
    apiVersion: apiserver.config.k8s.io/v1
    kind: AdmissionConfiguration
    plugins:
    - name: MutatingAdmissionWebhook
      configuration:
        apiVersion: apiserver.config.k8s.io/v1
        kind: WebhookAdmissionConfiguration
        staticManifestsDir: ${manifests}
        staticOrder: StaticLast`;
  const file = path.join(directory, 'admission.yaml');
  mkdirSync(manifests);
  writeFileSync(path.join(manifests, 'file.yaml'), manifest);
  writeFileSync(file, configuration);
  return file;
}

beforeAll(async () => {
  webhook = await HttpsPeer.start();
  webhook.handle = ({ body }) => {
    const response = { uid: at(body as JsonObject, 'request', 'uid'), allowed: true };
    return { body: { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response } };
  };
  server = await ContractServer.start({
    flags: [
      `--admission-control-config-file=${writeAdmissionConfiguration()}`,
      '--disable-admission-plugins=ServiceAccount',
      '--min-compatibility-version=1.38',
      '--runtime-config=api/beta=true',
    ],
  });
  client = new YamlClient(server.client('json'));
});

afterAll(async () => {
  await webhook.stop();
  await server.stop();
});

test('removed beta APIs are missing, and a missing path is answered with a Status', async () => {
  await client.get('/apis/resource.k8s.io/v1beta2');
  for (const group of ['networking', 'storage', 'resource']) {
    await expect(client.get(`/apis/${group}.k8s.io/v1beta1`)).rejects.toThrow('404');
  }
  expect((await client.wire.get('/missing')).object).toMatchObject({ kind: 'Status', code: 404 });
});

test.each([
  ['certificates.k8s.io/v1', 'clustertrustbundles', () => `{trustBundle: ${JSON.stringify(webhook.ca.certPem)}}`],
  ['resource.k8s.io/v1', 'devicetaintrules', () => '{taint: {key: broken, effect: NoSchedule}}'],
  ['storagemigration.k8s.io/v1', 'storageversionmigrations', () => '{resource: {group: apps, resource: deployments}}'],
])('%s serves and stores %s', async (apiVersion, plural, spec) => {
  await client.create(`/apis/${apiVersion}/${plural}`, 'stored', `spec: ${spec()}`);
  const { items } = await server.store.range({ key: `/registry/${plural}/stored` });
  expect(String(items[0]?.value)).toMatch(new RegExp(`${apiVersion}\\b`));
});

test('webhooks from files obey staticOrder, and no webhook sees a review', async () => {
  const calledWebhooks = async (collection: string, fields: string): Promise<readonly string[]> => {
    const reply = await client.wire.send('POST', collection, { body: fields, type: 'application/yaml' });
    expect(reply.status).toBe(201);
    return webhook.requests.splice(0).map(({ url }) => url.replace(/\?.*/, ''));
  };
  const configurations = '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations';
  await client.create(configurations, 'stored', webhookFields('stored'));
  await eventually(async () => {
    expect(await calledWebhooks(`${core}/secrets?dryRun=All`, 'metadata: {name: a}')).toEqual(['/stored', '/file']);
  });
  const access = 'spec: {user: a, nonResourceAttributes: {verb: get, path: /}}';
  expect(await calledWebhooks('/apis/authorization.k8s.io/v1/subjectaccessreviews', access)).toEqual([]);
  expect(await calledWebhooks('/apis/authentication.k8s.io/v1/tokenreviews', 'spec: {token: a}')).toEqual([]);
});

test('an undecodable object can be deleted', async () => {
  const put = { kind: 'put', key: '/registry/podtemplates/default/broken', value: Buffer.from('text') } as const;
  await server.store.txn({ compare: [], success: [put], failure: [] });
  await expect(client.delete(`${core}/podtemplates/broken`)).rejects.toThrow('not decodable');
  await client.delete(`${core}/podtemplates/broken?ignoreStoreReadErrorWithClusterBreakingPotential=true`);
  await expect(client.get(`${core}/podtemplates/broken`)).rejects.toThrow('404');
});

test('a watch list is compressed', async () => {
  const query = 'watch=1&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan';
  const { bytes } = await client.wire.get(`/api/v1/namespaces?${query}&timeoutSeconds=2`, { acceptEncoding: 'gzip' });
  expect(String(gunzipSync(bytes))).toContain('"name":"kube-system"');
});

test('lists and watches take shardSelector', async () => {
  // The hash of "default" is in this range, and that of "first" is not.
  const shard = encodeURIComponent(
    "shardRange(object.metadata.namespace, '0xc000000000000000', '0x10000000000000000')",
  );
  const watch = await client.wire.watch(`/api/v1/serviceaccounts?watch=1&shardSelector=${shard}`);
  await client.create('/api/v1/namespaces', 'first');
  await client.create('/api/v1/namespaces/first/serviceaccounts', 'outside');
  const inside = { metadata: (await client.create(`${core}/serviceaccounts`, 'inside'))['metadata'] };
  expect(await watch.next()).toMatchObject({ object: inside });
  watch.close();
  expect(await client.get(`/api/v1/serviceaccounts?shardSelector=${shard}`)).toMatchObject({ items: [inside] });
});

test('a scraper that prefers protobuf gets histograms in that format', async () => {
  const accept = 'application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited';
  const { headers, bytes } = await client.wire.get('/metrics', { accept });
  expect(headers['content-type']).toContain('application/vnd.google.protobuf');
  expect(bytes.includes('apiserver_request_duration_seconds')).toBe(true);
});

test('deletions, bindings and evictions return a resource version', async () => {
  const status = { kind: 'Status', metadata: { resourceVersion: expect.stringMatching(/^\d+$/) } };
  await client.create(`${core}/configmaps`, 'gone');
  expect(await client.delete(`${core}/configmaps/gone`)).toMatchObject(status);
  await client.create(`${core}/pods`, 'web', podFields);
  expect(await client.create(`${core}/pods/web/binding`, 'web', 'target: {name: node}')).toMatchObject(status);
  const eviction = '{apiVersion: policy/v1, kind: Eviction}';
  expect(await client.create(`${core}/pods/web/eviction`, 'web', eviction)).toMatchObject(status);
});

test('the removal of the last finalizer returns the resource version of the deletion', async () => {
  const revision = (object: JsonObject): number => Number(at(object, 'metadata', 'resourceVersion'));
  await client.create(`${core}/configmaps`, 'held', 'metadata: {finalizers: [example.test/hold]}');
  const marked = await client.delete(`${core}/configmaps/held`);
  const removed = await client.patch(`${core}/configmaps/held`, 'metadata: {finalizers: null}');
  expect(revision(removed)).toBeGreaterThan(revision(marked));
});

test('managedFields have unescaped keys, and survive a list item without its key', async () => {
  const created = await client.create(`${core}/serviceaccounts`, 'keys', 'secrets: [{name: "<&>"}]');
  const managedFields = at(created, 'metadata', 'managedFields');
  expect(managedFields).toMatchObject([{ fieldsV1: { 'f:secrets': { 'k:{"name":"<&>"}': {} } } }]);
  const updated = await client.patch(`${core}/serviceaccounts/keys`, 'secrets: [{kind: Secret}]');
  expect(at(updated, 'metadata', 'managedFields')).toEqual(managedFields);
});

test('LimitRanger skips a value that a resize does not change', async () => {
  const namespace = '/api/v1/namespaces/limited';
  const requesting = (requests: string): string =>
    `spec: {containers: [{name: app, image: app, resources: {requests: {${requests}}}}]}`;
  const resize = (requests: string): Promise<JsonObject> =>
    client.patch(`${namespace}/pods/small/resize?dryRun=All`, requesting(requests));
  await client.create('/api/v1/namespaces', 'limited');
  await client.create(`${namespace}/pods`, 'small', requesting('cpu: 1, memory: 1Mi'));
  await client.create(`${namespace}/limitranges`, 'large', 'spec: {limits: [{type: Container, min: {memory: 1Gi}}]}');
  await eventually(() => expect(resize('cpu: 1, memory: 2Mi')).rejects.toThrow('minimum memory'));
  expect(await resize('cpu: 2, memory: 1Mi')).toMatchObject({ metadata: { generation: 2 } });
});

test('custom resources have the new CEL functions, cost estimates and errors', async () => {
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const definition = `
    spec:
      group: example.test
      scope: Cluster
      names: {plural: things, kind: Thing}
      versions:
      - name: v1
        served: true
        storage: true
        schema:
          openAPIV3Schema:
            type: object
            properties:
              text: {type: string, minLength: 2}
              list: {type: array, items: {type: string}, minItems: 1}
              port: {type: integer, x-kubernetes-validations: [{rule: "[80, 443].includes(self)"}]}
              range: {type: string, maxLength: 50, x-kubernetes-validations: [{rule: "cidr(self).isMask()"}]}
              link:
                type: string
                maxLength: 50
                x-kubernetes-validations:
                - rule: url(self).getHost().matches('^[a-z.]+$')
                - rule: self.split('/').all(part, part.matches('^[a-z.:]*$'))
                - rule: self.findAll('[a-z]+').all(word, word.matches('^.{1,9}$'))`;
  await client.create(definitions, 'things.example.test', definition);
  const create = (fields: string): Promise<JsonObject> =>
    client.create(
      '/apis/example.test/v1/things?dryRun=All',
      'a',
      `{apiVersion: example.test/v1, kind: Thing, ${fields}}`,
    );
  await eventually(() => create('port: 80, range: 192.0.2.0/24, link: "https://example.test/a"'));
  await expect(create('text: a')).rejects.toThrow('Too short');
  await expect(create('list: []')).rejects.toThrow('Too few');
  await expect(create('port: 81')).rejects.toThrow('failed rule');
  await expect(create('range: 192.0.2.1/24')).rejects.toThrow('failed rule');
});
