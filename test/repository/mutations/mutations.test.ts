import { runInNewContext } from 'node:vm';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { drawMutations, possibleMutations, withProbes, withSwitches } from './mutations.ts';

const text = 'var list = [0, 1].filter(Boolean); if (list) list.push(2); else throw 0; var result = [...list, 1 < 1];';
const mutations = possibleMutations('a.ts', text);

function resultWith(active: number): unknown {
  const context = { isMutated: (id: string) => id === `a.ts#${active}` };
  return runInNewContext(`try { ${withSwitches(text, mutations)} result.join() } catch { 'thrown' }`, context);
}

test.each([
  [-1, '1,2,false'],
  [0, '0,1,2,false'],
  [1, 'thrown'],
  [2, '1,false'],
  [4, '1,2,true'],
])('only mutation %i applies', (active, expected) => {
  expect(resultWith(active)).toBe(expected);
});

test('a seed repeats its draw, and no mutation lies within another', () => {
  const draw = (): unknown => {
    const random = new SeededRandom(1);
    return drawMutations(possibleMutations('a.ts', 'run(true); stop();'), 3, () => random.next());
  };
  expect(draw()).toHaveLength(2);
  expect(draw()).toEqual(draw());
});

test('probes report the mutations that are reached, also within others, and change no result', () => {
  const nested = 'var sum = 0; if (sum) throw 0; else sum = 1 + 2 * 3;';
  const possible = possibleMutations('a.ts', nested);
  const reached = new Set<string>();
  expect(runInNewContext(withProbes(nested, possible), { isMutated: (id: string) => reached.add(id) })).toBe(7);
  expect(possible.filter(({ id }) => !reached.has(id))).toMatchObject([{ original: 'throw 0;' }]);
});
