import { open } from 'node:fs/promises';
import path from 'node:path';
import { VirtualClock } from '../../../pkg/base/clock.ts';
import { defaultKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { randomInt, SeededRandom } from '../../../pkg/base/random.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { readNodeFile } from '../../../pkg/cluster/saved-files/node-file.ts';
import { readState } from '../../../pkg/node/saved/open-node.ts';
import { reserveRevisions, StateWriter } from '../../../pkg/node/saved/state-writer.ts';

const collections = {
  ConfigMap: '/api/v1/namespaces/default/configmaps',
  Secret: '/api/v1/namespaces/default/secrets',
  Lease: '/apis/coordination.k8s.io/v1/namespaces/default/leases',
};
const keys = { authority: { certPem: 'certificate', keyPem: 'key' }, serviceAccountKeyPem: 'account key' };

/** Counts the intervals of the writer, which sets a timer when it has finished one. */
class WriterClock extends VirtualClock {
  timersSet = 0;
  override after(...args: Parameters<VirtualClock['after']>) {
    this.timersSet++;
    return super.after(...args);
  }
}

/** Starts an API server and the writer of its state, as a quick cluster does. */
async function startCluster(file: string, isNew: boolean) {
  const clock = new WriterClock(0);
  const dependencies = { clock, logger: silentLogger };
  const saved = isNew ? undefined : await readNodeFile(file);
  const restored = saved && {
    from: (await readState(saved, 0)).state.snapshot,
    after: await reserveRevisions(saved, file, dependencies),
  };
  const plane = await startControlPlane({ controllers: [], scheduler: false, ...restored });
  const parts = {
    node: 'm-k8s',
    kubernetesVersion: defaultKubernetesVersion,
    keys,
    snapshot: () => plane.snapshot(),
    currentRevision: () => plane.currentRevision(),
    images: { builtIn: () => [] },
  };
  const writer = new StateWriter(file, parts, dependencies);
  const ending = new AbortController();
  const running = writer.run(ending.signal);
  return {
    async send(method: 'POST' | 'PATCH' | 'DELETE', url: string, body: object) {
      const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' };
      const request = { method, path: url, headers, body: JSON.stringify(body), signal: ending.signal };
      const { status } = await plane.transport('admin', 'system:masters').send(request);
      expect(status).toBeLessThan(300);
    },
    async passInterval() {
      const before = clock.timersSet;
      clock.advance(5000);
      await until('the end of the write', () => clock.timersSet > before);
    },
    async stop(isClean: boolean) {
      ending.abort();
      await running;
      await plane.stop();
      if (isClean) await writer.write();
    },
  };
}

/** Returns the step that last wrote each object in the file. */
async function readBack(file: string) {
  const { state } = await readState(await readNodeFile(file), 0);
  const steps = new Map<string, string>();
  for (const { resource, items } of state.snapshot.values()) {
    for (const { object } of items.values()) {
      const { name, labels } = object['metadata'] as { name: string; labels?: { step?: string } };
      if (labels?.step !== undefined) steps.set(`${resource.kind}/${name}`, labels.step);
    }
  }
  return steps;
}

afterEach(() => jest.restoreAllMocks());

test.each([1, 2, 3])('every acknowledged write reaches the state file of a quick cluster, seed %i', async (seed) => {
  const random = new SeededRandom(seed);
  const pick = <T>(choices: readonly T[]) => choices[randomInt(random, 0, choices.length)] as T;
  const file = path.join(temporaryDirectory('state-read-back-'), 'state.tar');
  const handle = await open(__filename);
  const sync = jest.spyOn(Object.getPrototypeOf(handle) as typeof handle, 'sync');
  await handle.close();
  const acknowledged = new Map<string, string>();
  let cluster = await startCluster(file, true);
  let step = 0;

  async function write() {
    const [kind, collection] = pick(Object.entries(collections));
    const name = pick(['a', 'b', 'c']);
    const key = `${kind}/${name}`;
    const metadata = { name, labels: { step: String(++step) } };
    const method = acknowledged.has(key) ? pick(['PATCH', 'DELETE'] as const) : 'POST';
    const url = method === 'POST' ? collection : `${collection}/${name}`;
    await cluster.send(method, url, method === 'DELETE' ? {} : { metadata });
    if (method === 'DELETE') acknowledged.delete(key);
    else acknowledged.set(key, metadata.labels.step);
  }

  try {
    while (step < 30) {
      await write();
      const event = pick(['none', 'none', 'failing sync', 'write during the sync', 'kill', 'clean stop']);
      if (event === 'failing sync') sync.mockRejectedValueOnce(new Error('EIO: i/o error, fsync'));
      if (event === 'write during the sync') sync.mockImplementationOnce(write);
      if (event.endsWith('sync')) await cluster.passInterval();
      if (event !== 'clean stop') await cluster.passInterval();
      if (event === 'kill' || event === 'clean stop') {
        await cluster.stop(event === 'clean stop');
        cluster = await startCluster(file, false);
      }
      expect(await readBack(file)).toEqual(acknowledged);
    }
  } finally {
    await cluster.stop(false);
  }
});
