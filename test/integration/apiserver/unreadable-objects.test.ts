import { Features } from '../../../pkg/api/features/features.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { describeWith, hostFeature } from '../../../pkg/base/testing/host-features.ts';
import { EtcdClient } from '../../../pkg/etcd/client/etcd-client.ts';
import { EtcdCluster, etcdAvailable } from '../../../pkg/etcd/client/etcd-cluster.fixture.ts';
import type { EtcdStorage } from '../../../pkg/apiserver/storage/etcd-storage.ts';
import { openStorage } from '../../../pkg/apiserver/storage/open-storage.ts';
import { TestServer, type Reply } from '../../../pkg/apiserver/testdata/api-server.ts';

const clock = new SystemClock();
const unsafe = 'ignoreStoreReadErrorWithClusterBreakingPotential=true';

describeWith(hostFeature('etcd', etcdAvailable))('unreadable objects in a real etcd', () => {
  let cluster: EtcdCluster;
  let client: EtcdClient;
  let storage: EtcdStorage;
  let older: TestServer;
  let newer: TestServer;
  const end = new AbortController();
  beforeAll(async () => {
    cluster = await EtcdCluster.start(1);
    const { endpoints } = cluster;
    client = new EtcdClient({ endpoints, clock, logger: silentLogger });
    storage = openStorage(
      { endpoints, mediaType: 'application/json', compactionIntervalMs: 0 },
      { clock, logger: silentLogger, signal: end.signal },
    );
    older = await new TestServer(() => storage).start({ features: new Features('1.36') });
    newer = await new TestServer(() => storage).start({ features: new Features('1.37') });
  });
  afterAll(async () => {
    await Promise.all([older.end(), newer.end()]);
    end.abort();
    await storage.close();
    await client.close();
    await cluster.stop();
  });

  const put = (key: string, value: string): Promise<unknown> =>
    client.txn({ compare: [], success: [{ kind: 'put', key, value: Buffer.from(value) }], failure: [] });

  test('are named by errors, and can be deleted from 1.37 on', async () => {
    const path = '/api/v1/namespaces/default/podtemplates';
    await put('/registry/podtemplates/default/a', 'k8s:enc:aesgcm:v1:lost:data');
    await put('/registry/podtemplates/default/b', 'text');
    const first =
      'StorageError: corrupt object, Code: 7, Key: /registry/podtemplates/default/a, ResourceVersion: 0, AdditionalErrorMsg: data from the storage is not transformable revision=0: identity transformer tried to read encrypted data';
    expect((await newer.send('GET', path)).body).toMatchObject({
      code: 500,
      reason: 'StorageReadError',
      message: `failed to read one or more podtemplates from the storage: ${first} (and 1 more)`,
      details: { causes: [{ message: first }, { field: '/registry/podtemplates/default/b' }] },
    });
    expect((await newer.send('GET', '/api/v1/namespaces/kube-system/podtemplates')).status).toBe(200);
    for (const method of ['GET', 'DELETE'])
      expect((await newer.send(method, `${path}/b`)).text).toMatch(/Key: \/podtemplates.*not decodable revision=[1-9]/);
    expect((await older.send('GET', path)).body).toMatchObject({ code: 500, reason: 'InternalError' });
    expect((await older.send('DELETE', `${path}/a?${unsafe}`)).status).toBe(500);

    expect((await newer.send('DELETE', `${path}/a?${unsafe}&dryRun=All`)).status).toBe(200);
    expect((await newer.send('GET', `${path}/a`)).status).toBe(500);
    for (const name of ['a', 'b'])
      expect((await newer.send('DELETE', `${path}/${name}?${unsafe}`)).body).toMatchObject({ status: 'Success' });
    expect((await newer.send('GET', path)).body).toMatchObject({ items: [] });
  });

  test('the option needs its own verb, and never deletes a readable object', async () => {
    const path = '/api/v1/namespaces/default/secrets';
    const rbac = '/apis/rbac.authorization.k8s.io/v1';
    const metadata = { name: 'a' };
    await newer.send('POST', path, { body: { metadata } });
    const rules = [{ apiGroups: [''], resources: ['secrets'], verbs: ['delete'] }];
    await newer.send('POST', `${rbac}/clusterroles`, { body: { metadata, rules } });
    await newer.send('POST', `${rbac}/clusterrolebindings`, {
      body: { metadata, roleRef: { kind: 'ClusterRole', name: 'a' }, subjects: [{ kind: 'User', name: 'a' }] },
    });
    const asUser = (query: string): Promise<Reply> =>
      newer.send('DELETE', `${path}/a?${query}`, { headers: { 'impersonate-user': 'a' } });
    await newer.until(async () => (await asUser('dryRun=All')).status === 200);
    expect((await asUser(unsafe)).body['message']).toBe(
      'secrets "a" is forbidden: not permitted to do "unsafe-delete-ignore-read-errors", reason: ',
    );
    expect((await newer.send('DELETE', `${path}/a?${unsafe}`)).status).toBe(409);
    expect((await newer.send('GET', `${path}/a`)).status).toBe(200);
  });
});
