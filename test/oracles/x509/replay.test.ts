import { differenceOf, recordedCases } from '../oracle.ts';
import { answers } from './answers.ts';

test.each(Object.keys(answers))("agrees with Go's recorded answers: %s", async (kind) => {
  const cases = recordedCases('x509').filter((each) => each.kind === kind);
  expect(cases.length).toBeGreaterThan(10);
  const differences = await Promise.all(cases.map((each) => differenceOf(each, answers)));
  expect(differences.filter((difference) => difference !== undefined)).toEqual([]);
});
