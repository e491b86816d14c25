import { VirtualClock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { MemoryCgroups } from '../testing/memory-cgroups.ts';
import { SystemdCgroups } from './systemd-cgroups.ts';
import { slicePath } from './systemd-names.ts';
import { limitProperties, SystemdUnits } from './systemd-units.ts';

const name = '/kubepods/burstable';
const slice = 'kubepods-burstable.slice';

function withSystemd({ startsSlices = true } = {}) {
  const tree = new MemoryCgroups();
  const clock = new VirtualClock();
  const calls: string[] = [];
  const units = new SystemdUnits({
    async run(_program, args) {
      calls.push(args.slice(6).join(' '));
      if (startsSlices && args.includes('StartTransientUnit')) await tree.ensure(slicePath(name), {});
    },
  });
  return { tree, clock, calls, cgroups: new SystemdCgroups(tree, units, clock) };
}

test.each([
  [1, 'CPUShares=2 CPUQuotaPerSecUSec=260000 MemoryLimit=4096 TasksMax=18446744073709551615'],
  [2, 'CPUWeight=1 CPUQuotaPerSecUSec=260000 MemoryMax=4096 TasksMax=18446744073709551615 MemorySwapMax=0'],
] as const)('translates limits for cgroup v%i', (version, expected) => {
  const properties = limitProperties(
    { cpuShares: 2, cpuQuotaUs: 25_100, memoryBytes: 4096, pidsMax: 0, noSwap: true },
    version,
  );
  expect(properties.map(([property, , value]) => `${property}=${value}`).join(' ')).toBe(expected);
});

test('starts a slice once, and writes its limits both to systemd and to the kernel', async () => {
  const { cgroups, calls } = withSystemd();
  await cgroups.ensure(name, { cpuShares: 100 });
  await cgroups.ensure(name, { pidsMax: 1 });
  await cgroups.set(name, { memoryBytes: 2 });
  expect(calls).toEqual([
    expect.stringMatching(/^StartTransientUnit .* Wants as 1 kubepods.slice .* IOAccounting b true/),
    `SetUnitProperties sba(sv) ${slice} true 1 TasksMax t 1`,
    `SetUnitProperties sba(sv) ${slice} true 1 MemoryMax t 2`,
  ]);
  expect(await cgroups.read(name)).toMatchObject({ cpuShares: 100, memoryBytes: 2 });
});

test('stops a slice only when it has no processes', async () => {
  const { cgroups, calls, tree } = withSystemd();
  await cgroups.ensure(name, {});
  expect(await cgroups.remove(name)).toBe(false);
  tree.running.set(slicePath(name), 0);
  expect(await cgroups.remove(name)).toBe(true);
  expect(calls.slice(1)).toEqual([`StopUnit ss ${slice} replace`]);
});

test('gives up on a slice that does not appear', async () => {
  const { cgroups, clock } = withSystemd({ startsSlices: false });
  const failure = cgroups.ensure(name, {}).catch(errorMessage);
  await clock.advanceAsync(11_000);
  expect(await failure).toBe(`systemd did not start ${slice} within 10 s`);
});
