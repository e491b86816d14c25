import { chmod, lchown, lstat, mkdir, mkdtemp, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { removeTree, walkTree } from '../../base/files/file-tree.ts';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { latin1File, makeDeepTree } from '../../base/testing/odd-files.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { giveToGroup, ownVolume } from './ownership.ts';

const group = process.getgid?.() ?? 0;
let work: string;
beforeEach(async () => {
  work = await mkdtemp(path.join(tmpdir(), 'ownership-'));
});
afterEach(async () => removeTree(work));

const modeOf = async (file: string): Promise<string> => ((await lstat(file)).mode & 0o7777).toString(8);

test.each(['folder', 'link'])(
  'applies fsGroup to a whole volume that is a %s, and to nothing outside it',
  async (name) => {
    const at = (...parts: readonly string[]): string => path.join(work, ...parts);
    await mkdir(at('folder'), { mode: 0o700 });
    await symlink('folder', at('link'));
    await writeFile(at('outside'), '', { mode: 0o600 });
    await writeFile(at('folder/file'), '', { mode: 0o600 });
    await symlink('../outside', at('folder/leads-out'));
    if (group === 0) await lchown(at('folder/file'), 0, 1);
    await giveToGroup(at(name), group, true);
    expect([await modeOf(at('folder')), await modeOf(at('folder/file')), await modeOf(at('outside'))]).toEqual([
      '2770',
      '660',
      '600',
    ]);
    expect((await lstat(at('folder/file'))).gid).toBe(group);
  },
);

testWith(linux)('applies fsGroup to files with non-UTF-8 names or paths beyond PATH_MAX', async () => {
  await writeFile(latin1File(work), '', { mode: 0o600 });
  makeDeepTree(work);
  await giveToGroup(work, group, false);
  const modes: number[] = [];
  await walkTree(work, { enter: ({ stats }) => void modes.push(stats.mode & 0o060) });
  expect(modes).toEqual(Array(49).fill(0o060));
});

test.each([
  [0o2770, '600'],
  [0o2570, '660'],
  [0o770, '660'],
])('with OnRootMismatch and a root of mode %d, a file has the mode %s', async (rootMode, expected) => {
  await writeFile(path.join(work, 'file'), '', { mode: 0o600 });
  await lchown(work, -1, group);
  await chmod(work, rootMode);
  await giveToGroup(work, group, true);
  expect(await modeOf(path.join(work, 'file'))).toBe(expected);
});

test('a pod gets a warning only while its fsGroup takes long to apply', async () => {
  const [clock, reasons] = [new VirtualClock(), [] as string[]];
  const pod = { spec: { securityContext: { fsGroup: group } } } as Pod;
  const own = async (): Promise<void> =>
    ownVolume(pod, work, { clock, events: { pod: (_, __, reason) => void reasons.push(reason) } });
  await own();
  const slow = own();
  clock.advance(30_000);
  await slow;
  expect(reasons).toEqual(['VolumePermissionChangeInProgress']);
});
