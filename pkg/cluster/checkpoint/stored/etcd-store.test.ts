import { aesGcm } from '../../../apiserver/storage/encryption/aes.ts';
import { openLocalKeys } from '../../../apiserver/storage/encryption/encryption.ts';
import { VirtualClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import type { RangeRequest, Txn } from '../../../etcd/client/requests.ts';
import { EtcdObjectStore } from './etcd-store.ts';
import type { StoreChange } from './object-store.ts';
import { planRollback } from '../../../node/checkpoint/objects/plan-rollback.ts';

let values: Map<string, Buffer>;
let store: EtcdObjectStore;
let requestedRevisions: (number | undefined)[];
let sentKeys: string[];
let lastRevision = 0;
const modRevisions = new Map<string, number>();
const modRevision = (key: string) => modRevisions.get(key) ?? 0;

async function range({ key: start, rangeEnd, limit, revision, keysOnly, minModRevision = 0 }: RangeRequest) {
  requestedRevisions.push(revision);
  const all = [...values].filter(
    ([key]) => key >= start && key < String(rangeEnd) && modRevision(key) >= minModRevision,
  );
  all.sort(([left], [right]) => (left < right ? -1 : 1));
  const items = all.slice(0, limit).map(([key, value]) => ({
    key,
    value: keysOnly ? Buffer.alloc(0) : value,
    modRevision: modRevision(key),
    version: 1,
  }));
  if (!keysOnly) sentKeys.push(...items.map(({ key }) => key));
  return { items, more: items.length < all.length, count: all.length, revision: 100 + requestedRevisions.length };
}

/** Has etcd's default limits. */
async function txn({ success }: Txn) {
  if (success.length > 128) throw new Error('too many operations in txn request');
  if (new Set(success.map(({ key }) => key)).size < success.length) throw new Error('duplicate key given');
  let bytes = 0;
  lastRevision++;
  for (const operation of success) {
    modRevisions.set(operation.key, lastRevision);
    if (operation.kind === 'put') values.set(operation.key, operation.value);
    else values.delete(operation.key);
    bytes += values.get(operation.key)?.length ?? 0;
  }
  if (bytes > 1.5 * 2 ** 20) throw new Error('request is too large');
  return { succeeded: true, revision: 1, found: [] };
}

const entry = (key: string, text = '{}') => store.decode(key, Buffer.from(text));
const put = (key: string, text?: string): StoreChange => ({ type: 'put', entry: entry(key, text) });

beforeEach(() => {
  values = new Map([['/registry-of-another/pods/a', Buffer.from('{}')]]);
  requestedRevisions = [];
  sentKeys = [];
  store = new EtcdObjectStore({ range, txn }, '/registry', 'etcd');
});

test('many objects are written, and read back at one revision', async () => {
  await store.write(Array.from({ length: 1200 }, (_, index) => put(`pods/${index}`)));
  expect((await store.read()).size).toBe(1200);
  expect(requestedRevisions).toEqual([0, 101, 101]);
});

test('large values and repeated keys get transactions of their own', async () => {
  const large = 'x'.repeat(1.2 * 2 ** 20);
  const deletion: StoreChange = { type: 'delete', entry: entry('secrets/c') };
  await store.write([put('secrets/a', large), put('secrets/b', large), put('secrets/c'), deletion, put('pods/d')]);
  expect([...(await store.read(['secrets/'])).keys()]).toEqual(['secrets/a', 'secrets/b']);
});

test('a later read has the new value', async () => {
  for (const count of [1, 2]) {
    await store.write([put('widgets/a', JSON.stringify({ count }))]);
    expect((await store.read()).get('widgets/a')?.object).toEqual({ count });
  }
});

test('a later read transfers only the changed values', async () => {
  await store.write([put('widgets/same', '{"size":1}'), put('widgets/edited'), put('widgets/deleted')]);
  await store.read();
  await store.write([put('widgets/edited', '{"size":2}'), { type: 'delete', entry: entry('widgets/deleted') }]);
  await store.write([put('widgets/new', '{"size":3}')]);
  sentKeys = [];
  const entries = await store.read();
  expect([...entries.values()].map(({ object }) => object)).toEqual([{ size: 2 }, { size: 3 }, { size: 1 }]);
  expect(sentKeys).toEqual(['/registry/widgets/edited', '/registry/widgets/new']);
});

test('values are compared by their content, and encrypted ones by their bytes', () => {
  expect(entry('a', '{"x":1,"y":2}').equals(entry('a', '{"y":2,"x":1}'))).toBe(true);
  expect(entry('a', '{"x":1}').equals(entry('a', '{"x":2}'))).toBe(false);
  expect(entry('a', 'k8s:enc:1').equals(entry('a', 'k8s:enc:1'))).toBe(true);
  expect(entry('a', 'k8s:enc:1').equals(entry('a', 'k8s:enc:2'))).toBe(false);
});

test('a changed object is encoded', () => {
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data: { color: 'red' } };
  expect(store.decode('a', entry('a').withObject(object).encode()).object).toMatchObject(object);
});

test.each([
  ['was edited', 'aesgcm:v1', 'saved', ['put']],
  ['was replaced', 'aesgcm:v1', 'other', ['delete', 'put']],
  ['has its key in a KMS plugin', 'kms:v2', 'saved', ['delete', 'put']],
])('no update changes the UID of an encrypted object that %s', async (_, provider, liveUid, expected) => {
  const deps = { clock: new VirtualClock(), logger: silentLogger, random: new SeededRandom(1) };
  const key = Buffer.alloc(32, 1);
  const providers = [{ aesgcm: { keys: [{ name: 'first', secret: key.toString('base64') }] } }];
  const resources = [{ resources: ['secrets'], providers }];
  const config = JSON.stringify({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources,
  });
  store = new EtcdObjectStore({ range, txn }, '/registry', 'etcd', await openLocalKeys(config, deps));
  const entriesWith = (uid: string) => {
    const plain = Buffer.from(JSON.stringify({ metadata: { uid } }));
    const encrypted = aesGcm(key, deps.random).encrypt(plain, '/registry/secrets/a');
    const value = Buffer.concat([Buffer.from(`k8s:enc:${provider}:first:`), encrypted]);
    return new Map([['secrets/a', store.decode('secrets/a', value)]]);
  };
  const input = { store, inspections: [], restartPods: false, previous: undefined };
  const { changes } = planRollback({ ...input, saved: entriesWith('saved'), live: entriesWith(liveUid) }, 0);
  expect(changes.map(({ type }) => type)).toEqual(expected);
});
