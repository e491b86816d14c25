// Cuts the power and fills the disk after each write of each command, and damages each file around a cluster. See
// "Faults" in test/README.md.
import { errorMessage } from '../../../pkg/base/errors.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { commands, type Command } from './commands.ts';
import { clusterCache, stateFiles, surroundings, userCache, withNodeArchive, type Cases } from './damage.ts';
import { Laptop } from './laptop.ts';
import { succeeded, User } from './user.ts';

const { FAULTS = '', CASES = '', SAMPLE = '1', SEED = '1' } = process.env;
const dayMs = 86_400_000;
/** A command that waits for a node on a full disk gets its space back after this time. */
const fullMs = 15_000;

const laptop = new Laptop();
const user = new User(laptop);
const report = (line: string): boolean => process.stderr.write(`${line}\n`);
let rounds = 0;

beforeAll(() => laptop.setUp());
afterAll(() => laptop.tearDown());

/** The points before the first write and after the exit. */
const begin = 'the beginning';
const end = 'the end';

/** Returns the points that the command has passed. */
async function cutPower(
  command: Command,
  point: string,
  flushed: 'journal only' | 'nothing',
): Promise<readonly string[]> {
  const { args, onSuccess, recover } = await command(user, ++rounds);
  const inject = (): Promise<void> => laptop.cutPower(flushed);
  const outcome = await laptop.coxswain(args, { point, inject });
  const isAcknowledged = !outcome.points.includes(point);
  if (isAcknowledged) {
    if (point !== end) report(`  not reached: ${point}`);
    succeeded(args.join(' '), outcome);
    await onSuccess?.();
    await inject();
  }
  await recover(isAcknowledged);
  return outcome.points;
}

async function fillDisk(command: Command, point: string): Promise<void> {
  const { args, recover, worksOnFullDisk = false } = await command(user, ++rounds);
  let timer: NodeJS.Timeout | undefined;
  let freeing: Promise<void> | undefined;
  const inject = async (): Promise<void> => {
    await laptop.fillDisk();
    if (!worksOnFullDisk) timer = setTimeout(() => (freeing = laptop.freeDisk()), fullMs);
  };
  if (point === begin) await inject();
  const outcome = await laptop.coxswain(args, { point, inject }).finally(() => clearTimeout(timer));
  if (point !== begin && !outcome.points.includes(point)) report(`  not reached: ${point}`);
  if (worksOnFullDisk) succeeded(args.join(' '), outcome);
  if (outcome.code !== 0) expect(outcome.output).toMatch(freeing ? /\nfix: / : /\nfix: .*(disk space|GB free)/);
  await user.must('list');
  await (freeing ?? laptop.freeDisk());
  await recover(outcome.code === 0);
}

/** The run that finds a command's points is a case too: after its success, the disk loses all that it has not written. */
const interrupted = (command: Command) => async (): Promise<Cases> => {
  const points = await cutPower(command, end, 'nothing');
  const cases = new Map<string, () => Promise<unknown>>();
  for (const point of [...points, end])
    cases.set(`power cut after ${point}`, () => cutPower(command, point, 'journal only'));
  for (const point of [begin, ...points]) cases.set(`full disk after ${point}`, () => fillDisk(command, point));
  return cases;
};

const groups: Readonly<Record<string, (user: User) => Promise<Cases>>> = {
  ...Object.fromEntries(Object.entries(commands).map(([name, command]) => [name, interrupted(command)])),
  surroundings,
  'state files': stateFiles,
  "cluster's cache": clusterCache,
  "user's cache": userCache,
  "node archive, cluster's cache": withNodeArchive(clusterCache),
  "node archive, user's cache": withNodeArchive(userCache),
};

function sampleOf(names: readonly string[]): readonly string[] {
  const random = new SeededRandom(Number(SEED) + names.length);
  const left = names.filter((name) => new RegExp(CASES).test(name));
  const count = SAMPLE === 'all' ? left.length : Math.min(Number(SAMPLE), left.length);
  return Array.from({ length: count }, () => left.splice(Math.floor(random.next() * left.length), 1)).flat();
}

test.each(Object.entries(groups).filter(([name]) => new RegExp(FAULTS).test(name)))(
  '%s',
  async (group, casesOf) => {
    const cases = await casesOf(user).catch(async (err: unknown) => {
      report(`FAILED ${group}: ${errorMessage(err)}`);
      await user.wipe();
      throw err;
    });
    const names = group === 'surroundings' && CASES === '' ? [...cases.keys()] : sampleOf([...cases.keys()]);
    const failures: string[] = [];
    report(`${group}: ${names.length} of ${cases.size} cases`);
    for (const name of names) {
      const startedMs = performance.now();
      const failure = await cases
        .get(name)?.()
        .then(() => undefined, errorMessage);
      const seconds = Math.round((performance.now() - startedMs) / 1000);
      report(`${failure === undefined ? 'ok' : 'FAILED'} ${group}: ${name} (${seconds} s)`);
      if (failure === undefined) continue;
      report(failure);
      failures.push(name);
      await user.wipe();
    }
    expect(failures).toEqual([]);
  },
  SAMPLE === 'all' ? dayMs : (Number(SAMPLE) + 1) * 600_000,
);
