import { sweepSize } from '../../../../pkg/base/testing/sweep-size.ts';
import { Proposals } from '../../../../pkg/etcd/server/proposals.ts';
import { patch } from '../bugs/bug.ts';
import { outsideMicrotasks } from '../microtasks.ts';
import { runRequests } from './requests.ts';

/** `SEED=1 SEEDS=5000 npx jest test/robustness/simulation/requests` sends more requests. */
const seeds = Number(process.env.SEEDS ?? sweepSize({ quick: 10, full: 40 }));
const firstSeed = Number(process.env.SEED ?? 1);

describe('random requests of clients', () => {
  test('have the same effect from memory, from the log and after a restart', async () => {
    let [answered, done] = [0, 0];
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
      const result = await outsideMicrotasks(() => runRequests(seed));
      if (result.failure !== undefined)
        throw new Error(`${result.failure}\nreplay: SEED=${seed} SEEDS=1 npx jest test/robustness/simulation/requests`);
      answered += result.answered;
      done += result.done;
    }
    // Guards against a run in which all requests are rejected.
    expect(done).toBeGreaterThan(answered / 5);
  });

  test('a deliberate bug, a lease that only the memory lacks, is detected', async () => {
    const bug = patch(
      Proposals.prototype,
      'requestIn',
      (original) =>
        function (bytes) {
          const request = original.call(this, bytes);
          return this.count > 0 && request.put !== undefined
            ? { ...request, put: { ...request.put, lease: '0' } }
            : request;
        },
    );
    try {
      let failure: string | undefined;
      for (let seed = 1; seed <= 40 && failure === undefined; seed++)
        failure = (await outsideMicrotasks(() => runRequests(seed))).failure;
      expect(failure).toContain('a different effect from the log than from memory');
    } finally {
      bug.remove();
    }
  });
});
