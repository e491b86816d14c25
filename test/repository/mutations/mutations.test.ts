import { runInNewContext } from 'node:vm';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { drawMutations, possibleMutations, withSwitches } from './mutations.ts';

const text = 'var list = [0, 1].filter(Boolean); if (list) list.push(2); else throw 0; var result = [...list, 1 < 1];';
const mutations = possibleMutations('a.ts', text);

function resultWith(active: number): unknown {
  const context = { isMutated: (index: number) => index === active };
  return runInNewContext(`try { ${withSwitches('a.ts', text, mutations)} result.join() } catch { 'thrown' }`, context);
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
