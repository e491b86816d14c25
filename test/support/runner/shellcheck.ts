// Runs ShellCheck on every shell script in the repository.
import { spawnSync } from 'node:child_process';
import { listFiles } from '../../repository/structure/source-tree.ts';
import { skippedCode } from './results.ts';

const scripts = listFiles(/\.sh$|^\.ci\/run$/);
const { status, error } = spawnSync('shellcheck', ['--severity=warning', '--format=gcc', ...scripts], {
  stdio: 'inherit',
});
if (error !== undefined) process.stderr.write('Skipped: shellcheck is not installed. "make deps" installs it.\n');
process.exitCode = error === undefined ? (status ?? 1) : skippedCode;
