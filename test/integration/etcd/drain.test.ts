import { eventually, TestClient, TestCluster } from './test-cluster.ts';

/** A write that exceeds this deadline got no response. It is long enough for a loaded host. */
const unansweredMs = 30_000;

/**
 * A rolling restart under load. Each accepted request gets a response, and rejected ones get an error that makes
 * clients use another member.
 */
test('a member completes its pending requests before it stops', async () => {
  const cluster = await TestCluster.create();
  const clients: TestClient[] = [];
  try {
    cluster.startAll();
    for (const member of cluster.members)
      await eventually(async () => {
        const client = new TestClient(member.clientPort, 'etcdserverpb.KV');
        clients.push(client);
        await client.call('Put', { key: Buffer.from('a'), value: Buffer.from('1') });
      });
    for (const member of cluster.members) {
      const kv = new TestClient(member.clientPort, 'etcdserverpb.KV');
      const locks = new TestClient(member.clientPort, 'v3lockpb.Lock');
      clients.push(kv, locks);
      await eventually(() => kv.call('Range', { key: Buffer.from('a') }));
      // One client holds the lock; the other would wait for it forever.
      const name = Buffer.from(`lock-${member.name}`);
      await locks.call('Lock', { name });
      const waiting = locks.call('Lock', { name }, 20_000).then(
        () => 'held',
        (err: Error) => err.message,
      );
      const printed: string[] = [];
      let stopped = false;
      const write = async (i: number): Promise<void> => {
        while (!stopped)
          await kv
            .call('Put', { key: Buffer.from(`k${i}`), value: Buffer.alloc(100) }, unansweredMs)
            .catch((err: Error) => {
              printed.push(err.message);
              stopped = true;
            });
      };
      const writers = Array.from({ length: 16 }, (_, i) => write(i));
      await kv.call('Range', { key: Buffer.from('a') });
      await cluster.end(member, 'SIGTERM');
      await Promise.all(writers);
      expect(printed).not.toEqual([]);
      expect(printed.filter((text) => !text.includes('UNAVAILABLE'))).toEqual([]);
      expect(printed.filter((text) => text.includes('cancel') || text.includes('leader changed'))).toEqual([]);
      expect(await waiting).toContain('etcdserver: server stopped');
      cluster.start(member);
    }
  } finally {
    for (const client of clients) client.close();
    await cluster.destroy();
  }
});
