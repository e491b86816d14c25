import { setImmediate as settle } from 'node:timers/promises';
import { schedule } from './schedule.ts';
import type { Sharing } from './stage.ts';

/** Schedules the stages on two cores. `finish` ends a stage, and returns the names of those that then run. */
async function start(stages: Record<string, Sharing | undefined>, preparedBy: readonly string[] = []) {
  const running = new Map<string, () => void>();
  const results = schedule(
    Object.entries(stages).map(([name, sharing]) => ({ name, preparedBy, ...(sharing && { sharing }) })),
    2,
    ({ name }) => new Promise<string>((resolve) => running.set(name, () => resolve(name))),
  );
  const finish = async (name: string): Promise<string[]> => {
    running.get(name)?.();
    running.delete(name);
    await settle();
    return [...running.keys()].sort();
  };
  await settle();
  return { first: [...running.keys()].sort(), finish, results };
}

test('single-core stages fill the cores, and the next stage waits for all of them', async () => {
  const { first, finish } = await start({ a: 'core', b: 'core', c: 'core', jest: undefined, d: 'core' });
  expect(first).toEqual(['a', 'b']);
  expect(await finish('b')).toEqual(['a', 'c']);
  expect(await finish('a')).toEqual(['c']);
  expect(await finish('c')).toEqual(['jest']);
  expect(await finish('jest')).toEqual(['d']);
});

test('background stages run one at a time beside later stages, until one needs the whole host', async () => {
  const stages = {
    before: undefined,
    cluster: 'background',
    e2e: 'background',
    slow: undefined,
    last: 'none',
  } as const;
  const { first, finish, results } = await start(stages);
  expect(first).toEqual(['before']);
  expect(await finish('before')).toEqual(['cluster', 'slow']);
  expect(await finish('slow')).toEqual(['cluster']);
  expect(await finish('cluster')).toEqual(['e2e']);
  expect(await finish('e2e')).toEqual(['last']);
  await finish('last');
  expect(await results).toEqual(Object.keys(stages));
});

test('a stage waits for the background stage that prepares it', async () => {
  const { first, finish } = await start({ images: 'background', cri: undefined }, ['images']);
  expect(first).toEqual(['images']);
  expect(await finish('images')).toEqual(['cri']);
});
