import { describe, expect, test } from '@jest/globals';
import { testIdempotence } from '../../base/testing/idempotence.ts';
import { FaultyRun } from '../../base/testing/faulty-run.ts';
import { phaseRows, type Phase } from '../phases/phase.ts';
import { SimulatedNode } from './simulated-node.ts';
import { identityOf, outcomeOf } from './node-state.ts';

type Changes = Readonly<Record<string, (simulated: SimulatedNode) => unknown>>;

export interface PhaseExpectation {
  /** User changes that a second run preserves. */
  readonly keeps?: Changes;
  /** User changes that a second run reverts on purpose, as upstream does. */
  readonly reverts?: Changes;
  /** The phase generates new keys on every run. */
  readonly renews?: true;
  /** The phase turns failures into warnings, as upstream does. */
  readonly warns?: true;
}

export interface PhaseSuite<C> {
  readonly phases: readonly Phase<C>[];
  /** One entry for each phase, by path. Phases that only read or print are marked 'writes nothing'. */
  readonly rows: Readonly<Record<string, PhaseExpectation | 'writes nothing'>>;
  /** Returns the node before the first phase. */
  readonly begin: () => SimulatedNode | Promise<SimulatedNode>;
  readonly context: (simulated: SimulatedNode, faultyRun: FaultyRun) => C | Promise<C>;
}

async function runWhole<C>(phase: Phase<C>, context: C): Promise<void> {
  const remainder = await phase.run?.(context);
  await remainder?.done;
}

/** Tests that each phase of a command is idempotent, on a node where the earlier phases have run. */
export function testPhaseIdempotence<C>(title: string, { phases, rows, begin, context }: PhaseSuite<C>): void {
  const listed = phaseRows(phases);
  /** The state of the node before each phase. */
  let stages: Promise<ReadonlyMap<string, SimulatedNode>> | undefined;
  const runAll = async (): Promise<ReadonlyMap<string, SimulatedNode>> => {
    const made = new Map<string, SimulatedNode>();
    const simulated = await begin();
    for (const { path, phase } of listed) {
      made.set(path, new SimulatedNode(simulated));
      await runWhole(phase, await context(simulated, new FaultyRun(simulated.folder)));
    }
    simulated.end();
    return made;
  };
  const nodeBefore = async (path: string): Promise<SimulatedNode> => {
    stages ??= runAll();
    return new SimulatedNode((await stages).get(path));
  };

  describe(title, () => {
    afterAll(async () => {
      for (const simulated of (await stages)?.values() ?? []) simulated.end();
    });

    test('has a row for each phase', () => {
      expect(Object.keys(rows).sort()).toEqual(listed.map(({ path }) => path).sort());
    });

    for (const { path, phase } of listed) {
      const row = rows[path];
      const run = async (simulated: SimulatedNode, faultyRun: FaultyRun): Promise<void> => {
        await runWhole(phase, await context(simulated, faultyRun));
      };
      if (row === undefined) continue;
      if (row === 'writes nothing')
        test(`${path} writes nothing`, async () => {
          const simulated = await nodeBefore(path);
          const before = [outcomeOf(simulated), identityOf(simulated)];
          await run(simulated, new FaultyRun(simulated.folder));
          expect([outcomeOf(simulated), identityOf(simulated)]).toEqual(before);
          simulated.end();
        });
      else
        testIdempotence(path, {
          world: () => nodeBefore(path),
          end: (simulated) => simulated.end(),
          directory: (simulated) => simulated.folder,
          outcome: outcomeOf,
          ...(row.renews !== true && { identity: identityOf }),
          ...(row.keeps !== undefined && { changes: row.keeps }),
          ...(row.reverts !== undefined && { undone: row.reverts }),
          ...(row.warns !== true && { reportsFailures: true }),
          run,
        });
    }
  });
}
