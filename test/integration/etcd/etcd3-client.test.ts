import { Client, credentials, status } from '@grpc/grpc-js';
import { Etcd3, EtcdLeaseInvalidError, Range } from 'etcd3';
import type { Namespace } from 'etcd3';
import { eventually } from './test-cluster.ts';
import { TestServer } from './test-servers.ts';

/** The features of the npm client etcd3 against one of our members, with the default circuit breaker and retries. */
describe('the etcd3 client', () => {
  let server: TestServer;
  let client: Etcd3;
  beforeAll(async () => {
    server = await TestServer.start('ours', ['--bcrypt-cost', '4']);
    client = new Etcd3({ hosts: `http://${server.endpoint}` });
  });
  afterAll(async () => {
    client.close();
    await server.destroy();
  });
  beforeEach(async () => {
    await client.delete().all();
  });

  test('puts, gets, deletes; strings, numbers, JSON, buffers', async () => {
    await client.put('text').value('words');
    await client.put('number').value(42);
    await client.put('json').value(JSON.stringify({ a: [1] }));
    expect(await client.get('text').string()).toBe('words');
    expect(await client.get('number').number()).toBe(42);
    expect(await client.get('json').json()).toEqual({ a: [1] });
    expect(await client.get('none')).toBeNull();
    expect((await client.get('text').buffer())?.toString()).toBe('words');
    expect(await client.getAll().prefix('n').strings()).toEqual({ number: '42' });
    expect(await client.getAll().keys()).toEqual(['json', 'number', 'text']);
    expect(await client.getAll().count()).toBe(3);
    expect(await client.getAll().sort('Key', 'Descend').limit(1).keys()).toEqual(['text']);
    expect((await client.put('text').value('more').getPrevious()).value.toString()).toBe('words');
    expect((await client.put('text').touch()).header.revision).toBeDefined();
    expect(await client.get('text').string()).toBe('more');
    expect((await client.delete().key('text').getPrevious())[0]?.value.toString()).toBe('more');
    expect((await client.delete().range(new Range('j', 'o'))).deleted).toBe('2');
  });

  // The API server of Kubernetes 1.37 uses Range only if RangeStream fails with exactly this code.
  test('RangeStream of etcd 3.7 is unimplemented, and the connection stays usable', async () => {
    const grpc = new Client(server.endpoint, credentials.createInsecure());
    const same = (bytes: Buffer): Buffer => bytes;
    const request = Buffer.from('\x0a\x01k');
    const call = (method: string): Promise<unknown[]> =>
      grpc.makeServerStreamRequest(`/etcdserverpb.KV/${method}`, same, same, request).toArray();
    try {
      await expect(call('RangeStream')).rejects.toMatchObject({ code: status.UNIMPLEMENTED });
      expect(await call('Range')).toHaveLength(1);
    } finally {
      grpc.close();
    }
  });

  test('transactions with if, then, else', async () => {
    await client.put('t').value('1');
    const won = await client
      .if('t', 'Value', '==', '1')
      .and('t', 'Version', '>', 0)
      .then(client.put('t').value('2'), client.get('t'))
      .else(client.get('t'))
      .commit();
    expect([won.succeeded, won.responses[1]?.response_range?.kvs[0]?.value.toString()]).toEqual([true, '2']);
    const lost = await client.if('t', 'Create', '==', 0).then(client.delete().key('t')).else(client.get('t')).commit();
    expect([lost.succeeded, lost.responses.length]).toEqual([false, 1]);
    expect((await client.if('none', 'Lease', '==', 0).then(client.put('fresh').value('y')).commit()).succeeded).toBe(
      true,
    );
  });

  test('leases: deletion of keys, keep-alive, revoke, lost', async () => {
    const lease = client.lease(5);
    await lease.put('leased').value('v');
    expect(await client.get('leased')).toBe('v');
    await lease.keepaliveOnce();
    expect(
      (await client.leaseClient.leaseTimeToLive({ ID: await lease.grant(), keys: true })).keys.map(String),
    ).toEqual(['leased']);
    await lease.revoke();
    expect(await client.get('leased')).toBeNull();
    const other = client.lease(5, { autoKeepAlive: false });
    const lost = new Promise<Error>((resolve) => {
      other.on('lost', resolve);
    });
    await client.leaseClient.leaseRevoke({ ID: await other.grant() });
    await expect(other.keepaliveOnce()).rejects.toBeInstanceOf(EtcdLeaseInvalidError);
    expect(await lost).toBeInstanceOf(EtcdLeaseInvalidError);
  });

  test('watches: keys, prefixes, from the past, deletes', async () => {
    await client.put('w/old').value('0');
    const { header } = await client.put('w/old').value('1');
    const seen: string[] = [];
    // Past events can arrive together with the confirmation, so the listeners must exist before it.
    const watcher = client.watch().prefix('w/').startRevision(String(header.revision)).withPreviousKV().watcher();
    watcher.on('put', (kv, previous) => {
      seen.push(`put ${kv.key.toString()}=${kv.value.toString()} was ${previous?.value.toString() ?? 'nothing'}`);
    });
    watcher.on('delete', (kv) => {
      seen.push(`delete ${kv.key.toString()}`);
    });
    await client.put('w/new').value('2');
    await client.delete().prefix('w/');
    await eventually(async () => {
      expect(seen).toHaveLength(4);
    });
    expect(seen).toEqual(['put w/old=1 was 0', 'put w/new=2 was nothing', 'delete w/new', 'delete w/old']);
    await watcher.cancel();
  });

  test('locks are mutually exclusive', async () => {
    const first = client.lock('l').ttl(5);
    await first.acquire();
    await expect(client.lock('l').acquire()).rejects.toThrow();
    await first.release();
    expect(await client.lock('l').do(async () => 'held')).toBe('held');
  });

  test('elections: campaign, observe, proclaim, resign', async () => {
    const election = client.election('e', 5);
    const observer = await election.observe();
    const leaders: (string | undefined)[] = [];
    observer.on('change', (leader) => {
      leaders.push(leader);
    });
    const first = election.campaign('one');
    await new Promise((resolve) => {
      first.on('elected', () => resolve(undefined));
    });
    const second = client.election('e', 5).campaign('two');
    const secondLeads = new Promise((resolve) => {
      second.on('elected', () => resolve(undefined));
    });
    await eventually(async () => {
      expect(await election.leader()).toBe('one');
    });
    await first.proclaim('one again');
    await eventually(async () => {
      expect(leaders).toContain('one again');
    });
    await first.resign();
    await secondLeads;
    await eventually(async () => {
      expect(leaders.at(-1)).toBe('two');
    });
    await second.resign();
    await observer.cancel();
  });

  test('namespaces', async () => {
    const space: Namespace = client.namespace('ns/');
    await space.put('a').value('in');
    expect([await space.get('a').string(), await client.get('ns/a').string(), await client.get('a')]).toEqual([
      'in',
      'in',
      null,
    ]);
    expect(await space.getAll().keys()).toEqual(['a']);
  });

  test('software transactional memory: no concurrent increment is lost', async () => {
    await client.put('counter').value(0);
    const increment = (): Promise<unknown> =>
      client.stm({ retries: 50 }).transact(async (tx) => {
        const value = await tx.get('counter').number();
        await tx.put('counter').value((value ?? 0) + 1);
      });
    await Promise.all(Array.from({ length: 5 }, increment));
    expect(await client.get('counter').number()).toBe(5);
  });

  test('maintenance and the member list', async () => {
    expect((await client.cluster.memberList({})).members).toHaveLength(1);
    expect((await client.maintenance.status()).version).toMatch(/^3\./);
    expect((await client.maintenance.alarm({ action: 'Get', alarm: 'None' })).alarms).toEqual([]);
  });

  test('users, roles and permissions', async () => {
    const role = client.role('reader');
    await role.create();
    await role.grant({ permission: 'Read', range: new Range('pub/', 'pub0') });
    await client.user('root').create('rootpw');
    await client.user('root').addRole('root');
    await client.user('guest').create('guestpw');
    await client.user('guest').addRole(role);
    expect((await client.user('guest').roles()).map((one) => one.name)).toEqual(['reader']);
    await client.put('pub/a').value('open');
    await client.auth.authEnable();
    const root = new Etcd3({ hosts: `http://${server.endpoint}`, auth: { username: 'root', password: 'rootpw' } });
    const guest = new Etcd3({ hosts: `http://${server.endpoint}`, auth: { username: 'guest', password: 'guestpw' } });
    try {
      expect(await guest.get('pub/a').string()).toBe('open');
      await expect(guest.put('pub/a').value('x').exec()).rejects.toThrow(/permission denied/i);
      await expect(client.get('pub/a').string()).rejects.toThrow(/user name is empty/);
      await root.put('pub/a').value('changed');
      expect(await guest.get('pub/a').string()).toBe('changed');
    } finally {
      await root.auth.authDisable();
      root.close();
      guest.close();
    }
  });
});
