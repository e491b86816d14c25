import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { startScript } from '../../../pkg/cluster/drivers/namespaces/start-script.ts';

const directory = mkdtempSync(path.join(tmpdir(), "it's [my] folder, "));
afterAll(() => rmSync(directory, { recursive: true }));
writeFileSync(
  path.join(directory, 'coxswain.cjs'),
  "console.log([require('fs').readFileSync('/proc/self/cmdline', 'utf8').split('\\0')[0], ...process.argv.slice(2)].join())",
);

test("a command's process has the command's name, whatever characters the state directory's path contains", () => {
  const script = path.join(directory, 'kubelet');
  writeFileSync(script, startScript(directory, 'kubelet'), { mode: 0o755 });
  expect(execFileSync(script, ['--v=2', 'a b'], { encoding: 'utf8' })).toBe('kubelet,kubelet,--v=2,a b\n');
});
