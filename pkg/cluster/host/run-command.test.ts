import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { mustRun } from './run-command.ts';

test("bash does not source the user's .bashrc", async () => {
  const home = temporaryDirectory('home-');
  writeFileSync(path.join(home, '.bashrc'), 'echo settings');
  // As in a service or a CI job, which has no parent shell.
  const env = { HOME: home, SHLVL: undefined };
  expect(await mustRun('bash', ['-c', 'echo command'], { env })).toBe('command\n');
});
