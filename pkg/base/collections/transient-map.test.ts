import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { TransientMap } from './transient-map.ts';

describe('TransientMap', () => {
  test('preserves insertion order and live entries after heavy churn', () => {
    const map = new TransientMap<number, string>();
    for (let i = 0; i < 1000; i++) {
      map.set(i, `value ${i}`);
      if (i % 100 !== 0) expect(map.delete(i)).toBe(true);
    }
    expect(map.size).toBe(10);
    expect(map.get(300)).toBe('value 300');
    expect(map.get(301)).toBeUndefined();
    expect(map.delete(301)).toBe(false);
    expect(map.entries().slice(0, 2)).toEqual([
      [0, 'value 0'],
      [100, 'value 100'],
    ]);
    expect(map.values().at(-1)).toBe('value 900');
  });

  test('deleted entries are collected in the young generation, regardless of the age of the map', () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as (options?: { readonly type: 'minor' }) => void;
    setFlagsFromString('--no-expose-gc');
    const map = new TransientMap<number, number[]>();
    map.set(-1, []);
    // A full collection moves the map and its table to the old generation.
    collect();
    const before = process.memoryUsage().heapUsed;
    const passing = 20_000;
    const lengthOfEach = 200;
    for (let i = 0; i < passing; i++) {
      map.set(i, new Array<number>(lengthOfEach).fill(i));
      map.delete(i - 50);
      if (i % 1000 === 0) collect({ type: 'minor' });
    }
    collect({ type: 'minor' });
    const bytesOfAll = passing * lengthOfEach * 8;
    expect(process.memoryUsage().heapUsed - before).toBeLessThan(bytesOfAll / 4);
  });
});
