import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { ProcessGroups } from './process-groups.ts';

const root = temporaryDirectory('process-groups-');
const paths = { proc: path.join(root, 'proc'), tasks: path.join(root, 'tasks') };

function addProcess(pid: number, namespace: string, ticks: number, anonymousKb: number): void {
  const directory = path.join(paths.proc, String(pid));
  mkdirSync(path.join(directory, 'ns'), { recursive: true });
  symlinkSync(`mnt:[${namespace}]`, path.join(directory, 'ns/mnt'));
  writeFileSync(path.join(directory, 'stat'), `${pid} (a) b) S 1 1 1 0 -1 0 7 0 0 0 ${ticks} ${ticks} 0 0 20 0 1\n`);
  writeFileSync(path.join(directory, 'status'), `RssAnon:\t${anonymousKb} kB\nRssFile:\t900 kB\nRssShmem:\t0 kB\n`);
}

function addContainer(id: string, podUid: string, pid: number): void {
  mkdirSync(path.join(paths.tasks, id), { recursive: true });
  writeFileSync(path.join(paths.tasks, id, 'init.pid'), String(pid));
  const config = { annotations: { 'io.kubernetes.cri.sandbox-uid': podUid } };
  writeFileSync(path.join(paths.tasks, id, 'config.json'), JSON.stringify(config));
}

test('usage is the sum over processes, and CPU time does not decrease when one exits', async () => {
  addProcess(1, 'node', 1000, 1000);
  addProcess(10, 'a', 1, 1);
  addProcess(11, 'a', 2, 2);
  addProcess(20, 'b', 4, 4);
  addProcess(30, 'c', 8, 8);
  for (const [id, uid, pid] of [
    ['a', 'x', 10],
    ['b', 'x', 20],
    ['c', 'y', 30],
    ['ended', 'x', 40],
  ] as const)
    addContainer(id, uid, pid);
  let nowMs = 0;
  const groups = new ProcessGroups({ monotonicMs: () => nowMs }, paths);
  const used = async (name: string, id?: string): Promise<readonly number[]> => {
    const { cpuNs, workingSetBytes } = await groups.usage(name, id);
    return [cpuNs / 2e7, workingSetBytes / 1024];
  };
  expect(await used('/kubepods/burstable/podx', 'a')).toEqual([3, 3]);
  expect(await used('/kubepods/burstable/podx')).toEqual([7, 7]);
  expect(await used('/kubepods')).toEqual([15, 15]);
  expect(await used('/')).toEqual([1015, 1015]);
  await expect(used('/kubepods/burstable/podx', 'ended')).rejects.toThrow('has no processes');
  rmSync(path.join(paths.proc, '11'), { recursive: true });
  nowMs += 1000;
  expect(await used('/kubepods/burstable/podx', 'a')).toEqual([3, 1]);
});

test('remembers groups and their limits, although it cannot enforce them', async () => {
  const groups = new ProcessGroups(new VirtualClock());
  await groups.ensure('/kubepods', {});
  await groups.ensure('/kubepods/poda', { cpuShares: 10 });
  await groups.set('/kubepods/poda', { memoryBytes: 20 });
  expect(await groups.read('/kubepods/poda')).toEqual({ cpuShares: 10, cpuQuotaUs: 0, memoryBytes: 20 });
  expect(await groups.children('/kubepods')).toEqual(['poda']);
  expect(groups.limitsSwap()).toBe(false);
  expect(await groups.remove('/kubepods/poda')).toBe(true);
  expect(groups.exists('/kubepods/poda')).toBe(false);
});
