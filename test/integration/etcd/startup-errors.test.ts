import { request as httpRequest, type IncomingHttpHeaders } from 'node:http';
import { connect, type ClientHttp2Session } from 'node:http2';
import { credentials, makeGenericClientConstructor, type ClientDuplexStream } from '@grpc/grpc-js';
import type {
  AlarmResponse,
  DeleteRangeResponse,
  MemberAddResponse,
  RangeResponse,
  StatusResponse,
  WatchRequest,
  WatchResponse,
} from '../../../pkg/generated/grpc/etcd.ts';
import { serviceDefinition } from '../../../pkg/etcd/wire/codec.ts';
import { eventually, TestClient, TestCluster } from './test-cluster.ts';
import { TestServer } from './test-servers.ts';

const bytes = (text: string): Buffer => Buffer.from(text);

async function call<T>(port: number, service: string, method: string, request: object): Promise<T> {
  const client = new TestClient(port, `etcdserverpb.${service}`);
  try {
    return await client.call<T>(method, request, 5000);
  } finally {
    client.close();
  }
}

const rejected = (port: number, service: string, method: string, request: object): Promise<string> =>
  call(port, service, method, request).then(
    () => 'taken',
    (err: Error) => err.message,
  );

function get(
  port: number,
  path: string,
  headers: Record<string, string>,
  method = 'GET',
): Promise<{ readonly code: number; readonly headers: IncomingHttpHeaders; readonly body: string }> {
  return new Promise((resolve, reject) => {
    httpRequest({ host: '127.0.0.1', port, path, method, headers }, (response) => {
      let body = '';
      response.on('data', (chunk: Buffer) => {
        body += chunk.toString();
      });
      response.on('end', () => resolve({ code: response.statusCode ?? 0, headers: response.headers, body }));
    })
      .on('error', reject)
      .end();
  });
}

describe('limits for clients', () => {
  let server: TestServer;
  beforeAll(async () => {
    server = await TestServer.start('ours', [
      '--cors',
      'http://good.example',
      '--host-whitelist',
      'etcd.example,127.0.0.1',
      '--max-concurrent-streams',
      '3',
    ]);
  });
  afterAll(async () => {
    await server?.destroy();
  });

  test('allows only the configured origins for browsers', async () => {
    const good = await get(server.clientPort, '/version', { origin: 'http://good.example' });
    expect([
      good.code,
      good.headers['access-control-allow-origin'],
      good.headers['access-control-allow-headers'],
    ]).toEqual([200, 'http://good.example', 'accept, content-type, authorization']);
    expect(
      (await get(server.clientPort, '/version', { origin: 'http://bad.example' })).headers[
        'access-control-allow-origin'
      ],
    ).toBeUndefined();
    expect((await get(server.clientPort, '/v3/kv/range', { origin: 'http://good.example' }, 'OPTIONS')).code).toBe(200);
  });
  test('rejects DNS rebinding', async () => {
    expect((await get(server.clientPort, '/version', { host: 'evil.example' })).code).toBe(421);
    expect((await get(server.clientPort, '/version', { host: 'etcd.example:1234' })).code).toBe(200);
  });
  test('sends --max-concurrent-streams to the client', async () => {
    const session: ClientHttp2Session = connect(`http://${server.endpoint}`);
    try {
      session
        .request({ ':path': '/etcdserverpb.KV/Range', ':method': 'POST', 'content-type': 'application/grpc' })
        .on('error', () => undefined)
        .end();
      const reported = await new Promise<number | undefined>((resolve) => {
        session.on('remoteSettings', (settings) => {
          if (settings.maxConcurrentStreams !== undefined && settings.maxConcurrentStreams < 1000)
            resolve(settings.maxConcurrentStreams);
        });
      });
      expect(reported).toBe(3);
    } finally {
      session.destroy();
    }
  });

  test('splits large watch responses into fragments on request', async () => {
    const { clientPort: port } = server;
    // A request cannot write that much, but it can delete it.
    for (const keys of [
      ['f0', 'f1', 'f2'],
      ['f3', 'f4', 'f5'],
    ])
      await call(port, 'KV', 'Txn', {
        success: keys.map((key) => ({ request_put: { key: bytes(key), value: Buffer.alloc(450 * 1024, 2) } })),
      });
    const { header } = await call<DeleteRangeResponse>(port, 'KV', 'DeleteRange', {
      key: bytes('f'),
      range_end: bytes('g'),
    });
    const client = new (makeGenericClientConstructor(serviceDefinition('etcdserverpb.Watch'), 'Watch'))(
      `127.0.0.1:${port}`,
      credentials.createInsecure(),
      { 'grpc.max_receive_message_length': -1 },
    );
    try {
      const stream = (client as unknown as { Watch(): ClientDuplexStream<WatchRequest, WatchResponse> }).Watch();
      const responses: WatchResponse[] = [];
      stream.on('error', () => undefined);
      const whole = new Promise<void>((resolve) => {
        stream.on('data', (response: WatchResponse) => {
          responses.push(response);
          if (responses.reduce((events, one) => events + (one.events?.length ?? 0), 0) === 6) resolve();
        });
      });
      stream.write({
        create_request: {
          key: bytes('f'),
          range_end: bytes('g'),
          start_revision: header?.revision,
          prev_kv: true,
          fragment: true,
        },
      } as WatchRequest);
      await whole;
      const parts = responses.filter((one) => (one.events?.length ?? 0) > 0);
      expect(parts.length).toBeGreaterThan(1);
      // The last part of a revision is not marked as a fragment.
      expect(parts.at(-1)?.fragment ?? false).toBe(false);
      expect(parts.some((part) => part.fragment === true)).toBe(true);
      expect(
        parts.flatMap((part) => part.events ?? []).map((event) => Buffer.from(event.kv?.key ?? []).toString()),
      ).toEqual(['f0', 'f1', 'f2', 'f3', 'f4', 'f5']);
      stream.cancel();
    } finally {
      client.close();
    }
  });
});

describe('an exceeded quota', () => {
  let server: TestServer;
  beforeAll(async () => {
    server = await TestServer.start('ours', ['--quota-backend-bytes', String(2 * 1024 * 1024)]);
  });
  afterAll(async () => {
    await server?.destroy();
  });

  test('rejects writes until compaction, defragmentation and disarming of the alarm', async () => {
    const { clientPort: port } = server;
    const value = Buffer.alloc(64 * 1024, 1);
    let printed = 'taken';
    for (let i = 0; i < 100 && printed === 'taken'; i++)
      printed = await rejected(port, 'KV', 'Put', { key: bytes('big'), value });
    expect(printed).toContain('8 RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded');
    const alarms = await eventually(async () => {
      const found = (await call<AlarmResponse>(port, 'Maintenance', 'Alarm', { action: 'GET' })).alarms ?? [];
      if (found.length === 0) throw new Error('no alarm yet');
      return found;
    });
    expect(alarms.map((alarm) => alarm.alarm)).toEqual(['NOSPACE']);
    for (const [service, method, request] of [
      ['KV', 'Put', { key: bytes('small'), value: bytes('1') }],
      ['KV', 'Txn', { success: [{ request_put: { key: bytes('small') } }] }],
      ['Lease', 'LeaseGrant', { TTL: 10 }],
    ] as const)
      expect(await rejected(port, service, method, request)).toContain('database space exceeded');
    // Reads and operations that free space still work.
    const { header } = await call<RangeResponse>(port, 'KV', 'Range', { key: bytes('big') });
    expect((await get(port, '/health', {})).code).toBe(503);
    await call(port, 'KV', 'Compact', { revision: header?.revision, physical: true });
    await call(port, 'Maintenance', 'Defragment', {});
    expect(await rejected(port, 'KV', 'Put', { key: bytes('small'), value: bytes('1') })).toContain(
      'database space exceeded',
    );
    await call(port, 'Maintenance', 'Alarm', { action: 'DEACTIVATE', alarm: 'NOSPACE', memberID: alarms[0]?.memberID });
    expect(await rejected(port, 'KV', 'Put', { key: bytes('small'), value: bytes('1') })).toBe('taken');
    expect((await get(port, '/health', {})).code).toBe(200);
  });

  test('a CORRUPT alarm rejects nearly all requests', async () => {
    const { clientPort: port } = server;
    const memberID = (await call<StatusResponse>(port, 'Maintenance', 'Status', {})).header?.member_id;
    await call(port, 'Maintenance', 'Alarm', { action: 'ACTIVATE', alarm: 'CORRUPT', memberID });
    for (const [service, method, request] of [
      ['KV', 'Put', { key: bytes('a') }],
      ['KV', 'Range', { key: bytes('a') }],
      ['KV', 'DeleteRange', { key: bytes('a') }],
      ['KV', 'Txn', {}],
      ['KV', 'Compact', { revision: 5 }],
      ['Lease', 'LeaseGrant', { TTL: 5 }],
      ['Lease', 'LeaseRevoke', { ID: 1 }],
    ] as const)
      expect([method, await rejected(port, service, method, request)]).toEqual([
        method,
        '15 DATA_LOSS: etcdserver: corrupt cluster',
      ]);
    expect((await call<StatusResponse>(port, 'Maintenance', 'Status', {})).errors?.join()).toContain('CORRUPT');
    expect((await get(port, '/readyz', {})).body).toContain('data_corruption');
    await call(port, 'Maintenance', 'Alarm', { action: 'DEACTIVATE', alarm: 'CORRUPT', memberID });
    expect(await rejected(port, 'KV', 'Range', { key: bytes('a') })).toBe('taken');
  });
});

test('a learner serves only requests without consensus', async () => {
  const cluster = await TestCluster.create();
  try {
    const [e1, e2, e3] = cluster.members as [
      TestCluster['members'][0],
      TestCluster['members'][0],
      TestCluster['members'][0],
    ];
    cluster.members.splice(1);
    cluster.startAll();
    await eventually(() => call(e1.clientPort, 'KV', 'Put', { key: bytes('a'), value: bytes('1') }));
    await eventually(() =>
      call<MemberAddResponse>(e1.clientPort, 'Cluster', 'MemberAdd', {
        peerURLs: [cluster.url(e2.peerPort)],
        isLearner: true,
      }),
    );
    cluster.members.push(e2, e3);
    cluster.members.splice(2);
    cluster.start(e2, '--initial-cluster-state', 'existing');
    // Before it has the log, it does not know that it is a learner.
    await eventually(async () => {
      if ((await call<StatusResponse>(e2.clientPort, 'Maintenance', 'Status', {})).isLearner !== true)
        throw new Error('no learner yet');
    });
    for (const [service, method, request] of [
      ['KV', 'Range', { key: bytes('a') }],
      ['KV', 'Put', { key: bytes('a') }],
      ['KV', 'Txn', {}],
      ['KV', 'DeleteRange', { key: bytes('a') }],
      ['Lease', 'LeaseGrant', { TTL: 5 }],
      ['Cluster', 'MemberList', {}],
      ['Maintenance', 'HashKV', {}],
      ['Auth', 'AuthStatus', {}],
    ] as const)
      expect([method, await rejected(e2.clientPort, service, method, request)]).toEqual([
        method,
        '9 FAILED_PRECONDITION: etcdserver: rpc not supported for learner',
      ]);
    expect((await call<StatusResponse>(e2.clientPort, 'Maintenance', 'Status', {})).isLearner).toBe(true);
    expect(
      (await call<RangeResponse>(e2.clientPort, 'KV', 'Range', { key: bytes('a'), serializable: true })).kvs,
    ).toHaveLength(1);
    expect(await rejected(e2.clientPort, 'Maintenance', 'MoveLeader', { targetID: 1 })).toContain(
      'rpc not supported for learner',
    );
  } finally {
    await cluster.destroy();
  }
});
