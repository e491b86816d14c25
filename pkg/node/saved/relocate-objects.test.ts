import { gunzipSync } from 'node:zlib';
import { startControlPlane, type ControlPlane, type Snapshot } from '../../libraries/embedded/control-plane.ts';
import { connectClient } from '../../client/connect-client.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { jsonText } from '../../base/json-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { SystemClock, VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { until } from '../../base/testing/until.ts';
import { dnsObjects } from '../quick/dns.ts';
import { expectedOf, waitForExpected } from './expected-workloads.ts';
import { relocateObjects } from './relocate-objects.ts';
import { isInternal, ObjectPacker, packObjects, unpackObjects } from '../../libraries/saved-state/packed-objects.ts';
import { snapshotOf } from '../../libraries/saved-state/testing/snapshot-of.ts';

const clock = new SystemClock();
const place = { address: '172.17.0.3', podNetworkCidr: '172.16.0.0/16' };
const planes: ControlPlane[] = [];
afterEach(async () => {
  await Promise.all(planes.splice(0).map((plane) => plane.stop()));
});

/** Starts a control plane without controllers, which would keep changing the objects. */
async function begin<T>(work: (client: ApiClient) => Promise<T>, from?: Snapshot): Promise<[T, Snapshot]> {
  const plane = await startControlPlane({ controllers: [], scheduler: false, ...(from !== undefined && { from }) });
  planes.push(plane);
  const config = parseKubeconfig(plane.kubeconfig, { file: 'kubeconfig' });
  const client = connectClient(config, { clock, random: new SystemRandom(), logger: silentLogger });
  try {
    return [await work(client), plane.snapshot()];
  } finally {
    client.close();
  }
}

const reopened = async (snapshot: Snapshot): Promise<Snapshot> => {
  const packed = Buffer.concat(await new ObjectPacker().pack(snapshot));
  expect(gunzipSync(packed).toString()).toBe(gunzipSync(packObjects(snapshot)).toString());
  const { snapshot: read, leftOut } = unpackObjects(packed, 0);
  expect(leftOut).toEqual([]);
  return read;
};

const webhook = {
  metadata: { name: 'hook' },
  webhooks: [
    {
      name: 'hook.example.com',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      clientConfig: { service: { name: 'hook', namespace: 'default' } },
      rules: [{ operations: ['CREATE'], apiGroups: ['example.com'], apiVersions: ['v1'], resources: ['widgets'] }],
    },
  ],
};

test('a restored control plane has all objects of the snapshot, and its own address in DNS', async () => {
  const hooks = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
  const [, first] = await begin(async (client) => {
    for (const [path, object] of dnsObjects('172.17.0.2', '10.96.0.0/12')) await client.raw('POST', path, object);
    await client.raw('POST', hooks, webhook);
  });
  const read = await reopened(first);
  const objects = (snapshot: Snapshot): ReadonlyMap<string, JsonObject> =>
    new Map(
      [...snapshot.values()]
        .filter(({ resource }) => !isInternal(resource.prefix))
        .flatMap(({ items }) => [...items].map(([key, { object }]) => [key, object])),
    );
  // Clients treat an absent list and `null` alike.
  const text = (snapshot: Snapshot): string =>
    jsonText(Object.fromEntries(objects(snapshot))).replaceAll(/,"\w+":null|"\w+":null,?/g, '');
  expect(JSON.parse(text(read))).toEqual(JSON.parse(text(first)));
  const [[slice, service]] = await begin(
    (client) =>
      Promise.all([
        client.raw<JsonObject>('GET', `${dnsObjects('', '10.96.0.0/12')[1]?.[0] ?? ''}/kube-dns`),
        client.raw<JsonObject>('GET', `${dnsObjects('', '10.96.0.0/12')[0]?.[0] ?? ''}/kube-dns`),
        client.raw('GET', `${hooks}/hook`),
      ]),
    relocateObjects(read, place),
  );
  expect(slice).toMatchObject({ endpoints: [{ addresses: ['172.17.0.3'], conditions: { ready: true } }] });
  expect(service).toMatchObject({ spec: { clusterIP: '10.96.0.10' } });
});

const moved = (name: string, ...objects: readonly object[]): readonly unknown[] =>
  [...relocateObjects(snapshotOf(name, ...objects), place).values()].flatMap(({ items }) =>
    [...items.values()].map(({ object }) => object),
  );

const widgets = '/apis/example.com/v1/namespaces/default/widgets';
const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
const version = (name: string, storage: boolean): object => ({ name, served: true, storage, schema });
const definition = {
  metadata: { name: 'widgets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [version('v1', true)],
  },
};

test('custom resources keep their storage version, so that the conversion webhook converts them', async () => {
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const [, first] = await begin(async (client) => {
    await client.raw('POST', definitions, definition);
    const body = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'old' }, size: 3 };
    await until('the new kind', () =>
      client.raw('POST', widgets, body).then(
        () => true,
        () => false,
      ),
    );
    const conversion = {
      strategy: 'Webhook',
      webhook: { conversionReviewVersions: ['v1'], clientConfig: { service: { name: 'hook', namespace: 'default' } } },
    };
    const spec = { versions: [version('v1', false), version('v2', true)], conversion };
    const options = { contentType: 'application/merge-patch+json' };
    await client.raw('PATCH', `${definitions}/widgets.example.com`, { spec }, options);
  });
  const items = (await reopened(first)).get('/registry/example.com/widgets')?.items;
  expect([...(items?.values() ?? [])].map(({ object }) => object)).toMatchObject([
    { apiVersion: 'example.com/v1', metadata: { name: 'old' }, size: 3 },
  ]);
});

test('leaders, addresses and readiness from the previous container are cleared', () => {
  const lease = (namespace: string): object => ({ metadata: { namespace }, spec: { holderIdentity: 'former' } });
  expect(moved('leases.coordination.k8s.io', lease('kube-node-lease'), lease('shop'))).toEqual([
    { metadata: { namespace: 'shop' }, spec: { holderIdentity: '' } },
  ]);
  const node = (podCIDR: string): object => ({ spec: { podCIDR, podCIDRs: [podCIDR], unschedulable: true } });
  expect(moved('nodes', { ...node('10.244.0.0/24'), status: { a: 1 } }, node('172.16.3.0/24'))).toEqual([
    { spec: { unschedulable: true }, status: {} },
    { ...node('172.16.3.0/24'), status: {} },
  ]);
  const slice = (name: string, labels: object): object => ({
    metadata: { namespace: 'default', name, labels },
    endpoints: [{ addresses: ['172.16.0.4'] }],
  });
  const ofPods = { 'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io' };
  expect(
    moved('endpointslices.discovery.k8s.io', slice('kubernetes', {}), slice('web', ofPods), slice('own', {})),
  ).toMatchObject([
    { metadata: { name: 'web' }, endpoints: [] },
    { metadata: { name: 'own' }, endpoints: [{ addresses: ['172.16.0.4'] }] },
  ]);
  const status = {
    podIP: '172.16.0.4',
    conditions: [
      { type: 'Ready', status: 'True' },
      { type: 'PodScheduled', status: 'True' },
    ],
    containerStatuses: [{ name: 'c', ready: true, started: true, restartCount: 2 }],
  };
  const done = { status: { ...status, phase: 'Succeeded' } };
  expect(moved('pods', { status: { ...status, phase: 'Running' } }, done)).toEqual([
    {
      status: {
        phase: 'Running',
        conditions: [
          { type: 'Ready', status: 'False' },
          { type: 'PodScheduled', status: 'True' },
        ],
        containerStatuses: [{ name: 'c', ready: false, started: false, restartCount: 2 }],
      },
    },
    done,
  ]);
});

test('a restore waits for pods that were ready, and for webhooks whose Service had a ready pod', () => {
  const pods = ['True', 'False'].map((value) => ({
    metadata: { uid: value },
    status: { conditions: [{ type: 'Ready', status: value }] },
  }));
  const slice = (name: string, ready: boolean): object => ({
    metadata: { namespace: 'default', labels: { 'kubernetes.io/service-name': name } },
    endpoints: [{ conditions: { ready } }],
  });
  const hooks = snapshotOf('validatingwebhookconfigurations.admissionregistration.k8s.io', webhook, webhook);
  const withHook = (ready: boolean): Snapshot =>
    new Map([
      ...snapshotOf('pods', ...pods),
      ...hooks,
      ...snapshotOf('endpointslices.discovery.k8s.io', slice('hook', ready)),
    ]);
  expect(expectedOf(withHook(true))).toEqual({
    pods: new Set(['True']),
    services: [{ namespace: 'default', name: 'hook', port: 443 }],
  });
  expect(expectedOf(withHook(false)).services).toEqual([]);
});

test('a restore does not wait for pods that have terminated, but for a Service that cannot be read', async () => {
  const items = ['Failed', 'Succeeded'].map((phase) => ({ metadata: { uid: phase }, status: { phase } }));
  const raw = async <T>(_method: string, path: string): Promise<T> => {
    if (path === '/api/v1/pods') return { items } as T;
    throw new Error('connection reset');
  };
  const deps = { clock: new VirtualClock(), logger: silentLogger };
  const { signal } = new AbortController();
  const pods = new Set(['Failed', 'Succeeded']);
  // The clock does not advance, so any wait would hang.
  expect(await waitForExpected({ raw }, { pods, services: [] }, deps, signal)).toEqual([]);
  const waiting = waitForExpected(
    { raw },
    { pods, services: [{ namespace: 'a', name: 'hook', port: 443 }] },
    deps,
    signal,
  );
  await deps.clock.advanceAsync(61_000);
  expect(await waiting).toEqual(['service a/hook']);
});
