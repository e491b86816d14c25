import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { mustRun } from './run-command.ts';

test("bash does not source the user's .bashrc", async () => {
  const home = mkdtempSync(path.join(tmpdir(), 'home-'));
  writeFileSync(path.join(home, '.bashrc'), 'echo settings');
  // As in a service or a CI job, which has no parent shell.
  const env = { HOME: home, SHLVL: undefined };
  expect(await mustRun('bash', ['-c', 'echo command'], { env })).toBe('command\n');
  rmSync(home, { recursive: true });
});
