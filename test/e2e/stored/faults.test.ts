// Cuts the power and fills the disk after each write of each command, and damages each file around a cluster. See
// "Faults" in ../README.md.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { inParallel } from '../../../pkg/cluster/host/in-parallel.ts';
import { commands } from '../../robustness/faults/commands.ts';
import {
  clusterCache,
  sharedTrees,
  stateFiles,
  surroundings,
  userCache,
  type Cases,
} from '../../robustness/faults/damage.ts';
import { DiskStore } from '../../robustness/faults/disk-store.ts';
import { interruptions, NotReached } from '../../robustness/faults/interrupt.ts';
import { Laptop } from '../../robustness/faults/laptop.ts';
import { Ledger, type Entry } from '../../robustness/faults/ledger.ts';
import { EquivalentState, User } from '../../robustness/faults/user.ts';

const { FAULTS = '', CASES = '', SAMPLE = '1', SEED = '1', JOBS = '2', MINUTES = '1440', RESUME } = process.env;
const directory = RESUME ?? mkdtempSync('/dev/shm/faults-');
const deadlineMs = performance.now() + Number(MINUTES) * 60_000;
const store = new DiskStore();
const ledger = new Ledger(path.join(directory, 'results.jsonl'));
const report = (line: string): boolean => process.stderr.write(`${line}\n`);

const groups: Readonly<Record<string, (user: User, group: string) => Promise<Cases>>> = {
  ...Object.fromEntries(
    Object.entries(commands).map(([name, command]) => [name, (user: User) => interruptions(user, name, command)]),
  ),
  surroundings,
  'state files': stateFiles,
  "cluster's cache": clusterCache,
  "user's cache": userCache,
  'shared trees': sharedTrees,
  "node archive, cluster's cache": clusterCache,
  "node archive, user's cache": userCache,
};

/** Returns the selected cases that have no result yet. A failure counts until the build changes. */
function pending(group: string, names: readonly string[]): readonly string[] {
  const left = names.filter((name) => {
    const { result, build } = ledger.find(group, name) ?? {};
    const isDone = result === 'ok' || result === 'equivalent' || (result === 'FAILED' && build === store.build);
    return !isDone && new RegExp(CASES).test(name);
  });
  if (SAMPLE === 'all' || (group === 'surroundings' && CASES === '')) return left;
  const random = new SeededRandom(Number(SEED) + names.length);
  const count = Math.min(Number(SAMPLE), left.length);
  return Array.from({ length: count }, () => left.splice(Math.floor(random.next() * left.length), 1)).flat();
}

async function runCase(user: User, group: string, name: string, run: () => Promise<unknown>): Promise<void> {
  const startedMs = performance.now();
  const disks: string[] = [];
  let failure = '';
  user.isEquivalent = (disk) => disks.push(disk) > 0 && ledger.hasPassed(group, disk);
  const result = await run().then(
    (): Entry['result'] => 'ok',
    (err: unknown): Entry['result'] => {
      if (err instanceof NotReached) return 'not reached';
      if (err instanceof EquivalentState) return 'equivalent';
      user.kind = undefined;
      failure = `\n${errorMessage(err)}`;
      return 'FAILED';
    },
  );
  user.describeDisk = undefined;
  if (result === 'FAILED') await user.laptop.capture(encodeURIComponent(`failed ${group}`), 'everything');
  ledger.add({ group, name, build: store.build, result, details: disks });
  report(`${result} ${group}: ${name} (${((performance.now() - startedMs) / 1000).toFixed(1)} s)${failure}`);
}

/** Returns the cases that have failed. */
async function runGroup(user: User, group: string): Promise<readonly string[]> {
  let names = ledger.find(group, 'cases')?.details;
  if (performance.now() < deadlineMs && (names === undefined || pending(group, names).length > 0)) {
    user.kind = undefined;
    await user.setNodeArchive(group.startsWith('node archive'));
    const cases = await must(groups[group], 'the group exists')(user, group);
    names = [...cases.keys()];
    ledger.add({ group, name: 'cases', build: store.build, result: 'listed', details: names });
    for (const name of pending(group, names))
      if (performance.now() < deadlineMs) await runCase(user, group, name, must(cases.get(name), 'the case exists'));
    await user.laptop.powerOff();
  }
  const results = (names ?? []).map((name) => ledger.find(group, name)?.result ?? 'not run');
  const counts = [...new Set(results)].map((result) => `${results.filter((each) => each === result).length} ${result}`);
  report(`${group}: ${counts.join(', ')}`);
  return (names ?? []).filter((name) => ledger.find(group, name)?.result === 'FAILED');
}

test('clusters survive power cuts, full disks and damaged files', async () => {
  mkdirSync(directory, { recursive: true });
  await store.open(directory);
  const users = Array.from({ length: Number(JOBS) }, (_, index) => new User(new Laptop(store, index)));
  const idle = [...users];
  const failures: string[] = [];
  try {
    for (const { laptop } of users) await laptop.setUp();
    const selected = Object.keys(groups).filter((group) => new RegExp(FAULTS).test(group));
    await inParallel(selected, users.length, async (group) => {
      const user = must(idle.pop(), 'each job has a laptop');
      const failed = await runGroup(user, group).catch((err: unknown) => [errorMessage(err)]);
      failures.push(...failed.map((name) => `${group}: ${name}`));
      idle.push(user);
    });
  } finally {
    for (const { laptop } of users) await laptop.tearDown();
    await store.close();
    if (RESUME === undefined) rmSync(directory, { recursive: true });
  }
  expect(failures).toEqual([]);
}, 86_400_000);
