import { outsideMicrotasks } from '../../robustness/simulation/microtasks.ts';
import { runSeed } from '../../robustness/simulation/run.ts';

describe('simulation', () => {
  test('some seeds, with all kinds of faults, pass all checks', async () => {
    const results = await outsideMicrotasks(() => Array.from({ length: 25 }, (_, i) => runSeed(i + 1)));
    expect(
      results.flatMap(({ seed, failure }) =>
        failure === undefined ? [] : [`seed ${seed}: ${failure.rule}: ${failure.message}`],
      ),
    ).toEqual([]);
    // Guards against runs in which little happens.
    const sum = (name: string): number => results.reduce((total, { figures }) => total + (figures[name] ?? 0), 0);
    expect(sum('entries')).toBeGreaterThan(1000);
    expect(sum('answered')).toBeGreaterThan(1000);
    expect(sum('elections')).toBeGreaterThan(25);
    expect(sum('events')).toBeGreaterThan(500);
    for (const name of [
      'leases',
      'restores',
      'snapshots',
      'resumes',
      'unknown',
      'locks',
      'served',
      'refused',
      'restored',
    ])
      expect(sum(name)).toBeGreaterThan(0);
  });

  test('a watcher reconnects when its member restarts while the watcher is catching up', async () => {
    const { failure } = await outsideMicrotasks(() => runSeed(435_836_771));
    expect(failure).toBeUndefined();
  });

  test('clusters shrink to one voter, and no restart undoes that', async () => {
    const faults = ['removeMember', 'everybodyDown', 'cleanRestart'] as const;
    const results = await outsideMicrotasks(() => [1, 2, 3, 4, 5].map((seed) => runSeed(seed, { faults })));
    expect(results.flatMap(({ failure }) => failure ?? [])).toEqual([]);
    expect(results.some(({ figures }) => figures['shrunkToOneVoter'] === 1)).toBe(true);
  });

  test('two runs of one seed have the same steps, and two seeds do not', async () => {
    const [first, again, other] = await outsideMicrotasks(() => [runSeed(7), runSeed(7), runSeed(8)]);
    expect(again).toEqual(first);
    expect(other?.traceHash).not.toBe(first?.traceHash);
  });
});
