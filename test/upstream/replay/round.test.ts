import { playRound } from './round.ts';

const result = (name: string, ok: boolean) => ({ result: { name, area: '', ok, steps: [] }, answered: name });

test('serial recordings run alone, late ones last, and the results keep the order of the recordings', async () => {
  const running = new Set<string>();
  const began: string[] = [];
  const items = [{ name: 'late', late: true }, { name: 'alone', serial: true }, { name: 'a' }, { name: 'b' }];
  const { replay, answered } = await playRound(
    'replay',
    items,
    () => undefined,
    async ({ name }) => {
      running.add(name);
      await new Promise(setImmediate);
      began.push([...running].join('+'));
      running.delete(name);
      return result(name, true);
    },
  );
  expect(began).toEqual(['a+b', 'b', 'alone', 'late']);
  expect(replay.results.map(({ name }) => name)).toEqual(['late', 'alone', 'a', 'b']);
  expect(answered).toEqual(['late', 'alone', 'a', 'b']);
});

test('a recording that differs is not retried', async () => {
  const played: string[] = [];
  const printed: string[] = [];
  const { replay } = await playRound(
    'replay',
    [{ name: 'good' }, { name: 'busy' }, { name: 'bad' }],
    (line) => printed.push(line),
    async ({ name }) => {
      played.push(name);
      return result(name, name === 'good' || (name === 'busy' && played.length > 3));
    },
  );
  expect(played).toEqual(['good', 'busy', 'bad']);
  expect(replay.results.map(({ ok }) => ok)).toEqual([true, false, false]);
  expect(printed).toEqual(['replay: 1 of 3 scenarios agree']);
});
