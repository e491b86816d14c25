import { SeededRandom } from '../../base/random.ts';
import { sweepSize } from '../../base/testing/sweep-size.ts';
import { Simulation, type SimulationOptions } from './testing/simulation.ts';

/** `SEED=1 SEEDS=5000 npx jest pkg/etcd/raft/simulation` runs more seeds. */
const seeds = Number(process.env.SEEDS ?? sweepSize({ quick: 10, full: 40 }));
const firstSeed = Number(process.env.SEED ?? 1);
const stepsPerSeed = 5000;

const variants: readonly (readonly [name: string, options: Omit<SimulationOptions, 'random'>])[] = [
  ['three voters', { voters: 3, membership: false }],
  ['five voters', { voters: 5, membership: false }],
  ['changing members', { voters: 3 }],
  ['changing members without pre-vote', { voters: 4, raft: { preVote: false } }],
];

describe('seeded simulation', () => {
  test.each(variants)(`${seeds} seeds from ${firstSeed}: %s`, (_, options) => {
    const totals = { commits: 0, reads: 0, elections: 0, snapshots: 0, changes: 0, jointChanges: 0 };
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
      const simulation = new Simulation({ ...options, random: new SeededRandom(seed) });
      try {
        for (let i = 0; i < stepsPerSeed; i++) simulation.step();
        simulation.converge();
      } catch (cause) {
        throw new Error(`seed ${seed} fails; replay: SEED=${seed} SEEDS=1 npx jest pkg/etcd/raft/simulation`, {
          cause,
        });
      }
      totals.commits += simulation.invariants.highestCommit;
      totals.elections += simulation.invariants.elections;
      for (const name of ['reads', 'snapshots', 'changes', 'jointChanges'] as const)
        totals[name] += simulation.counts[name];
    }
    // Guards against runs in which nothing happens.
    if (process.env.SEEDS !== undefined) process.stdout.write(`${JSON.stringify(totals)}\n`);
    expect(totals.commits).toBeGreaterThan(seeds * 10);
    expect(totals.reads).toBeGreaterThan(seeds);
    expect(totals.elections).toBeGreaterThan(seeds);
    expect(totals.snapshots).toBeGreaterThan(0);
    if (options.membership !== false) expect(totals.jointChanges).toBeGreaterThan(seeds / 10);
  });
});
