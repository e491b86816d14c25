// The README's test suite, from the packed archive and with an empty cache.
import { expectSuiteToPass } from '../smoke/documented-suite.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';

// Root stays root, because the simulation of another user needs system packages.
const user = new OrdinaryUser({ isSimulated: false });

afterAll(() => user.remove());

test("the README's suite passes, and leaves nothing behind", async () => {
  await user.install();
  await expectSuiteToPass(user, { document: 'README.md', tests: 2, files: { 'web.test.cjs': 'startCluster' } });
  await user.shareBuild();
}, 1_200_000);
