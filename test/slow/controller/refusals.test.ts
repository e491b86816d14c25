import { testRefusals } from '../../../pkg/client/testing/idempotence/stuck-objects.ts';
import { conflictTrials } from '../../../pkg/controller/testing/idempotence/conflict-trials.ts';
import { type ControllerTrial, managerOf } from '../../../pkg/controller/testing/idempotence/controller-trial.ts';
import { usualOptions } from '../../../pkg/controller/testing/idempotence/options.ts';
import { stuckCases } from '../../../pkg/controller/testing/idempotence/stuck-cases.ts';
import { usualTrials } from '../../../pkg/controller/testing/idempotence/usual-trials.ts';

// jose signs on another thread, for which virtual time does not wait. The trials ignore the token's value.
jest.mock('../../../pkg/base/crypto/sign-token.ts', () => ({ signToken: () => Promise.resolve('token') }));

const options = usualOptions();

for (const [name, trial] of [...Object.entries<ControllerTrial>(usualTrials), ...conflictTrials]) {
  const trialOptions = options.then((usual) => ({ ...usual, features: trial.features ?? usual.features }));
  const names = [name, ...(trial.beside ?? [])];
  const attemptsPerHour = Math.max(...names.map((each) => stuckCases[each]?.attemptsPerHour ?? 0));
  testRefusals(name, managerOf(names, trialOptions), trial, attemptsPerHour);
}
