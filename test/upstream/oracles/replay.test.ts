import { differenceOf, recordedCases } from './oracle.ts';
import { oracles } from './oracles.ts';

test.each(Object.entries(oracles))("agrees with Go's recorded answers: %s", async (name, oracle) => {
  const cases = recordedCases(name);
  for (const kind of Object.keys(oracle.answers))
    expect(cases.filter((each) => each.kind === kind).length).toBeGreaterThan(10);
  const differences = await Promise.all(cases.map((each) => differenceOf(each, oracle)));
  expect(differences.filter((difference) => difference !== undefined)).toEqual([]);
});
