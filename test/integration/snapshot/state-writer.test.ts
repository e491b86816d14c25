import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { VirtualClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { testIdempotence } from '../../../pkg/base/testing/idempotence.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { type Snapshot, startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { readNodeFile } from '../../../pkg/cluster/saved-files/node-file.ts';
import { StateWriter, reserveRevisions } from '../../../pkg/node/saved/state-writer.ts';
import { readState } from '../../../pkg/node/saved/open-node.ts';
import { ObjectPacker } from '../../../pkg/libraries/saved-state/packed-objects.ts';

const folder = temporaryDirectory('kept-state-');
const file = path.join(folder, 'state.tar');

const resource = (name: string, kind: string): object => ({
  resource: { name, kind, prefix: `/registry/${name}`, storageVersion: 'v1' },
});
const snapshotOf = (greeting: string, renewals: number): Snapshot =>
  new Map([
    [
      '/registry/configmaps',
      {
        ...resource('configmaps', 'ConfigMap'),
        items: new Map([['a', { object: { metadata: { name: 'a', namespace: 'default' }, data: { greeting } } }]]),
      },
    ],
    [
      '/registry/leases',
      {
        ...resource('leases.coordination.k8s.io', 'Lease'),
        items: new Map([
          [
            'l',
            {
              object: {
                metadata: { name: 'l', namespace: 'default' },
                spec: { renewTime: `2026-01-01T00:00:0${renewals}.000000Z` },
              },
            },
          ],
        ]),
      },
    ],
  ]) as unknown as Snapshot;

test('changes and the revision are written within ten seconds, and heartbeats do not count as changes', async () => {
  const clock = new VirtualClock(0);
  let [state, revision] = [snapshotOf('hello', 1), 40];
  const authority = { certPem: 'certificate', keyPem: 'key' };
  const kept = new StateWriter(
    file,
    {
      node: 'm-k8s',
      kubernetesVersion: '1.36',
      keys: { authority, serviceAccountKeyPem: 'account key' },
      snapshot: () => state,
      currentRevision: () => Promise.resolve(revision),
      images: { builtIn: () => [] },
    },
    { clock, logger: silentLogger },
  );
  const ending = new AbortController();
  await kept.write();
  const running = kept.run(ending.signal);
  const first = statSync(file);
  expect(first.mode & 0o777).toBe(0o600);
  [state, revision] = [snapshotOf('hello', 2), 41];
  await clock.advanceAsync(10_000);
  expect([readdirSync(folder), statSync(file).ino]).toEqual([['state.tar'], first.ino]);
  [state, revision] = [snapshotOf('changed', 2), 50];
  await clock.advanceAsync(10_000);
  while (statSync(file).ino === first.ino) await new Promise(setImmediate);
  const saved = await readNodeFile(file);
  expect(saved.manifest).toMatchObject({ node: 'm-k8s', revision: 50 });
  const { keys, state: read } = await readState(saved, 0);
  expect(keys.authority).toEqual(authority);
  const objects = [...read.snapshot.values()].flatMap(({ items }) => [...items.values()].map(({ object }) => object));
  expect(objects).toContainEqual(expect.objectContaining({ data: { greeting: 'changed' } }));
  ending.abort();
  await running;
  expect(readdirSync(folder)).toEqual(['state.tar']);
});

const deps = { clock: new VirtualClock(0), logger: silentLogger };
const partsOf = (greeting: string): ConstructorParameters<typeof StateWriter>[1] => ({
  node: 'm-k8s',
  kubernetesVersion: '1.36',
  keys: { authority: { certPem: 'certificate', keyPem: 'key' }, serviceAccountKeyPem: 'account key' },
  snapshot: () => snapshotOf(greeting, 1),
  currentRevision: () => Promise.resolve(40),
  images: { builtIn: () => [] },
});

test('each start gets new revisions, even if it is killed before its first write or its file is rolled back', async () => {
  await new StateWriter(file, partsOf('hello'), deps).write();
  const start = async (nowMs: number): Promise<number> =>
    reserveRevisions(await readNodeFile(file), file, { ...deps, clock: new VirtualClock(nowMs) });
  expect([await start(0), await start(0)]).toEqual([1_000_040, 2_000_040]);
  const nowMs = Date.UTC(2027, 0, 1);
  const beforeReset = await start(nowMs);
  await new StateWriter(file, partsOf('hello'), deps).write();
  expect(await start(nowMs + 5000)).toBeGreaterThanOrEqual(beforeReset + 1_000_000);
});

test('a change recompresses only nearby objects, into a list that earlier releases can read', async () => {
  const plane = await startControlPlane({ controllers: [], scheduler: false });
  const create = (name: string): Promise<unknown> =>
    plane.transport('admin', 'system:masters').send({
      method: 'POST',
      path: '/api/v1/namespaces/default/configmaps',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ metadata: { name }, data: { text: 'line\nline' } }),
      signal: new AbortController().signal,
    });
  for (let index = 0; index < 100; index++) await create(`map-${index}`);
  const packer = new ObjectPacker();
  const before = new Set(await packer.pack(plane.snapshot()));
  expect(packer.hasChanged(plane.snapshot())).toBe(false);
  await create('map-50a');
  expect(packer.hasChanged(plane.snapshot())).toBe(true);
  const after = await packer.pack(plane.snapshot());
  const namesIn = (parts: readonly Buffer[]): number =>
    String(gunzipSync(Buffer.concat(parts))).match(/"name":"map-/g)?.length ?? 0;
  expect([namesIn(after), namesIn(after.filter((part) => !before.has(part))) < 50]).toEqual([101, true]);
  expect(JSON.parse(String(gunzipSync(Buffer.concat(after))))).toMatchObject({ kind: 'List' });
  await plane.stop();
});

testIdempotence<string>('the state file', {
  world: async () => {
    const own = path.join(mkdtempSync(path.join(tmpdir(), 'kept-state-')), 'state.tar');
    await new StateWriter(own, partsOf('old'), deps).write();
    return own;
  },
  directory: path.dirname,
  run: async (own) => {
    await reserveRevisions(await readNodeFile(own), own, deps);
    await new StateWriter(own, partsOf('new'), deps).write();
  },
  outcome: async (own) => [
    readdirSync(path.dirname(own)),
    await readState(await readNodeFile(own), 0).then(({ keys }) => keys),
  ],
  failsEachCall: true,
  end: (own) => rmSync(path.dirname(own), { recursive: true }),
});
