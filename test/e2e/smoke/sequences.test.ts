/** Two short seeds for CI. ../sequences/README.md has the command for a range of longer ones. */
import { OrdinaryUser } from '../../support/ordinary-user.ts';
import { CommandDriver } from '../sequences/cluster/command-driver.ts';
import { describeFailure, shortestFailure } from '../sequences/failures.ts';
import { drawSequence } from '../sequences/model/draw-sequence.ts';
import { runSequence } from '../sequences/run-sequence.ts';

const shrinkMs = 120_000;
jest.setTimeout(900_000);

// A change of the generator can give a seed other steps. If so, choose one that covers as much.
test.each([
  {
    seed: 1155,
    setup: { isQuick: true },
    user: 'an ordinary user',
    kinds: ['change-files', 'checkpoint', 'change-files', 'rollback', 'save-and-restore'],
  },
  {
    seed: 254,
    // docs/compatibility.md says that CI runs this version.
    setup: { isQuick: false, version: '1.36' },
    user: 'the current user',
    kinds: ['change-files', 'checkpoint', 'set-object', 'change-files', 'stop-and-start', 'rollback'],
  },
])('a cluster of $user matches the model after each step of seed $seed', async ({ seed, setup, user, kinds }) => {
  const sequence = drawSequence(seed, { length: kinds.length, releases: [] });
  expect(sequence.setup).toMatchObject(setup);
  expect(sequence.steps.map(({ kind }) => kind)).toEqual(kinds);

  await using driver = await CommandDriver.start(user === 'an ordinary user' ? { user: new OrdinaryUser() } : {});
  const failure = await runSequence(driver, sequence);
  if (failure !== undefined) throw new Error(describeFailure(await shortestFailure(driver, failure, shrinkMs)));
});
