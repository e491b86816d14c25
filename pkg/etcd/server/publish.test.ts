import { silentLogger } from '../../base/log.ts';
import type { EtcdServer } from './etcd-server.ts';
import { publishMember } from './publish.ts';
import { put, Servers } from './testing/servers.ts';

let servers: Servers;
beforeEach(() => {
  servers = new Servers([1n]);
});
afterEach(async () => {
  jest.restoreAllMocks();
  await servers.destroy();
});

function publish(server: EtcdServer, clientUrl: string): Promise<void> {
  return publishMember(server, 'e1', [clientUrl], { signal: new AbortController().signal });
}

test('logs that the member is ready at every start, once it has a leader', async () => {
  let server = await servers.start(1n, { limits: { snapshotCount: 1 } });
  const leadersWhenReady: bigint[] = [];
  jest.spyOn(silentLogger, 'info').mockImplementation((_fields, message) => {
    if (message === 'ready to serve client requests') leadersWhenReady.push(server.status.leader);
  });
  await publish(server, 'http://a:2379');
  await servers.stop(1n);
  server = await servers.start(1n);
  await publish(server, 'http://a:2379');
  expect(leadersWhenReady).toEqual([1n, 1n]);
});

test('publishes URLs that the snapshot has, but a later entry has replaced', async () => {
  let server = await servers.start(1n);
  await publish(server, 'http://a:2379');
  const state = server.captureState();
  await server.options.snapshots.save(state);
  await server.node.recordSnapshot(state.mark);
  await publish(server, 'http://b:2379');
  await servers.stop(1n);

  server = await servers.start(1n);
  await publish(server, 'http://a:2379');
  await put(server, 'k');
  expect(server.state.membership.get(1n)?.clientUrls).toEqual(['http://a:2379']);
});
