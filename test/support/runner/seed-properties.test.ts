import fc from 'fast-check';

test('fast-check generates the same inputs in every run', () => {
  expect(fc.sample(fc.nat(), 5)).toEqual(fc.sample(fc.nat(), { numRuns: 5, seed: Number(process.env['SEED'] ?? 1) }));
});
