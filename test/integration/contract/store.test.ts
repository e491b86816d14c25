import { existsSync } from 'node:fs';
import { decodeEnvelope, decodeObject, encodeObject, isEnvelope } from '../../../pkg/api/codec/codec.ts';
import { hostFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import { kinds } from '../../../pkg/generated/schema.ts';
import { isJsonObject, type JsonObject } from '../../../pkg/base/json.ts';
import type { EtcdClient } from '../../../pkg/etcd/client/etcd-client.ts';
import { at, itemsOf, nameOf, versionOf, withMeta } from './read-field.ts';
import { ContractServer } from './server.ts';
import { grantedTtl, leaseOf } from './store-leases.ts';
import { metadataAccept, protobufType, type WireClient } from './wire-client.ts';
import { recordedFacts } from '../../../pkg/base/testing/recorded.ts';

/** Data written by a real API server is served unchanged, and ours writes data in the same format. */

interface Sample {
  readonly kind: string;
  readonly group: string;
  readonly etcdKey: string;
  readonly encoding: 'protobuf' | 'json';
  readonly lease?: boolean;
  readonly json: JsonObject;
  readonly stored: string;
}

const samples = recordedFacts<{ readonly stored: readonly Sample[] }>('wire-samples').stored;
const bytesOf = ({ encoding, stored }: Sample): Buffer => Buffer.from(stored, encoding === 'json' ? 'utf8' : 'base64');
/** From Debian's package etcd-server. */
const debianEtcd = '/usr/bin/etcd';
const flags = ['--disable-admission-plugins=ServiceAccount', '--runtime-config=api/beta=true'];
const json = 'application/json';

function urlOf({ kind, json: object }: Sample): string {
  const apiVersion = String(object['apiVersion']);
  const row = kinds.find(
    (one) => one.kind === kind && (one.group === '' ? one.version : `${one.group}/${one.version}`) === apiVersion,
  );
  if (row === undefined) throw new Error(`no kind ${kind} in ${apiVersion}`);
  const namespace = at(object, 'metadata', 'namespace');
  return `${apiVersion.includes('/') ? '/apis' : '/api'}/${apiVersion}${namespace === undefined ? '' : `/namespaces/${String(namespace)}`}/${row.plural}`;
}

async function put(store: EtcdClient, key: string, value: Buffer, lease?: bigint): Promise<void> {
  await store.txn({
    compare: [],
    success: [{ kind: 'put', key, value, ...(lease === undefined ? {} : { lease }) }],
    failure: [],
  });
}

/** Writes the recorded objects, and the data that a real server stores beside them. */
async function fill(store: EtcdClient): Promise<void> {
  const lease = await store.leaseGrant(3660);
  for (const sample of samples)
    await put(store, sample.etcdKey, bytesOf(sample), sample.lease === true ? lease : undefined);
  await put(
    store,
    '/registry/ranges/serviceips',
    encodeObject({
      kind: 'RangeAllocation',
      apiVersion: 'v1',
      metadata: {},
      range: '10.96.0.0/16',
      data: Buffer.from([1]).toString('base64'),
    }),
  );
  await put(
    store,
    '/registry/ranges/servicenodeports',
    encodeObject({
      kind: 'RangeAllocation',
      apiVersion: 'v1',
      metadata: {},
      range: '30000-32767',
      data: Buffer.from([4]).toString('base64'),
    }),
  );
  await put(
    store,
    '/registry/masterleases/192.0.2.11',
    encodeObject({
      kind: 'Endpoints',
      apiVersion: 'v1',
      metadata: {},
      subsets: [{ addresses: [{ ip: '192.0.2.11' }] }],
    }),
    await store.leaseGrant(600),
  );
}

/** Groups whose status is written by controllers inside the server; other objects must be unchanged. */
const serverManagedGroups = new Set(['apiextensions.k8s.io', 'apiregistration.k8s.io', 'flowcontrol.apiserver.k8s.io']);

function stable({ group }: Sample, object: JsonObject): JsonObject {
  if (!serverManagedGroups.has(group)) return withMeta(object, { resourceVersion: '' });
  const { status: _, ...rest } = withMeta(object, { resourceVersion: '', managedFields: [] });
  return rest;
}

/** Returns '' when the objects are equal, otherwise the position of the first difference. */
function difference(sample: Sample, object: JsonObject): string {
  const [actual, expected] = [JSON.stringify(stable(sample, object)), JSON.stringify(stable(sample, sample.json))];
  if (actual === expected) return '';
  let at = 0;
  while (actual[at] === expected[at]) at++;
  return `...${actual.slice(Math.max(0, at - 40), at + 80)}... != ...${expected.slice(Math.max(0, at - 40), at + 80)}...`;
}

async function keysUnder(store: EtcdClient, prefix: string): Promise<ReadonlyMap<string, Buffer>> {
  const { items } = await store.range({ key: prefix, rangeEnd: Buffer.from(`${prefix.slice(0, -1)}0`) });
  return new Map(items.map(({ key, value }) => [key, value]));
}

async function value(store: EtcdClient, key: string): Promise<Buffer> {
  const {
    items: [item],
  } = await store.range({ key });
  if (item === undefined) throw new Error(`no value at ${key}`);
  return item.value;
}

describe.each([
  ['ours', undefined],
  ["Debian's", debianEtcd],
] as const)('on %s etcd', (_name, etcdProgram) => {
  const available = etcdProgram === undefined || existsSync(etcdProgram);
  const testOnStore = testWith(hostFeature('etcd', available));
  const where = etcdProgram === undefined ? {} : { etcdProgram };
  let server: ContractServer;
  let client: WireClient;
  beforeAll(async () => {
    if (!available) return;
    server = await ContractServer.start({
      flags: [...flags, `--storage-media-type=${protobufType}`],
      ...where,
      prepareStore: fill,
    });
    client = server.client('json');
  });
  afterAll(async () => {
    if (available) await server.stop();
  });

  testOnStore(
    'every stored object is served in JSON, protobuf and as metadata, individually and in lists',
    async () => {
      const different: string[] = [];
      for (const sample of samples) {
        const url = urlOf(sample);
        const name = nameOf(sample.json);
        const note = (how: string, object: JsonObject): void => {
          const text = difference(sample, object);
          if (text !== '') different.push(`${url}/${name} ${how}: ${text}`);
        };
        note('in JSON', (await client.get(`${url}/${name}`)).object);
        const list = await client.get(`${url}?fieldSelector=metadata.name%3D${name}`);
        note('in a list', { kind: sample.kind, apiVersion: sample.json['apiVersion'], ...itemsOf(list.object)[0] });
        note('in protobuf', (await client.get(`${url}/${name}`, { accept: `${protobufType},${json}` })).object);
        const metadata = await client.get(`${url}/${name}`, { accept: metadataAccept('PartialObjectMetadata') });
        if (nameOf(metadata.object) !== name || metadata.object['spec'] !== undefined)
          different.push(`${url}/${name} as metadata`);
      }
      expect(different).toEqual([]);
    },
  );

  testOnStore(
    'an update without changes leaves the stored bytes unchanged; an update with changes uses the same envelope',
    async () => {
      const sample = samples.find(({ kind }) => kind === 'ConfigMap') as Sample;
      const url = `${urlOf(sample)}/${nameOf(sample.json)}`;
      const { object } = await client.get(url);
      expect((await client.update(url, object)).object).toEqual(object);
      expect((await value(server.store, sample.etcdKey)).equals(bytesOf(sample))).toBe(true);
      const changed = await client.patch(url, 'merge-patch', { metadata: { labels: { a: 'b' } } });
      const after = await value(server.store, sample.etcdKey);
      expect(decodeEnvelope(after)).toMatchObject({
        apiVersion: 'v1',
        kind: 'ConfigMap',
        contentType: '',
        contentEncoding: '',
      });
      expect(decodeObject(after)).toEqual(withoutVersion(changed.object));
    },
  );

  testOnStore('endpoints of other API servers, allocated addresses and node ports are respected', async () => {
    expect(
      itemsOf(
        (await client.get('/api/v1/namespaces/default/endpoints?fieldSelector=metadata.name%3Dkubernetes')).object,
      )[0],
    ).toMatchObject({ subsets: [{ addresses: [{ ip: '192.0.2.10' }, { ip: '192.0.2.11' }] }] });
    expect((await keysUnder(server.store, '/registry/masterleases/')).has('/registry/masterleases/192.0.2.10')).toBe(
      true,
    );
    const services = '/api/v1/namespaces/default/services';
    const service = (name: string, nodePort: number): JsonObject => ({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { type: 'NodePort', ports: [{ port: 80, nodePort }] },
    });
    expect(await client.create(services, service('taken', 30002))).toMatchObject({
      status: 422,
      object: { message: expect.stringContaining('provided port is already allocated') as unknown },
    });
    const made = await client.create(services, service('free', 30003));
    expect(made.status).toBe(201);
    const stored = decodeObject(await value(server.store, '/registry/ranges/servicenodeports'));
    const bits = BigInt(`0x${Buffer.from(String(stored['data']), 'base64').toString('hex')}`);
    expect(stored).toMatchObject({ kind: 'RangeAllocation', apiVersion: 'v1', range: '30000-32767' });
    expect(bits & 0b1100n).toBe(0b1100n);
    const ip = String(at(made.object, 'spec', 'clusterIP'));
    expect(decodeObject(await value(server.store, `/registry/ipaddresses/${ip}`))).toMatchObject({
      kind: 'IPAddress',
      spec: { parentRef: { resource: 'services', namespace: 'default', name: 'free' } },
    });
    expect(decodeObject(await value(server.store, '/registry/services/specs/default/free'))).toEqual(
      withoutVersion(made.object),
    );
  });

  testOnStore('events created within a minute share a lease', async () => {
    const events = '/api/v1/namespaces/default/events';
    for (const name of ['e1', 'e2']) {
      const made = await client.create(events, {
        apiVersion: 'v1',
        kind: 'Event',
        metadata: { name, namespace: 'default' },
        involvedObject: { kind: 'Pod', namespace: 'default', name: 'p' },
        reason: 'R',
        message: 'm',
        type: 'Normal',
        source: { component: 'c' },
      });
      expect(made.status).toBe(201);
    }
    const keys = [
      '/registry/events/default/e1',
      '/registry/events/default/e2',
      samples.find(({ lease }) => lease)?.etcdKey ?? '',
      '/registry/namespaces/default',
    ];
    const [one = '', two, theirs, none] = await Promise.all(keys.map((key) => leaseOf(server.storeAddress, key)));
    expect(one).toMatch(/^[1-9]\d+$/);
    expect(two).toBe(one);
    expect(theirs).not.toBe(one);
    expect(none).toBe('0');
    // One hour, plus the minute in which other events may share the lease.
    expect(await grantedTtl(server.storeAddress, one)).toBe(3660);
  });

  testOnStore('after a change of the storage format both formats can be read', async () => {
    const maps = '/api/v1/namespaces/default/configmaps';
    await client.create(maps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'binary' }, data: { k: 'v' } });
    await server.restart({ flags: [...flags, `--storage-media-type=${json}`], ...where });
    client = server.client('json');
    const old = await client.get(`${maps}/binary`);
    const made = await client.create(maps, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'text' },
      data: { k: 'v' },
    });
    const text = await value(server.store, '/registry/configmaps/default/text');
    expect(JSON.parse(text.toString())).toEqual(withoutVersion(made.object));
    await client.patch(`${maps}/binary`, 'merge-patch', { data: { k: 'w' } });
    expect((await value(server.store, '/registry/configmaps/default/binary')).subarray(0, 1).toString()).toBe('{');
    await server.restart({ flags: [...flags, `--storage-media-type=${protobufType}`], ...where });
    client = server.client('json');
    expect((await client.get(`${maps}/text`)).object).toEqual(made.object);
    expect((await client.get(`${maps}/binary`)).object).toMatchObject({
      data: { k: 'w' },
      metadata: { uid: at(old.object, 'metadata', 'uid') },
    });
    const again = await client.patch(`${maps}/text`, 'merge-patch', { data: { k: 'w' } });
    const bytes = await value(server.store, '/registry/configmaps/default/text');
    expect(isEnvelope(bytes)).toBe(true);
    expect(decodeObject(bytes)).toEqual(withoutVersion(again.object));
    expect(Number(versionOf(again.object))).toBeGreaterThan(Number(versionOf(made.object)));
  });

  testOnStore('all keys but the record of the version have the format of a real server', async () => {
    const prefixes = new Set(kinds.flatMap(({ etcdPrefix }) => (etcdPrefix === undefined ? [] : [etcdPrefix])));
    const unexpected = [...(await keysUnder(server.store, '/registry/')).keys()].filter(
      (key) =>
        !/^\/registry\/(ranges|masterleases)\//.test(key) &&
        ![...prefixes].some((prefix) => key.startsWith(`${prefix}/`)),
    );
    expect(unexpected).toEqual(['/registry/coxswain.io/dataversions/kubernetes']);
  });
});

function withoutVersion(object: JsonObject): JsonObject {
  const { resourceVersion: _, ...metadata } = isJsonObject(object['metadata']) ? object['metadata'] : {};
  return { ...object, metadata };
}
