import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, copyFileSync, existsSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { shellQuote } from '../../pkg/base/persistent-shell.ts';
import { blockOf, repository } from '../../test/docs/page-blocks.ts';
import { coxswain } from './test-process.ts';

const page = 'cmd/control-plane/README.md';
const folder = mkdtempSync(path.join(tmpdir(), 'control-plane-examples-'));
const environment = { ...process.env, PATH: `${folder}:${process.env['PATH'] ?? ''}` };
const missing = (program: string, ...words: readonly string[]): boolean =>
  spawnSync(program, words, { stdio: 'ignore' }).status !== 0;

beforeAll(() => {
  const command = `exec ${shellQuote(process.execPath)} ${shellQuote(coxswain())}`;
  for (const [name, line] of [
    ['coxswain', `${command} "$@"`],
    ['kubectl', `${command} kubectl "$@"`],
  ] as const) {
    writeFileSync(path.join(folder, name), `#!/bin/sh\n${line}\n`);
    chmodSync(path.join(folder, name), 0o755);
  }
}, 120_000);
afterAll(() => {
  rmSync(folder, { recursive: true });
});

function run(program: string, ...words: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(program, words, {
    cwd: folder,
    env: environment,
    encoding: 'utf8',
    timeout: 110_000,
  });
  if (status !== 0) throw new Error(`${program} ended with ${status}: ${stdout}${stderr}`);
  return stdout;
}

test('the shell, and its saved state again', async () => {
  expect(run('bash', '-euc', `${blockOf(page, 'until [ -s ready ]')}wait`)).toContain('successfully rolled out');
  copyFileSync(path.join(folder, 'cluster.db'), path.join(folder, 'etcd.db'));
  const command = blockOf(page, '--state=etcd.db').trim();
  const opened = spawn('bash', ['-c', `exec ${command}`], { cwd: folder, env: environment });
  const [line] = (await Promise.race([once(opened.stdout, 'data'), once(opened, 'close')])) as [unknown];
  expect(String(line)).toMatch(/^export KUBECONFIG=/);
  expect(run('bash', '-euc', `${String(line)}kubectl get deployments`)).toMatch(/^web +1\/1 /m);
  opened.kill('SIGTERM');
  expect(await once(opened, 'close')).toEqual([0, null]);
});

test('JavaScript', () => {
  if (!existsSync(path.join(folder, 'node_modules')))
    symlinkSync(path.join(repository, 'node_modules'), path.join(folder, 'node_modules'));
  writeFileSync(path.join(folder, 'example.mjs'), blockOf(page, "from 'node:child_process'"));
  expect(Number(run(process.execPath, 'example.mjs'))).toBeGreaterThan(3);
});

(missing('python3', '-m', 'pytest', '--version') ? test.skip : test)('Python (needs pytest)', () => {
  writeFileSync(path.join(folder, 'test_example.py'), blockOf(page, 'import pytest'));
  expect(run('python3', '-m', 'pytest', '-q', '-p', 'no:cacheprovider', 'test_example.py')).toContain('1 passed');
});
