import { describe, expect, test } from '@jest/globals';
import { testIdempotence } from '../../base/testing/idempotence.ts';
import { FaultyRun } from '../../base/testing/faulty-run.ts';
import { phaseRows, type Phase } from '../phases/phase.ts';
import { LivingMachine } from './simulated-node.ts';
import { identityOf, outcomeOf } from './node-state.ts';

type Changes = Readonly<Record<string, (machine: LivingMachine) => unknown>>;

export interface PhaseTwice {
  /** What users change after the phase, and a second run keeps. */
  readonly keeps?: Changes;
  /** What a second run sets back on purpose, as upstream's does. */
  readonly setsBack?: Changes;
  /** Each run makes new keys, as it is asked to. */
  readonly renews?: true;
  /** What fails is left out with a warning, as upstream's does. */
  readonly warns?: true;
}

export interface PhasesTwice<C> {
  readonly phases: readonly Phase<C>[];
  /** One row for each phase, by its path; those that only read or print have the word. */
  readonly rows: Readonly<Record<string, PhaseTwice | 'writes nothing'>>;
  /** The machine before the first phase. */
  readonly begin: () => LivingMachine | Promise<LivingMachine>;
  readonly context: (machine: LivingMachine, life: FaultyRun) => C | Promise<C>;
}

/** Runs each phase of a command a second time, on a machine on which those before it have run. */
export function phasesTwice<C>(title: string, { phases, rows, begin, context }: PhasesTwice<C>): void {
  const listed = phaseRows(phases);
  /** The machine before each phase. */
  let stages: Promise<ReadonlyMap<string, LivingMachine>> | undefined;
  const runAll = async (): Promise<ReadonlyMap<string, LivingMachine>> => {
    const made = new Map<string, LivingMachine>();
    const machine = await begin();
    for (const { path, phase } of listed) {
      made.set(path, new LivingMachine(machine));
      await phase.run?.(await context(machine, new FaultyRun(machine.folder)));
    }
    machine.end();
    return made;
  };
  const machineBefore = async (path: string): Promise<LivingMachine> => {
    stages ??= runAll();
    return new LivingMachine((await stages).get(path));
  };

  describe(title, () => {
    afterAll(async () => {
      for (const machine of (await stages)?.values() ?? []) machine.end();
    });

    test('has a row for each phase', () => {
      expect(Object.keys(rows).sort()).toEqual(listed.map(({ path }) => path).sort());
    });

    for (const { path, phase } of listed) {
      const row = rows[path];
      const run = async (machine: LivingMachine, life: FaultyRun): Promise<void> => {
        await phase.run?.(await context(machine, life));
      };
      if (row === undefined) continue;
      if (row === 'writes nothing')
        test(`${path} writes nothing`, async () => {
          const machine = await machineBefore(path);
          const before = [outcomeOf(machine), identityOf(machine)];
          await run(machine, new FaultyRun(machine.folder));
          expect([outcomeOf(machine), identityOf(machine)]).toEqual(before);
          machine.end();
        });
      else
        testIdempotence(path, {
          world: () => machineBefore(path),
          end: (machine) => machine.end(),
          folder: (machine) => machine.folder,
          outcome: outcomeOf,
          ...(row.renews !== true && { identity: identityOf }),
          ...(row.keeps !== undefined && { changes: row.keeps }),
          ...(row.setsBack !== undefined && { undone: row.setsBack }),
          ...(row.warns !== true && { tellsFailures: true }),
          run,
        });
    }
  });
}
