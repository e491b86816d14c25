import { existsSync } from 'node:fs';
import { pools, selectSample } from './sample.ts';

describe.each(Object.entries(pools))('the pool "%s"', (_, { files, filesPerRun }) => {
  test('names only files that exist', () => {
    expect(files.filter((file) => !existsSync(file))).toEqual([]);
  });

  test('gives the same files for one seed, whatever their order', () => {
    const sample = selectSample(files, 'seed', filesPerRun);
    expect(sample).toHaveLength(filesPerRun);
    expect(selectSample(files.toReversed(), 'seed', filesPerRun)).toEqual(sample);
  });

  test('gives every file for some seed', () => {
    const samples = Array.from({ length: 200 }, (_, seed) => selectSample(files, String(seed), filesPerRun));
    expect(new Set(samples.flat())).toEqual(new Set(files));
  });
});
