import type { StatsFs } from 'node:fs';
import fs from 'node:fs/promises';
import { ClusterError } from '../contracts/cluster-error.ts';
import { reportFullDisk } from './disk-full.ts';

afterEach(() => jest.restoreAllMocks());

test.each([
  ['disk-full', new Error('ENOSPC: no space left on device, write'), 2 ** 20],
  ['disk-full', new ClusterError('boot-failed', 'm-k8s failed to boot: ', ''), 0],
  ['boot-failed', new ClusterError('boot-failed', 'm-k8s failed to boot: ', ''), 2 ** 20],
  ['disk-full', Object.assign(new Error('ENOENT: mkdir'), { code: 'ENOENT' }), 0],
  ['port-taken', new ClusterError('port-taken', 'cannot listen', ''), 0],
])('the code is %s for %s with %d free blocks', async (code, failure, blocks) => {
  jest.spyOn(fs, 'statfs').mockResolvedValue({ bavail: blocks, bfree: blocks, bsize: 4096 } as StatsFs);
  await expect(reportFullDisk('/state', Promise.reject(failure))).rejects.toMatchObject({ code });
});
