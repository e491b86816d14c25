import { randomInt, SeededRandom } from '../../../pkg/base/random.ts';
import { type Cluster, step } from './cluster.ts';

/** Tests by their titles. None cleans up after itself. */
export type Tests = Readonly<Record<string, () => Promise<void>>>;

const seeds = [1, 2, 3];

/** Takes a checkpoint, and runs the tests in several orders, with a rollback after each. */
export async function runInSeveralOrders(cluster: Cluster, tests: Tests): Promise<void> {
  await cluster.coxswain('checkpoint');
  for (const seed of seeds) {
    const random = new SeededRandom(seed);
    const order: [string, () => Promise<void>][] = [];
    for (const entry of Object.entries(tests)) order.splice(randomInt(random, 0, order.length + 1), 0, entry);
    for (const [title, test] of order) {
      step(`order ${seed}: ${title}`);
      await test();
      await cluster.coxswain('rollback');
    }
  }
}
