import * as fc from 'fast-check';

test('fast-check generates the same inputs in every run', async () => {
  expect(await fc.sample(fc.nat(), { numRuns: 5 })).toEqual(
    await fc.sample(fc.nat(), { numRuns: 5, seed: Number(process.env['SEED'] ?? 1) }),
  );
});
