import { spawnSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { shellQuote } from '../../../pkg/base/shell/quote.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

const directory = temporaryDirectory('coxswain-languages-');
beforeAll(() => {
  const program = path.resolve(__dirname, '../../../dist/coxswain/start.cjs');
  const command = path.join(directory, 'coxswain');
  writeFileSync(command, `#!/bin/sh\nexec ${shellQuote(process.execPath)} ${shellQuote(program)} "$@"\n`);
  chmodSync(command, 0o755);
});

const isMissing = (program: string, ...args: readonly string[]): boolean =>
  spawnSync(program, args, { stdio: 'ignore' }).status !== 0;

/** Runs an example with the command in its header comment. */
function run(example: string, program: string, ...args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(program, args, {
    cwd: path.join(__dirname, example),
    env: { ...process.env, PATH: `${directory}:${process.env['PATH'] ?? ''}` },
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`${program} ended with ${status}: ${stdout}${stderr}`);
  return stdout;
}

(isMissing('javac', '--version') ? test.skip : test)('Java (needs a JDK)', () => {
  expect(run('java', 'java', 'PodTest.java')).toBe('the pod runs\n');
});

(isMissing('python3', '-m', 'pytest', '--version') ? test.skip : test)('Python (needs pytest)', () => {
  expect(run('python', 'python3', '-m', 'pytest', '-q', '-p', 'no:cacheprovider', 'test_pods.py')).toContain(
    '2 passed',
  );
});
