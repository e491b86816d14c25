import { must } from '../../base/assert.ts';
import { VirtualClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { silentLogger } from '../../base/log.ts';
import { EtcdError } from '../../etcd/client/errors.ts';
import type { EtcdClient } from '../../etcd/client/etcd-client.ts';
import type { Txn } from '../../etcd/client/requests.ts';
import type { KeyValue, TxnResult } from '../../etcd/client/responses.ts';
import { storageResource } from '../contracts/stored-resources.ts';
import { EtcdWriter } from './etcd-writer.ts';
import { KeyReader } from './key-reader.ts';
import type { Stored } from './storage.ts';
import { StoredObject } from './stored-object.ts';
import type { ValueCodec } from './value-codec.ts';

const resource = must(storageResource('', 'configmaps', defaultKubernetesVersion), 'config maps are stored');
const key = { namespace: 'n', name: 'a' };

/** A single-key store that applies the first write and then loses the response. */
class ForgetfulStore {
  held: KeyValue | undefined;
  /** False until the first response has been lost. */
  answers = false;
  /** Runs after the lost write: the writes of other clients. */
  meanwhile: (() => void) | undefined;
  #revision = 1;
  put(value: Buffer): void {
    this.held = { key: '/registry/configmaps/n/a', value, modRevision: ++this.#revision, version: 1 };
  }
  readKeys(): Promise<readonly KeyValue[]> {
    return Promise.resolve(this.held === undefined ? [] : [this.held]);
  }
  range(): Promise<{ readonly items: readonly KeyValue[] }> {
    return this.readKeys().then((items) => ({ items }));
  }
  txn({ compare, success }: Txn): Promise<TxnResult> {
    const holds = compare[0]?.equals === (this.held?.modRevision ?? 0);
    const [operation] = success;
    if (holds && operation?.kind === 'put') this.put(operation.value);
    if (this.answers)
      return Promise.resolve({ succeeded: holds, revision: this.#revision, found: holds ? [] : [this.held] });
    this.answers = true;
    this.meanwhile?.();
    return Promise.reject(new EtcdError('timeout', 'Deadline exceeded after 3.0s', true));
  }
}

const codec = {
  encode: (_resource: unknown, _key: string, object: JsonObject) => Buffer.from(JSON.stringify(object)),
  decode: (_resource: unknown, _key: string, value: Buffer) => JSON.parse(value.toString()) as JsonObject,
};

function setUp(cached: () => Stored | undefined = () => undefined): {
  readonly store: ForgetfulStore;
  readonly writer: EtcdWriter;
} {
  const store = new ForgetfulStore();
  const client = store as unknown as EtcdClient;
  const context = {
    client,
    codec: codec as unknown as ValueCodec,
    clock: new VirtualClock(),
    logger: silentLogger,
    root: '/registry',
  };
  return { store, writer: new EtcdWriter(context, new KeyReader(client), cached) };
}

const object = (value: string): JsonObject => ({ metadata: { name: 'a', uid: 'u' }, data: { value } });

test('an update whose response was lost is recognized by its content', async () => {
  const { store, writer } = setUp();
  store.put(Buffer.from(JSON.stringify(object('old'))));
  await expect(writer.update(resource, key, () => object('new'))).resolves.toMatchObject({
    object: { data: { value: 'new' } },
  });
});

test("after another client's write the outcome is unknown, and the etcd error is returned", async () => {
  const { store, writer } = setUp();
  store.put(Buffer.from(JSON.stringify(object('old'))));
  store.meanwhile = () => {
    store.put(Buffer.from(JSON.stringify(object('other'))));
  };
  await expect(writer.update(resource, key, () => object('new'))).rejects.toMatchObject({
    code: 'unavailable',
    message: 'etcdserver: request timed out',
  });
});

test('a write returns the cached object, so that its JSON is encoded once', async () => {
  const event = new StoredObject(key, { data: { a: '1' } }, 2);
  const { store, writer } = setUp(() => event);
  store.answers = true;
  expect(await writer.create(resource, key, { data: { a: '1' } })).toBe(event);
});
