import { describe, expect, test } from '@jest/globals';
import { KubeadmError } from '../config/kubeadm-error.ts';
import { phaseList, runPhases, type Phase } from './phase.ts';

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
