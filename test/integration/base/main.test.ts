import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { bundleProgram } from '../../support/bundle-program.ts';

/** Runs two components in one child process. The first does `work` and exits; the second runs until it is stopped. */
function runBoth(work: string): { readonly status: number | null; readonly stdout: string } {
  const directory = temporaryDirectory('main-');
  const outfile = path.join(directory, 'both.cjs');
  const contents = `import { runMain } from '../../../pkg/base/main.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { onRollback, rollbackSignal } from '../../../pkg/base/rollbacks.ts';
void runMain(silentLogger, async () => { ${work} });
void runMain(silentLogger, async (signal) => {
  const timer = setInterval(() => undefined, 1000);
  await new Promise((resolve) => signal.addEventListener('abort', resolve));
  clearInterval(timer);
  await new Promise((resolve) => setTimeout(resolve, 20));
  process.stdout.write('stopped in order');
});`;
  bundleProgram({
    stdin: { contents, resolveDir: __dirname, loader: 'ts' },
    outfile,
  });
  return spawnSync(process.execPath, [outfile], { encoding: 'utf8' });
}

test.each([
  ['ends', '', 0],
  ['fails', 'throw new Error("x");', 1],
])('when one component of a process %s, the others are stopped before the process exits', (_, work, status) => {
  expect(runBoth(work)).toMatchObject({ status, stdout: 'stopped in order' });
});

test('a component that does not stop cannot keep a failed process running', () => {
  const work = `const { setTimeout: wait } = globalThis;
    globalThis.setTimeout = (action, ms) => wait(action, Math.min(ms, 200));
    void runMain(silentLogger, () => new Promise(() => wait(() => process.exit(9), 60_000)));
    throw new Error("x");`;
  expect(runBoth(work).status).toBe(1);
});

test('a component learns of a rollback through a signal', () => {
  const work = `setTimeout(() => process.exit(9), 60_000);
    process.kill(process.pid, rollbackSignal);
    await new Promise((resolve) => onRollback(resolve, new AbortController().signal));`;
  expect(runBoth(work).status).toBe(0);
});
