import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { EtcdClient } from '../../../../pkg/etcd/client/etcd-client.ts';
import type { OpenScene, Scene } from '../scene.ts';
import { Audience } from './audience.ts';

/** Starts a single member with a real disk and real ports. */
async function openMember(): Promise<{ readonly client: EtcdClient; readonly close: () => Promise<void> }> {
  const { QuietClock } = await import('./quiet-clock.ts');
  const { silentLogger } = await import('../../../../pkg/base/log.ts');
  const { parseOptions } = await import('../../../../pkg/base/options.ts');
  const { SeededRandom } = await import('../../../../pkg/base/random.ts');
  const { freePorts } = await import('../../../../pkg/base/testing/free-ports.ts');
  const { memberConfig } = await import('../../../../pkg/etcd/config.ts');
  const { EtcdMember } = await import('../../../../pkg/etcd/member.ts');
  const { EtcdClient: Client } = await import('../../../../pkg/etcd/client/etcd-client.ts');
  const { etcdOptions } = await import('../../../../pkg/etcd/flags/options.ts');
  const directory = mkdtempSync(path.join(tmpdir(), 'cost-'));
  const [clients = 0, peers = 0] = await freePorts(2);
  const [clientUrl, peerUrl] = [`http://127.0.0.1:${clients}`, `http://127.0.0.1:${peers}`];
  const flags = {
    'data-dir': directory,
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
    'listen-peer-urls': peerUrl,
    'initial-advertise-peer-urls': peerUrl,
    'initial-cluster': `default=${peerUrl}`,
    // Keeps heartbeats out of the measurement.
    'heartbeat-interval': '1000',
    'election-timeout': '5000',
  };
  const argv = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const config = memberConfig(parseOptions({ name: 'etcd', version: '', description: '', rows: etcdOptions }, argv));
  const deps = { clock: new QuietClock(), random: new SeededRandom(1), logger: silentLogger };
  const stop = new AbortController();
  const running = new EtcdMember(config, deps).run(stop.signal);
  const client = new Client({ endpoints: [clientUrl], ...deps });
  await client.range({ key: 'ready' }, { timeoutMs: 30_000 });
  return {
    client,
    close: async () => {
      await client.close();
      stop.abort(new Error('done'));
      await running;
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

const value = Buffer.alloc(1000, 'x');
const put = (client: EtcdClient, key: string): Promise<unknown> =>
  client.txn({ compare: [], success: [{ kind: 'put', key, value }], failure: [] });

export const etcd: Scene = {
  program: 'etcd',
  among: 'keys',
  sizes: [200, 2000],
  async open(size): Promise<OpenScene> {
    const { client, close } = await openMember();
    for (let i = 0; i < size; i++) await put(client, `/there/${String(i).padStart(5, '0')}`);
    return {
      close,
      works: [
        { name: 'write a key', growthMax: 1.1, once: (n) => put(client, `/new/${n}`) },
        { name: 'read a key', growthMax: 1.1, once: () => client.range({ key: '/there/00042' }) },
        {
          name: 'read 100 keys',
          growthMax: 1.1,
          once: () => client.range({ key: '/there/00050', rangeEnd: Buffer.from('/there/00150') }),
        },
      ],
    };
  },
};

export const etcdWatchers: Scene = {
  program: 'etcd',
  among: 'watchers',
  sizes: [10, 100],
  async open(size): Promise<OpenScene> {
    const { client, close } = await openMember();
    const audience = new Audience(size);
    const change = async (): Promise<void> => {
      const told = audience.told();
      await put(client, '/watched');
      await told;
    };
    // The watch starts with the events since the first revision.
    const begun = audience.told();
    await put(client, '/watched');
    for (let i = 0; i < size; i++)
      client.watch(
        { key: '/watched', rangeEnd: Buffer.from('/watchee'), startRevision: 1 },
        { onEvents: audience.heard, onProgress: () => undefined, onCompacted: () => undefined },
      );
    await begun;
    return { close, works: [{ name: 'tell all watchers of a change', growthMax: 10, once: change }] };
  },
};
