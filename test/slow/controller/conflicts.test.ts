import path from 'node:path';
import { testConflicts } from '../../../pkg/client/testing/idempotence/conflicts.ts';
import { uncoveredWrites } from '../../../pkg/client/testing/idempotence/uncovered-writes.ts';
import { conflictTrials } from '../../../pkg/controller/testing/idempotence/conflict-trials.ts';
import { type ControllerTrial, managerOf } from '../../../pkg/controller/testing/idempotence/controller-trial.ts';
import { usualOptions } from '../../../pkg/controller/testing/idempotence/options.ts';
import { usualTrials } from '../../../pkg/controller/testing/idempotence/usual-trials.ts';

// jose signs on another thread, for which virtual time does not wait. The trials ignore the token's value.
jest.mock('../../../pkg/base/crypto/sign-token.ts', () => ({ signToken: () => Promise.resolve('token') }));

const options = usualOptions();

function withManager([name, trial]: readonly [string, ControllerTrial]) {
  const own = options.then((usual) => ({ ...usual, features: trial.features ?? usual.features }));
  return { name, trial, component: managerOf([name, ...(trial.beside ?? [])], own) };
}
const cases = [...Object.entries<ControllerTrial>(usualTrials), ...conflictTrials].map(withManager);

test('every write is covered', async () => {
  const all = cases.map(({ component, trial }) => [component, trial] as const);
  expect(await uncoveredWrites(path.resolve(__dirname, '../../../pkg/controller'), all)).toEqual([]);
});

for (const { name, component, trial } of cases) testConflicts(name, component, trial, ['conflicting', 'overtaken']);
