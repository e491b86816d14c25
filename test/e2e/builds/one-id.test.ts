// Builds of a user without subordinate IDs.
import { Developer } from './developer.ts';

const developer = new Developer('user');
afterAll(() => developer.remove());

test('a step for another user fails, and does not run as root', async () => {
  await developer.createCluster(['--quick'], false);
  const context = developer.project({ Dockerfile: 'FROM busybox\nUSER 1234\nRUN touch /etc/file\n' });
  const { code, stderr } = await developer.run(['coxswain', 'image', 'build', '-t', 'app', context]);
  expect(stderr).toContain('cannot run this step as user 1234, because your user has no subordinate IDs');
  expect(code).toBe(1);
});
