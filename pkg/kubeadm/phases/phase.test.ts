import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { KubeadmError } from '../config/kubeadm-error.ts';
import { phaseList, runPhases, runPhasesOverlapping, type Phase } from './phase.ts';

const note = (name: string): Phase<string[]> => ({
  name,
  description: `does ${name}`,
  run: (log) => void log.push(name),
});
const phases: readonly Phase<string[]>[] = [
  note('first'),
  { ...note('group'), phases: [note('a'), note('b')] },
  note('last'),
];

describe('phases', () => {
  test.each([
    [{}, ['first', 'group', 'a', 'b', 'last']],
    [{ skip: ['group/a', 'LAST'] }, ['first', 'group', 'b']],
    [{ skip: ['group'] }, ['first', 'last']],
    [{ only: ['group'] }, ['group', 'a', 'b']],
    [{ only: ['group/b'] }, ['b']],
  ])('%j run %j', async (options, expected) => {
    const log: string[] = [];
    await runPhases(phases, log, options);
    expect(log).toEqual(expected);
  });

  test('an invalid name is rejected before any phase runs', async () => {
    const log: string[] = [];
    await expect(runPhases(phases, log, { skip: ['grup'] })).rejects.toThrow(
      'invalid phase name: grup; valid phases: first, group, group/a, group/b, last',
    );
    expect(log).toEqual([]);
  });

  test('a failure names its phase and keeps its code and cause', async () => {
    const cause = new Error('the disk is full');
    const failing: Phase<string[]> = {
      name: 'x',
      description: '',
      run: () => {
        throw new KubeadmError('timeout', 'waited', { cause });
      },
    };
    await expect(runPhases([{ name: 'g', description: '', phases: [failing] }], [])).rejects.toMatchObject({
      code: 'timeout',
      message: 'error execution phase g/x: waited',
      cause,
    });
  });

  test('the list is indented', () => {
    expect(phaseList(phases.slice(0, 2))).toBe('first  does first\ngroup  does group\n  /a   does a\n  /b   does b\n');
  });
});

describe("a phase's remainder", () => {
  type Log = { readonly printLine: (line: string) => void };
  async function run(skip: readonly string[], error?: Error): Promise<string> {
    const events: string[] = [];
    const finish = async (): Promise<void> => {
      await setImmediate();
      events.push('remainder');
      if (error !== undefined) throw error;
    };
    const steps: Phase<Log>[] = [
      { name: 'a', description: '', run: () => Promise.resolve({ done: finish(), before: 'c' }) },
      ...['b', 'c', 'd'].map((name) => ({ name, description: '', run: () => void events.push(name) })),
    ];
    await runPhasesOverlapping(steps, { printLine: () => undefined }, { skip }).catch((err: Error) => {
      events.push(err.message);
    });
    return events.join(', ');
  }

  test.each([
    [[], 'b, remainder, c, d'],
    [['c'], 'b, remainder, d'],
    [['c', 'd'], 'b, remainder'],
  ])('is awaited before the first phase that needs it, skipping %j', async (skip, events) => {
    expect(await run(skip)).toBe(events);
  });

  test('fails with the name of its phase', async () => {
    expect(await run([], new Error('failed'))).toBe('b, remainder, error execution phase a: failed');
  });
});

describe('overlapping phases', () => {
  async function run(failing: readonly string[], skip: readonly string[] = []) {
    const events: string[] = [];
    const lines: string[] = [];
    const step = (name: string, turns: number): Phase<{ readonly printLine: (line: string) => void }> => ({
      name,
      description: '',
      run: async ({ printLine }) => {
        events.push(`+${name}`);
        printLine(name);
        for (let turn = 0; turn < turns; turn++) await setImmediate();
        events.push(`-${name}`);
        if (failing.includes(name)) throw new Error('failed');
      },
    });
    const steps = [step('a', 1), step('b', 1), { ...step('c', 5), startsWith: 'a' }, step('d', 1)];
    const error = await runPhasesOverlapping(steps, { printLine: (line) => void lines.push(line) }, { skip }).catch(
      (err: Error) => err.message,
    );
    return { events: events.join(' '), lines: lines.join(' '), error };
  }

  test('a phase starts early, and prints in its turn', async () => {
    expect(await run([])).toEqual({ events: '+a +c -a +b -b -c +d -d', lines: 'a b c d', error: undefined });
  });

  test('a phase waits for its turn if the one that it starts with is skipped', async () => {
    expect(await run([], ['a'])).toMatchObject({ events: '+b -b +c -c +d -d' });
  });

  test('the first failure in order is thrown, after all started phases have ended', async () => {
    const error = 'error execution phase b: failed';
    expect(await run(['b', 'c'])).toEqual({ events: '+a +c -a +b -b -c', lines: 'a b', error });
    expect(await run(['c'])).toMatchObject({ lines: 'a b c', error: 'error execution phase c: failed' });
  });
});
