/** Cuts the power and fills the disk at each point of a command. */
import type { Attempt, Command } from './commands.ts';
import type { Cases } from './damage.ts';
import type { Outcome } from './laptop.ts';
import { EquivalentState, succeeded, type User } from './user.ts';

/** Ends a case whose command has not passed its point this time. */
export class NotReached extends Error {}

/** A command that waits for a node on a full disk gets its space back after this time. */
const fullMs = 15_000;

/** The points before the first write and after the exit. */
const begin = 'the beginning';
const end = 'the end';

const diskName = (group: string, point: string): string => encodeURIComponent(`${group} ${point}`);

interface Recording extends Omit<Attempt, 'isAcknowledged'> {
  readonly writes: Outcome['writes'];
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
    const { writes } = outcome;
    const recording: Recording = { args, note: (await command.onSuccess?.(user)) ?? note, writes };
    await laptop.root('echo "$2" > "$store/$1"', file, JSON.stringify(recording));
    user.kind = undefined;
  });
  return JSON.parse(await laptop.root('cat "$store/$1"', file)) as Recording;
}

/** The points at which a command writes to a node's disk, or lets the node do so. */
const nodePoints = /^(node#|sandbox\/nodes#|kubeadm |run (?!rm#|tar#))/;

/** A running node writes all the time, so the last of the command's writes stands for the contents of its disk. */
function describeNodes(points: readonly string[], point: string): string {
  const last = points.slice(0, points.indexOf(point) + 1).findLast((each) => nodePoints.test(each));
  return `${last === point ? 'at' : 'after'} ${last ?? begin}`;
}

/** Only a command that has succeeded promises anything about its own change, so its case never ends early. */
async function recoverFrom(user: User, disk: string, command: Command, attempt: Attempt, nodes = ''): Promise<void> {
  const { laptop } = user;
  user.kind = undefined;
  await laptop.restore(disk);
  if (!attempt.isAcknowledged) user.describeDisk = async () => `${await laptop.fingerprint('without disks')} ${nodes}`;
  await command.recover(user, attempt);
}

/** The recording commits the journal, so it cannot show that the command does. */
async function cutPowerAfterSuccess(user: User, group: string, command: Command): Promise<void> {
  const { args, note } = await command.prepare(user);
  const disk = diskName(group, 'success');
  await user.must(...args);
  await user.laptop.capture(disk, 'nothing');
  await recoverFrom(user, disk, command, {
    args,
    note: (await command.onSuccess?.(user)) ?? note,
    isAcknowledged: true,
  });
}

/**
 * Keeps the disk full from `point` on, or from its recorded `write` if that comes first. Returns the points that the
 * command has passed in that time.
 */
async function fillDisk(user: User, command: Command, point: string, write?: string): Promise<readonly string[]> {
  const { laptop } = user;
  const { args, note } = await command.prepare(user);
  const isRunning = user.kind !== undefined;
  const before = isRunning && (await laptop.fingerprint('without disks'));
  let timer: NodeJS.Timeout | undefined;
  let freeing: Promise<void> | undefined;
  let lastFilling = Promise.resolve();
  const passed: string[] = [];
  const action = async (reached: string): Promise<void> => {
    const isDue = passed.length === 0 ? reached === point || reached === write : reached !== write;
    if (freeing !== undefined || !isDue) return;
    passed.push(reached);
    lastFilling = laptop.fillDisk();
    await lastFilling;
    if (command.worksOnFullDisk !== true)
      timer ??= setTimeout(() => (freeing = lastFilling.then(() => laptop.freeDisk())), fullMs);
  };
  if (point === begin) await action(begin);
  const outcome = await laptop
    .coxswain(args, { point: 'every write', write, action })
    .finally(() => clearTimeout(timer));
  const isAcknowledged = outcome.code === 0;
  if (command.worksOnFullDisk === true) succeeded(args.join(' '), outcome);
  if (!isAcknowledged) expect(outcome.output).toMatch(freeing ? /\nfix: / : /\nfix: .*(disk space|GB free)/);
  await user.must('list');
  await (freeing ?? laptop.freeDisk());
  // The next case needs the running cluster anyway.
  if (!isAcknowledged && !isRunning) user.describeDisk = () => laptop.fingerprint('with disks');
  const recovery = command.recover(user, {
    args,
    note: (isAcknowledged ? await command.onSuccess?.(user) : undefined) ?? note,
    isAcknowledged,
    output: outcome.output,
    hasChangedNothing: !isAcknowledged && isRunning && before === (await laptop.fingerprint('without disks')),
  });
  await recovery.catch((err: unknown) => {
    if (!(err instanceof EquivalentState)) throw err;
  });
  if (passed.length === 0) throw new NotReached();
  return passed;
}

export async function interruptions(user: User, group: string, command: Command): Promise<Cases> {
  const { writes, ...attempt } = await record(user, group, command);
  const points = Object.keys(writes);
  const selected = points.filter((point) => command.points?.test(point) ?? true);
  const cases = new Map<string, () => Promise<unknown>>();
  cases.set('power cut after success', () => cutPowerAfterSuccess(user, group, command));
  for (const point of selected)
    cases.set(`power cut after ${point}`, () => {
      const disk = diskName(group, point);
      return recoverFrom(user, disk, command, { ...attempt, isAcknowledged: false }, describeNodes(points, point));
    });
  cases.set(`power cut after ${end}`, () =>
    recoverFrom(user, diskName(group, end), command, { ...attempt, isAcknowledged: true }),
  );
  // A command that goes on as usual on a full disk also covers the points that it passes.
  const usual = [begin, ...points];
  const covered = new Set<string>();
  for (const point of [begin, ...selected])
    cases.set(`full disk after ${point}`, async () => {
      if (covered.has(point)) throw new EquivalentState();
      for (const [index, passed] of (await fillDisk(user, command, point, writes[point])).entries()) {
        if (passed !== usual[usual.indexOf(point) + index]) break;
        covered.add(passed);
      }
    });
  return cases;
}
