import { outsideMicrotasks } from '../../robustness/simulation/microtasks.ts';
import { runSeed } from '../../robustness/simulation/run.ts';
import { accessBugs } from '../../robustness/simulation/bugs/access-bugs.ts';
import type { Bug } from '../../robustness/simulation/bugs/bug.ts';
import { diskBugs } from '../../robustness/simulation/bugs/disk-bugs.ts';
import { firstSeeds } from '../../robustness/simulation/bugs/first-seeds.ts';
import { raftBugs } from '../../robustness/simulation/bugs/raft-bugs.ts';
import { serverBugs } from '../../robustness/simulation/bugs/server-bugs.ts';
import { watchBugs } from '../../robustness/simulation/bugs/watch-bugs.ts';

const bugs = [...accessBugs, ...raftBugs, ...diskBugs, ...serverBugs, ...watchBugs];

/** All seeds of a bug, starting with the one that last detected it. A stale entry only costs time. */
function seedsOf({ name, seedsMax }: Bug): readonly number[] {
  const seeds = Array.from({ length: seedsMax }, (_, index) => index + 1);
  return [...seeds.filter((seed) => seed === firstSeeds[name]), ...seeds.filter((seed) => seed !== firstSeeds[name])];
}

describe('every deliberate bug is detected', () => {
  test.each(bugs.map((bug) => [bug.name, bug] as const))('%s', async (_, bug) => {
    const seen = await outsideMicrotasks(() => {
      for (const seed of seedsOf(bug)) {
        const installed = bug.install();
        try {
          const { failure } = runSeed(seed, {
            tampering: installed.tampering,
            restores: bug.restores ?? false,
            ...(bug.faults === undefined ? {} : { faults: bug.faults }),
          });
          if (failure !== undefined) return { rule: failure.rule, message: failure.message };
        } finally {
          installed.remove();
        }
      }
      return { rule: `nobody, in ${bug.seedsMax} seeds`, message: '' };
    });
    expect({
      seenBy: bug.rules.includes(seen.rule) ? 'one of its checks' : seen.rule,
      message: bug.rules.includes(seen.rule) ? '' : seen.message,
    }).toEqual({ seenBy: 'one of its checks', message: '' });
  });
});
