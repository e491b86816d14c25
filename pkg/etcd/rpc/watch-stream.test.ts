import { SystemClock } from '../../base/clock.ts';
import type { WatchResponse } from '../../generated/grpc/etcd.ts';
import { anonymous } from '../server/access-rules.ts';
import { put, Servers } from '../server/testing/servers.ts';
import type { RpcMember } from './member.ts';
import { RpcCounters } from './rpc-counters.ts';
import { decodeWatchResponse, EventEncoder } from './watch-encoding.ts';
import { WatchStream } from './watch-stream.ts';

test('a watch from a negative revision is rejected instead of starting at the current one', async () => {
  const servers = new Servers([1n]);
  try {
    const server = await servers.start(1n);
    await put(server, 'a');
    const responses: WatchResponse[] = [];
    const stream = new WatchStream(
      {
        server,
        access: { enabled: false },
        counters: new RpcCounters(new SystemClock()),
        progressIntervalMs: 1000,
      } as unknown as RpcMember,
      {
        write: (response) => responses.push(decodeWatchResponse(response)),
        fail: (cause) => responses.push({ cancel_reason: String(cause) }),
      },
      () => Promise.resolve(anonymous),
      new EventEncoder(),
    );
    stream.take({ create_request: { key: Buffer.from('a'), start_revision: '-1' } });
    await put(server, 'a');
    stream.close();
    expect(responses).toHaveLength(1);
    expect(responses[0]).toMatchObject({
      watch_id: '-1',
      canceled: true,
      cancel_reason: 'etcdserver: mvcc: required revision has been compacted',
    });
  } finally {
    await servers.destroy();
  }
});
