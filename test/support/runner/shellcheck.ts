// Runs ShellCheck on every shell script in the repository.
import { spawnSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { listFiles } from '../../repository/structure/source-tree.ts';

function isShellScript(file: string): boolean {
  if (file.endsWith('.sh')) return true;
  return statSync(file).isFile() && /^#!.*[/ ](ba|da)?sh\b/.test(readFileSync(file).toString('latin1', 0, 80));
}

const scripts = listFiles(/./).filter(isShellScript);
const { status, error } = spawnSync('shellcheck', ['--severity=warning', '--format=gcc', ...scripts], {
  stdio: 'inherit',
});
if (error !== undefined) throw error;
process.exitCode = status ?? 1;
