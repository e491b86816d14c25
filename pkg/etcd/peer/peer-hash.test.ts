import { credentials } from '@grpc/grpc-js';
import { createServer } from 'node:net';
import { SystemClock } from '../../base/clock.ts';
import { listen, stopListening } from '../../base/http/listen.ts';
import type { HashKVResponse } from '../../generated/grpc/etcd.ts';
import { GrpcServer } from '../../transport/grpc/grpc-server.ts';
import { codec } from '../wire/codec.ts';
import { fetchPeerHash } from './peer-hash.ts';

test('accepts a hash only from the expected member of the same cluster', async () => {
  const clock = new SystemClock();
  const grpc = new GrpcServer({ clock, messageBytesMax: 1024, streamsMax: 10 });
  const response = codec<HashKVResponse>('etcdserverpb.HashKVResponse').encode({
    header: { cluster_id: '7', member_id: '2' },
    hash: 99,
  });
  grpc.handle('/etcdserverpb.Maintenance/HashKV', (call) => ({ message: () => call.finish(response) }));
  const server = createServer((socket) => grpc.serve(socket));
  const peerUrls = [`http://127.0.0.1:${await listen(server, { host: '127.0.0.1', port: 0 })}`];
  const request = (clusterId: bigint, id: bigint): Promise<unknown> => {
    const fetchHash = fetchPeerHash(clusterId, () => credentials.createInsecure(), clock);
    return fetchHash({ id, name: 'e2', peerUrls, clientUrls: [], isLearner: false }, 1);
  };
  try {
    await expect(request(7n, 2n)).resolves.toMatchObject({ hash: 99 });
    await expect(request(8n, 2n)).rejects.toThrow('belongs to another cluster');
    await expect(request(7n, 3n)).rejects.toThrow('belongs to another member');
  } finally {
    grpc.destroy();
    await stopListening(server);
  }
});
