import type { StatsFs } from 'node:fs';
import fs from 'node:fs/promises';
import { ClusterError } from '../contracts/cluster-error.ts';
import { reportFullDisk } from './disk-full.ts';

afterEach(() => jest.restoreAllMocks());

test.each([
  ['disk-full', new Error('ENOSPC: no space left on device, write'), 2 ** 20],
  ['disk-full', new ClusterError('boot-failed', 'm-k8s failed to boot: ', ''), 0],
  ['boot-failed', new ClusterError('boot-failed', 'm-k8s failed to boot: ', ''), 2 ** 20],
  ['disk-full', new ClusterError('bad-file', "not a tar archive: ENOENT: no such file or directory, mkdir 'a'", ''), 0],
  ['disk-full', new Error("EINVAL: invalid argument, open '/proc/163/mountinfo'"), 0],
  ['bad-file', new ClusterError('bad-file', "cannot read a: ENOENT: no such file or directory, open 'a'", ''), 0],
  ['port-taken', new ClusterError('port-taken', 'cannot listen', ''), 0],
])('the code is %s for %s with %d free blocks', async (code, failure, blocks) => {
  jest.spyOn(fs, 'statfs').mockResolvedValue({ bavail: blocks, bfree: blocks, bsize: 4096 } as StatsFs);
  await expect(reportFullDisk('/state', Promise.reject(failure))).rejects.toMatchObject({ code });
});
