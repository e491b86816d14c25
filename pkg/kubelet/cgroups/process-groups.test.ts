import { VirtualClock } from '../../base/clock.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { FakeProcesses } from '../testing/fake-processes.ts';
import { ProcessGroups } from './process-groups.ts';

const processes = new FakeProcesses(temporaryDirectory('process-groups-'));
const { paths } = processes;

function addProcess(pid: number, container: string, ticks: number, anonymousKb: number): void {
  processes.set(pid, { container, ticks, anonymousKb });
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
    processes.addContainer({ id, podUid: uid, name: id }, pid);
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
  processes.remove(11);
  nowMs += 1000;
  expect(await used('/kubepods/burstable/podx', 'a')).toEqual([3, 1]);
});

test('remembers groups and their limits, although it cannot enforce them', async () => {
  const groups = new ProcessGroups(new VirtualClock(), paths);
  await groups.ensure('/kubepods', {});
  await groups.ensure('/kubepods/poda', { cpuShares: 10 });
  await groups.set('/kubepods/poda', { memoryBytes: 20 });
  expect(await groups.read('/kubepods/poda')).toEqual({ cpuShares: 10, cpuQuotaUs: 0, memoryBytes: 20 });
  expect(await groups.children('/kubepods')).toEqual(['poda']);
  expect(groups.limitsSwap()).toBe(false);
  expect(await groups.remove('/kubepods/poda')).toBe(true);
  expect(groups.exists('/kubepods/poda')).toBe(false);
});

test('the usage of a container and of its pod counts shared pages once', async () => {
  for (const pid of [50, 51]) processes.set(pid, { container: 'forks', anonymousKb: 100, proportionalKb: 50 });
  processes.addContainer({ id: 'forks', podUid: 'z', name: 'forks' }, 50);
  const groups = new ProcessGroups(new VirtualClock(), paths);
  expect((await groups.usage('/kubepods/podz', 'forks')).workingSetBytes).toBe(100 * 1024);
  expect((await groups.usage('/kubepods/podz')).workingSetBytes).toBe(100 * 1024);
});
