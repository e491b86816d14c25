import { SystemClock } from '../../../pkg/base/clock.ts';
import { defaultKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import { describeWith, hostFeature } from '../../../pkg/base/testing/host-features.ts';
import { EtcdClient } from '../../../pkg/etcd/client/etcd-client.ts';
import { EtcdCluster, etcdAvailable } from '../../../pkg/etcd/client/etcd-cluster.fixture.ts';
import { storageResource } from '../../../pkg/apiserver/contracts/stored-resources.ts';
import { openStorage } from '../../../pkg/apiserver/storage/open-storage.ts';
import type { EtcdStorage } from '../../../pkg/apiserver/storage/etcd-storage.ts';
import type { StorageResource } from '../../../pkg/apiserver/storage/storage.ts';
import { openEncryption } from '../../../pkg/apiserver/storage/encryption/encryption.ts';

const clock = new SystemClock();
const secrets = storageResource('', 'secrets', defaultKubernetesVersion) as StorageResource;
const key = { namespace: 'a', name: 'x' };
const secret = (name: string) => ({
  kind: 'Secret',
  apiVersion: 'v1',
  metadata: { name, namespace: 'a', uid: name },
  data: { k: 'dg==' },
});
const provider = (name: string) => ({
  aesgcm: { keys: [{ name, secret: Buffer.alloc(32, name).toString('base64') }] },
});

describeWith(hostFeature('etcd', etcdAvailable))('encrypted values in a real etcd', () => {
  let cluster: EtcdCluster;
  let client: EtcdClient;
  const end = new AbortController();
  const opened: EtcdStorage[] = [];
  beforeAll(async () => {
    cluster = await EtcdCluster.start(1);
    client = new EtcdClient({ endpoints: cluster.endpoints, clock, logger: silentLogger });
  });
  afterAll(async () => {
    end.abort();
    await Promise.all(opened.map((storage) => storage.close()));
    await client.close();
    await cluster.stop();
  });

  async function open(...providers: readonly object[]): Promise<EtcdStorage> {
    const text = JSON.stringify({
      kind: 'EncryptionConfiguration',
      apiVersion: 'apiserver.config.k8s.io/v1',
      resources: [{ resources: ['secrets'], providers }],
    });
    const encryption = await openEncryption(
      { file: 'f', reload: false },
      {
        clock,
        logger: silentLogger,
        random: new SystemRandom(),
        signal: end.signal,
        readText: () => Promise.resolve(text),
      },
    );
    const storage = openStorage(
      {
        endpoints: cluster.endpoints,
        mediaType: 'application/vnd.kubernetes.protobuf',
        compactionIntervalMs: 0,
        encryption,
      },
      { clock, logger: silentLogger, signal: end.signal },
    );
    opened.push(storage);
    return storage;
  }
  const prefixOf = async (name: string): Promise<string> =>
    (await client.range({ key: `/registry/secrets/a/${name}` })).items[0]?.value.subarray(0, 25).toString('latin1') ??
    '';

  test('an update that changes nothing rewrites a value with an old key, once', async () => {
    const old = await open(provider('one'));
    const made = await old.create(secrets, key, secret('x'));
    expect(await prefixOf('x')).toContain('k8s:enc:aesgcm:v1:one:');
    const storage = await open(provider('two'), provider('one'));
    expect((await storage.list(secrets, { match: 'latest' })).items[0]?.object).toMatchObject({ data: { k: 'dg==' } });
    const written = await storage.update(secrets, key, (current) => current?.object ?? {});
    expect(written.revision).toBeGreaterThan(made.revision);
    expect(await prefixOf('x')).toContain('k8s:enc:aesgcm:v1:two:');
    expect((await storage.update(secrets, key, (current) => current?.object ?? {})).revision).toBe(written.revision);
    // A server without the new key names the value that it cannot read.
    expect(await old.get(secrets, key).catch((err: Error) => err.message)).toContain(
      'unable to transform key "/registry/secrets/a/x": no matching prefix found',
    );
  });

  test('a value that was copied to another key does not decrypt', async () => {
    const storage = await open(provider('two'), provider('one'));
    const {
      items: [item],
    } = await client.range({ key: '/registry/secrets/a/x' });
    await client.txn({
      compare: [],
      success: [{ kind: 'put', key: '/registry/secrets/a/y', value: item?.value as Buffer }],
      failure: [],
    });
    await expect(storage.get(secrets, { namespace: 'a', name: 'y' })).rejects.toThrow(
      /^unable to transform key "\/registry\/secrets\/a\/y": \[cipher: message authentication failed, no matching prefix found\]$/,
    );
  });
});
