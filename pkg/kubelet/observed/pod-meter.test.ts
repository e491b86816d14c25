import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { ContainerStats } from '../../cri/client/messages.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { containerNameLabel } from '../contracts/labels.ts';
import { diskAmount, noDisk, PodMeter } from './pod-meter.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory('meter-');
});

test('measures a directory recursively without following links', async () => {
  const deep = path.join(directory, 'deep');
  mkdirSync(deep);
  symlinkSync('/usr', path.join(deep, 'link'));
  expect(await diskAmount(directory)).toMatchObject({ inodes: 3 });
  expect((await diskAmount(directory)).bytes).toBeLessThan(2 ** 20);
  writeFileSync(path.join(deep, 'file'), Buffer.alloc(2 ** 20 + 1, 1));
  expect((await diskAmount(directory)).bytes).toBeGreaterThan(2 ** 20);
  expect(await diskAmount(path.join(directory, 'gone'))).toEqual(noDisk);
});

test("counts a restarted container's logs once, all its writable layers, and /etc/hosts", async () => {
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'p', namespace: 'n', uid: 'u' },
    spec: { containers: [{ name: 'c' }] },
    status: {},
  };
  mkdirSync(path.join(directory, 'n_p_u/c'), { recursive: true });
  const row = { labels: { [containerNameLabel]: 'c' }, writableLayerBytes: 100, writableLayerInodes: 2 };
  const meter = new PodMeter({
    cri: { listContainerStats: async () => Promise.resolve([row, row] as unknown as readonly ContainerStats[]) },
    cgroups: {
      usage: async () => Promise.reject(new Error('not asked')),
      processCount: async () => Promise.resolve(0),
    },
    rootDir: directory,
    logsDir: directory,
  });
  const { logs, layers, volumes } = await meter.storage(pod);
  expect(layers).toEqual(new Map([['c', { bytes: 200, inodes: 4 }]]));
  expect(logs.get('c')?.inodes).toBe(1);
  expect(volumes.size).toBe(0);
  mkdirSync(path.join(directory, 'pods/u'), { recursive: true });
  writeFileSync(path.join(directory, 'pods/u/etc-hosts'), Buffer.alloc(2 ** 20, 1));
  expect((await meter.storage(pod)).volumes.get('/etc/hosts')?.bytes).toBeGreaterThanOrEqual(2 ** 20);
});
