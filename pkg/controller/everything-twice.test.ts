import { testComponentIdempotence } from '../client/testing/idempotence/component-idempotence.ts';
import { controllers } from './registry.ts';
import { accountTrials } from './testing/twice/account-trials.ts';
import { cleanupTrials } from './testing/twice/cleanup-trials.ts';
import { type ControllerTrial, managerOf } from './testing/twice/controller-trial.ts';
import { networkTrials } from './testing/twice/network-trials.ts';
import { nodeTrials } from './testing/twice/node-trials.ts';
import { usualOptions } from './testing/twice/options.ts';
import { storageTrials } from './testing/twice/storage-trials.ts';
import { workloadTrials } from './testing/twice/workload-trials.ts';

const trials = {
  ...workloadTrials,
  ...networkTrials,
  ...nodeTrials,
  ...accountTrials,
  ...storageTrials,
  ...cleanupTrials,
};
const options = usualOptions();

test('every controller is tried', () => {
  expect(Object.keys(trials).sort()).toEqual(controllers.map(({ name }) => name).sort());
});

for (const [name, trial] of Object.entries<ControllerTrial>(trials))
  testComponentIdempotence(name, managerOf([name, ...(trial.beside ?? [])], options), trial);
