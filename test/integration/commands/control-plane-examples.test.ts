import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, copyFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { coxswain } from '../../support/control-plane/test-process.ts';
import { shellQuote } from '../../../pkg/base/shell/quote.ts';

const directory = temporaryDirectory('control-plane-examples-');
const environment = { ...process.env, PATH: `${directory}:${process.env['PATH'] ?? ''}` };

beforeAll(() => {
  const command = `exec ${shellQuote(process.execPath)} ${shellQuote(coxswain())}`;
  for (const [name, line] of [
    ['coxswain', `${command} "$@"`],
    ['kubectl', `${command} kubectl "$@"`],
  ] as const) {
    writeFileSync(path.join(directory, name), `#!/bin/sh\n${line}\n`);
    chmodSync(path.join(directory, name), 0o755);
  }
}, 120_000);

function run(program: string, ...args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(program, args, {
    cwd: directory,
    env: environment,
    encoding: 'utf8',
    timeout: 110_000,
  });
  if (status !== 0) throw new Error(`${program} ended with ${status}: ${stdout}${stderr}`);
  return stdout;
}

test('the shell example runs, and its saved state opens', async () => {
  expect(run('bash', '-euc', `${blockOf('docs/control-plane.md', 'until [ -s ready ]')}wait`)).toContain(
    'successfully rolled out',
  );
  copyFileSync(path.join(directory, 'cluster.db'), path.join(directory, 'etcd.db'));
  const command = blockOf('docs/reference/etcd.md', '--state=etcd.db').trim();
  const opened = spawn('bash', ['-c', `exec ${command}`], { cwd: directory, env: environment });
  const [line] = (await Promise.race([once(opened.stdout, 'data'), once(opened, 'close')])) as [unknown];
  expect(String(line)).toMatch(/^export KUBECONFIG=/);
  expect(run('bash', '-euc', `${String(line)}kubectl get deployments`)).toMatch(/^web +1\/1 /m);
  opened.kill('SIGTERM');
  expect(await once(opened, 'close')).toEqual([0, null]);
});
