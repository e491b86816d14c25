import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';

// V8 enters this mode by itself once a process has compiled many regular expressions. They then need more stack.
test('the longest strings of a request overflow no regular expression that V8 has not optimized', async () => {
  const args = ['--no-regexp-optimization', path.join(__dirname, '../../robustness/limits/long-strings.ts')];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  expect(stdout).toBe('done\n');
}, 120_000);
