/** Cuts the power and fills the disk at each point of a command. */
import type { Attempt, Command } from './commands.ts';
import type { Cases } from './damage.ts';
import { succeeded, type User } from './user.ts';

/** Ends a case whose command has not passed its point this time. */
export class NotReached extends Error {}

/** A command that waits for a node on a full disk gets its space back after this time. */
const fullMs = 15_000;

/** The points before the first write and after the exit. */
const begin = 'the beginning';
const end = 'the end';

const diskName = (group: string, point: string): string => encodeURIComponent(`${group} ${point}`);

interface Recording extends Omit<Attempt, 'isAcknowledged'> {
  readonly points: readonly string[];
}

/** Runs a command once, and stores what a power cut would leave at each of its points. */
async function record(user: User, group: string, command: Command): Promise<Recording> {
  const { laptop } = user;
  const file = `disks/${diskName(group, 'points')}`;
  await laptop.store.provide(file, async () => {
    user.kind = undefined;
    const { args, note } = await command.prepare(user);
    const action = (point: string): Promise<void> => laptop.capture(diskName(group, point), 'journal');
    const outcome = await laptop.coxswain(args, { point: 'every write', action });
    succeeded(args.join(' '), outcome);
    await action(end);
    const points = outcome.points.filter((point) => command.points?.test(point) ?? true);
    const recording: Recording = { args, note: (await command.onSuccess?.(user)) ?? note, points };
    await laptop.root('echo "$2" > "$store/$1"', file, JSON.stringify(recording));
    user.kind = undefined;
  });
  return JSON.parse(await laptop.root('cat "$store/$1"', file)) as Recording;
}

async function recoverFrom(user: User, disk: string, command: Command, attempt: Attempt): Promise<void> {
  user.kind = undefined;
  await user.laptop.restore(disk);
  // Only a command that has succeeded promises anything about its own change.
  user.comparesDisks = !attempt.isAcknowledged;
  await command.recover(user, attempt);
}

/** The recording commits the journal, so it cannot show that the command does. */
async function cutPowerAfterSuccess(user: User, group: string, command: Command): Promise<void> {
  const { args, note } = await command.prepare(user);
  const disk = diskName(group, 'success');
  await user.must(...args);
  await user.laptop.capture(disk, 'nothing');
  await recoverFrom(user, disk, command, { args, note: (await command.onSuccess?.(user)) ?? note, isAcknowledged: true });
}

async function fillDisk(user: User, command: Command, point: string): Promise<void> {
  const { laptop } = user;
  const { args, note } = await command.prepare(user);
  const isRunning = user.kind !== undefined;
  const before = isRunning && (await laptop.fingerprint('without disks'));
  let timer: NodeJS.Timeout | undefined;
  let freeing: Promise<void> | undefined;
  const action = async (): Promise<void> => {
    await laptop.fillDisk();
    if (command.worksOnFullDisk !== true) timer = setTimeout(() => (freeing = laptop.freeDisk()), fullMs);
  };
  if (point === begin) await action();
  const outcome = await laptop.coxswain(args, { point, action }).finally(() => clearTimeout(timer));
  const isAcknowledged = outcome.code === 0;
  if (command.worksOnFullDisk === true) succeeded(args.join(' '), outcome);
  if (!isAcknowledged) expect(outcome.output).toMatch(freeing ? /\nfix: / : /\nfix: .*(disk space|GB free)/);
  await user.must('list');
  await (freeing ?? laptop.freeDisk());
  // The next case needs the running cluster anyway.
  user.comparesDisks = !isAcknowledged && !isRunning;
  await command.recover(user, {
    args,
    note: (isAcknowledged ? await command.onSuccess?.(user) : undefined) ?? note,
    isAcknowledged,
    hasChangedNothing: !isAcknowledged && isRunning && before === (await laptop.fingerprint('without disks')),
  });
  if (point !== begin && !outcome.points.includes(point)) throw new NotReached();
}

export async function interruptions(user: User, group: string, command: Command): Promise<Cases> {
  const { points, ...attempt } = await record(user, group, command);
  const cases = new Map<string, () => Promise<unknown>>();
  cases.set('power cut after success', () => cutPowerAfterSuccess(user, group, command));
  for (const point of [...points, end])
    cases.set(`power cut after ${point}`, () =>
      recoverFrom(user, diskName(group, point), command, { ...attempt, isAcknowledged: point === end }),
    );
  for (const point of [begin, ...points]) cases.set(`full disk after ${point}`, () => fillDisk(user, command, point));
  return cases;
}
