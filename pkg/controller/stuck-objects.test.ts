import { testStuckState } from '../client/testing/idempotence/stuck-objects.ts';
import { controllers } from './registry.ts';
import { type ControllerTrial, managerOf } from './testing/idempotence/controller-trial.ts';
import { usualOptions } from './testing/idempotence/options.ts';
import { stuckCases } from './testing/idempotence/stuck-cases.ts';
import { usualTrials } from './testing/idempotence/usual-trials.ts';

// jose signs on another thread, for which virtual time does not wait. The trials ignore the token's value.
jest.mock('../base/crypto/sign-token.ts', () => ({ signToken: () => Promise.resolve('token') }));

const options = usualOptions();

test('every controller has a case', () => {
  expect(Object.keys(stuckCases).sort()).toEqual(controllers.map(({ name }) => name).sort());
});

for (const [name, { states = {} }] of Object.entries(stuckCases)) {
  const trial: ControllerTrial | undefined = usualTrials[name];
  const trialOptions = options.then((usual) => ({ ...usual, features: trial?.features ?? usual.features }));
  for (const [title, state] of Object.entries(states)) {
    testStuckState(`${name}: ${title}`, managerOf([name, ...(trial?.beside ?? [])], trialOptions), state, trial);
  }
}
