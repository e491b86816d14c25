import { expect, test } from '@jest/globals';
import { randomInt, SeededRandom } from '../base/random.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import { ActiveQueue, type QueuedPod } from './active-queue.ts';

function entry(key: string, priority: number, queuedMs: number): QueuedPod {
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: key },
    spec: { containers: [], priority },
    status: {},
  };
  return { key, pod, attempts: 0, failures: { errors: 0, rejections: 0 }, addedMs: 0, queuedMs, rejectedBy: [] };
}

test('pops entries by priority, then by age, after any sequence of adds, replacements and removals', () => {
  const random = new SeededRandom(3);
  const queue = new ActiveQueue();
  const expected = new Map<string, QueuedPod>();
  for (let step = 0; step < 3000; step++) {
    const key = `k${randomInt(random, 0, 60)}`;
    if (randomInt(random, 0, 4) === 0) {
      queue.delete(key);
      expected.delete(key);
    } else {
      const one = entry(key, randomInt(random, 0, 3), randomInt(random, 0, 20));
      queue.set(one);
      expected.set(key, one);
    }
    if (step % 7 !== 0) continue;
    const priority = ({ pod }: QueuedPod): number => pod.spec.priority ?? 0;
    const [first] = [...expected.values()].sort((a, b) => priority(b) - priority(a) || a.queuedMs - b.queuedMs);
    expect(queue.take()).toBe(first);
    if (first !== undefined) expected.delete(first.key);
    expect(queue.size).toBe(expected.size);
  }
});
