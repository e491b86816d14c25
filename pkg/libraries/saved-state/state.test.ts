import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { AppsV1Api, CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { stringify } from 'yaml';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { databaseStatus } from '../../etcd/snapshot/database-status.ts';
import { openDatabase } from '../../etcd/snapshot/database-format.ts';
import { ControlPlaneServer } from '../embedded/server/control-plane-server.ts';
import { apiOf } from '../embedded/server/test-api.ts';
import { readStateBytes, readSavedState } from './read-state.ts';
import type { SavedState } from './saved-state.ts';

const nowMs = Date.parse('2026-01-01T00:00:00Z');
const folder = temporaryDirectory('saved-state-');
const started: ControlPlaneServer[] = [];
afterEach(async () => {
  await Promise.all(started.splice(0).map((plane) => plane.stop()));
});

/** Starts a control plane without controllers or a scheduler. */
async function open(state?: SavedState): Promise<{ readonly config: KubeConfig; readonly kubeconfig: string }> {
  const from = state === undefined ? {} : { from: state.snapshot };
  const options = { isForeign: state !== undefined };
  const plane = await ControlPlaneServer.start({ controllers: [], scheduler: false, ...from }, options);
  started.push(plane);
  const { kubeconfig } = plane.controlPlane;
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  return { config, kubeconfig };
}

const read = (text: string): SavedState => readStateBytes('list.yaml', Buffer.from(text), nowMs);

const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'widgets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'widgets', singular: 'widget', kind: 'Widget', listKind: 'WidgetList' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
};
const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'w', uid: 'u-1' }, size: 3 };

test('a saved state is a valid etcd snapshot, and restores built-in and custom resources', async () => {
  const list = { apiVersion: 'v1', kind: 'List', items: [widget, definition] };
  const first = await open(read(stringify(list)));
  const { metadata } = await first.config.makeApiClient(CoreV1Api).createNamespacedSecret({
    namespace: 'default',
    body: { metadata: { name: 's' }, stringData: { password: 'kept' } },
  });
  const { status, body } = await apiOf(first.kubeconfig)('GET', '/state');
  expect(status).toBe(200);
  const source = {
    name: 'saved',
    size: body.length,
    read: (at: number, length: number) => body.subarray(at, at + length),
  };
  expect(databaseStatus(openDatabase(source))).toHaveProperty('hash');
  const second = await open();
  const loaded = await apiOf(second.kubeconfig)('PUT', '/state', body);
  expect([loaded.status, loaded.body.toString()]).toEqual([200, '{"leftOut":[]}\n']);
  const secret = await second.config.makeApiClient(CoreV1Api).readNamespacedSecret({ namespace: 'default', name: 's' });
  expect([secret.metadata?.uid, secret.data]).toEqual([metadata?.uid, { password: 'a2VwdA==' }]);
  const again = readStateBytes('saved', body, nowMs).snapshot.get('/registry/example.com/widgets');
  expect([...(again?.items.values() ?? [])].map(({ object }) => object)).toMatchObject([widget]);
});

test('opens the etcd snapshot of another cluster', async () => {
  const file = path.join(folder, 'old.db');
  const stored = path.resolve(__dirname, '../../../test/repository/releases/stores/a06d570/snapshot.db.gz');
  writeFileSync(file, gunzipSync(readFileSync(stored)));
  const state = readSavedState(file, nowMs);
  expect(state.leftOut).toEqual([]);
  const { config } = await open(state);
  const pods = (await config.makeApiClient(CoreV1Api).listPodForAllNamespaces()).items;
  expect(pods.find(({ metadata }) => metadata?.name === 'etcd-m-k8s')?.status?.phase).toBe('Running');
  expect((await config.makeApiClient(AppsV1Api).listDeploymentForAllNamespaces()).items.length).toBeGreaterThan(3);
  // The nodes' addresses may belong to other hosts now, so connections to them are blocked.
  const logs = config
    .makeApiClient(CoreV1Api)
    .readNamespacedPodLog({ namespace: 'kube-system', name: 'kube-scheduler-m-k8s' });
  await expect(logs).rejects.toThrow('blocked: this control plane holds the saved state of another cluster');
}, 120_000);

test('reports skipped objects with a reason, and keeps the UID, timestamps and status of the others', () => {
  const { snapshot, leftOut } = read(`apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Pod, metadata: {name: p, namespace: shop, uid: u-2, creationTimestamp: "2020-01-01T00:00:00Z"}, spec: {containers: [{name: c, image: i}]}, status: {phase: Failed}}
- {apiVersion: v1, kind: Pod, metadata: {name: wrong, namespace: shop}, spec: {containers: many}}
- {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: shop}}
- {apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1beta1.metrics.k8s.io}, spec: {group: metrics.k8s.io, version: v1beta1, service: {name: m, namespace: kube-system}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {namespace: shop}}
`);
  expect(leftOut).toEqual([
    expect.stringMatching(/^Pod shop\/wrong: .*containers/) as string,
    'Widget shop/w: no CustomResourceDefinition found for example.com/v1 Widget',
    'apiservices.apiregistration.k8s.io v1beta1.metrics.k8s.io: its backend is not reachable from this control plane',
    'ConfigMap shop/: metadata.name is missing',
  ]);
  expect(snapshot.get('/registry/pods')?.items.get('/registry/pods/shop/p')?.object).toMatchObject({
    metadata: { uid: 'u-2', creationTimestamp: '2020-01-01T00:00:00Z' },
    status: { phase: 'Failed' },
  });
  expect([...(snapshot.get('/registry/namespaces')?.items.keys() ?? [])]).toEqual(['/registry/namespaces/shop']);
});

test('items in a "kubectl cluster-info dump" directory inherit the kind of their list', () => {
  const dump = path.join(folder, 'dump');
  mkdirSync(path.join(dump, 'default', 'p'), { recursive: true });
  writeFileSync(
    path.join(dump, 'nodes.json'),
    '{"kind":"NodeList","apiVersion":"v1","items":[{"metadata":{"name":"n"}}]}',
  );
  writeFileSync(path.join(dump, 'default', 'pods.json'), '{"kind":"PodList","apiVersion":"v1","items":[]}');
  writeFileSync(path.join(dump, 'default', 'p', 'logs.txt'), '==== START logs');
  const { snapshot, leftOut } = readSavedState(dump, nowMs);
  expect([[...snapshot.keys()], leftOut]).toEqual([['/registry/minions'], []]);
});

test('rejects an unrelated or corrupt file with the reason', async () => {
  expect(() => read('')).toThrow('list.yaml has no Kubernetes objects: it is empty');
  expect(() => read('{"a": [')).toThrow(/^list\.yaml is neither JSON nor YAML: /);
  const { kubeconfig } = await open();
  const api = apiOf(kubeconfig);
  const { body } = await api('GET', '/state');
  body[body.length >> 1] = (body[body.length >> 1] ?? 0) ^ 1;
  const refused = await api('PUT', '/state', body);
  expect([refused.status, refused.body.toString()]).toEqual([
    400,
    expect.stringContaining('the request body is damaged') as string,
  ]);
});

describe('files written by other tools', () => {
  const configMap = (name: string): string =>
    JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' } });
  const count = ({ snapshot }: SavedState): number => snapshot.get('/registry/configmaps')?.items.size ?? 0;

  test.each([
    ['UTF-16', Buffer.from(`\ufeff${configMap('a')}\r\n---\r\n${configMap('b')}`, 'utf16le')],
    ['a JSON stream', Buffer.from(configMap('a') + configMap('b'))],
    ['gzip', gzipSync(configMap('a') + configMap('b'))],
    ['a list without items', Buffer.from(`${configMap('a')}${configMap('b')}{"kind":"PodList","items":null}`)],
  ])('opens %s', (_, bytes) => {
    const state = readStateBytes('dump', bytes, nowMs);
    expect([count(state), state.leftOut]).toEqual([2, []]);
  });

  test('reads numbers and booleans as YAML 1.1', () => {
    const { snapshot } = read(`{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: default}, spec: {
      hostNetwork: yes, volumes: [{name: v, secret: {secretName: s, defaultMode: 0440}}], containers: [{name: c}]}}`);
    expect([...(snapshot.get('/registry/pods')?.items.values() ?? [])].map(({ object }) => object)).toMatchObject([
      { spec: { hostNetwork: true, volumes: [{ secret: { defaultMode: 288 } }] } },
    ]);
  });

  test('reports a broken file in a directory and reads the others', () => {
    const bundle = path.join(folder, 'bundle');
    mkdirSync(bundle);
    writeFileSync(path.join(bundle, 'a.json'), configMap('a'));
    writeFileSync(path.join(bundle, 'b.yaml'), 'a: ***HIDDEN***');
    writeFileSync(path.join(bundle, 'c.yaml'), `${configMap('c').slice(0, -1)}, data: {hidden: a, hidden: b}}`);
    const state = readSavedState(bundle, nowMs);
    expect(count(state)).toBe(2);
    expect(state.leftOut).toEqual([
      expect.stringContaining('b.yaml is neither JSON nor YAML'),
      'c.yaml: earlier values of repeated keys (line 1: key "hidden" already set in map)',
    ]);
  });

  test('names an archive that must be unpacked first', () => {
    const tar = Buffer.alloc(1024).fill('ustar', 257, 262);
    expect(() => readStateBytes('bundle.tgz', gzipSync(tar), nowMs)).toThrow('bundle.tgz is a tar archive');
  });
});
