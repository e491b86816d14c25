import { testComponentIdempotence } from '../../../pkg/client/testing/idempotence/component-idempotence.ts';
import { controllers } from '../../../pkg/controller/registry.ts';
import { type ControllerTrial, managerOf } from '../../../pkg/controller/testing/idempotence/controller-trial.ts';
import { usualOptions } from '../../../pkg/controller/testing/idempotence/options.ts';
import { usualTrials } from '../../../pkg/controller/testing/idempotence/usual-trials.ts';

// jose signs on another thread, for which virtual time does not wait. The trials ignore the token's value.
jest.mock('../../../pkg/base/crypto/sign-token.ts', () => ({ signToken: () => Promise.resolve('token') }));

const options = usualOptions();

test('every controller is covered', () => {
  expect(Object.keys(usualTrials).sort()).toEqual(controllers.map(({ name }) => name).sort());
});

for (const [name, trial] of Object.entries<ControllerTrial>(usualTrials)) {
  const own = options.then((usual) => ({ ...usual, features: trial.features ?? usual.features }));
  testComponentIdempotence(name, managerOf([name, ...(trial.beside ?? [])], own), trial);
}
