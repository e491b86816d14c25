// Runs ShellCheck on every shell script in the repository.
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { skippedCode } from './results.ts';

const listing = ['ls-files', '--cached', '--others', '--exclude-standard', '*.sh', '.ci/run'];
const scripts = execFileSync('git', listing, { encoding: 'utf8' }).split('\n').filter(existsSync);
const { status, error } = spawnSync('shellcheck', ['--severity=warning', '--format=gcc', ...scripts], {
  stdio: 'inherit',
});
if (error !== undefined) process.stderr.write('Skipped: shellcheck is not installed. "make deps" installs it.\n');
process.exitCode = error === undefined ? (status ?? 1) : skippedCode;
