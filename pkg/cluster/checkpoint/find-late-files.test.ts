import { VirtualClock } from '../../base/clock.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { type Boot, findLateFiles } from './find-late-files.ts';

interface Scenario {
  /** These containers exit if they have their files. */
  readonly needFresh?: readonly string[];
  /** These never become ready with their files, and do not exit. */
  readonly hang?: readonly string[];
  /** The client exits until this much time has passed, and all others are up. */
  readonly databaseMs?: number;
  /** These cannot get their files while they run. */
  readonly haveState?: readonly string[];
}

async function find({ needFresh = [], hang = [], databaseMs = 0, haveState = [] }: Scenario) {
  const clock = new VirtualClock();
  const boots: (readonly string[])[] = [];
  const boot: Boot = async (lateFiles, judge) => {
    boots.push(lateFiles);
    const early = (ids: readonly string[]) => ids.filter((id) => !lateFiles.includes(id));
    for (let waitedMs = 0; waitedMs < 121_000; waitedMs += 250) {
      const isDatabaseUp = waitedMs >= databaseMs;
      if (isDatabaseUp && early([...needFresh, ...hang]).length === 0) {
        if (haveState.some((id) => lateFiles.includes(id))) throw new ClusterError('bad-file', 'state', 'fix');
        return [];
      }
      const suspects = early(databaseMs > 0 ? [...needFresh, 'client'] : needFresh);
      const blamed = judge({ suspects, unreadyFiles: early(hang), areOthersReady: isDatabaseUp, waitedMs });
      if (blamed.length > 0) return blamed;
      clock.advance(250);
    }
    throw new Error('not ready');
  };
  return { lateFiles: await findLateFiles(boot, clock), boots };
}

test.each([0, 10_000])('one boot is enough if a client exits for %i ms', async (databaseMs) => {
  expect((await find({ databaseMs })).boots).toEqual([[]]);
});

test.each<[string, Scenario, string[]]>([
  ['a command that exits', { needFresh: ['www'] }, ['www']],
  ['a command that hangs', { hang: ['www'] }, ['www']],
  ['a client of that command', { needFresh: ['www'], databaseMs: 500 }, ['www']],
  ['a client of a slow database', { databaseMs: 40_000 }, []],
  ['such a client with a state file', { databaseMs: 40_000, haveState: ['client'] }, []],
])('%s leaves the cluster booted with the fewest late files', async (_, scenario, expected) => {
  const { lateFiles, boots } = await find(scenario);
  expect(lateFiles).toEqual(expected);
  expect(boots.at(-1)).toEqual(expected);
});

test('a program that can have its files neither early nor late fails', async () => {
  await expect(find({ needFresh: ['db'], haveState: ['db'] })).rejects.toThrow('state');
});
