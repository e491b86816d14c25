import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import path from 'node:path';
import { CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { coxswain, killProcesses, startProcess, stopProcess } from '../../support/control-plane/test-process.ts';

const directory = temporaryDirectory('control-plane-program-');
beforeAll(() => void coxswain(), 120_000);
afterEach(killProcesses);

const coreOf = (kubeconfig: string): CoreV1Api => {
  const config = new KubeConfig();
  config.loadFromFile(kubeconfig);
  return config.makeApiClient(CoreV1Api);
};

test('writes a working kubeconfig with mode 0600 and removes it on exit', async () => {
  const file = path.join(directory, 'kubeconfig');
  const program = await startProcess(`--kubeconfig=${file}`);
  expect(program.ready).toEqual({
    url: expect.stringMatching(/^https:\/\/127\.0\.0\.1:\d+$/) as string,
    kubeconfig: file,
    pid: program.child.pid,
  });
  expect(statSync(file).mode & 0o777).toBe(0o600);
  const { items } = await coreOf(file).listNamespace();
  expect(items.map(({ metadata }) => metadata?.name)).toContain('kube-system');
  expect(await stopProcess(program)).toBe(0);
  expect(existsSync(file)).toBe(false);
  expect(program.errors()).toBe('');
});

test('--exit-with-parent exits after the parent is killed', async () => {
  // The parent forwards the child's output and holds its standard input open.
  const script = `const { spawn } = require('node:child_process');
const child = spawn(process.execPath, ${JSON.stringify([coxswain(), 'control-plane', '--output=json', '--exit-with-parent'])}, { stdio: ['pipe', 'pipe', 'inherit'] });
child.stdout.pipe(process.stdout);`;
  const parent = spawn(process.execPath, ['-e', script]);
  const [line] = (await once(parent.stdout, 'data')) as [Buffer];
  const { pid, kubeconfig } = JSON.parse(line.toString()) as { readonly pid: number; readonly kubeconfig: string };
  parent.kill('SIGKILL');
  const lives = (): boolean => {
    try {
      return process.kill(pid, 0);
    } catch {
      return false;
    }
  };
  const deadline = Date.now() + 60_000;
  while (lives() && Date.now() < deadline) await new Promise(setImmediate);
  expect(lives()).toBe(false);
  expect(existsSync(path.dirname(kubeconfig))).toBe(false);
});

test('rejects invalid flags in one line, and does not overwrite an unrelated kubeconfig', async () => {
  const run = (...flags: string[]) =>
    spawnSync(process.execPath, [coxswain(), 'control-plane', ...flags], { encoding: 'utf8', timeout: 60_000 });
  const foreign = path.join(directory, 'foreign');
  const text = 'apiVersion: v1\nkind: Config\nclusters: [{name: work, cluster: {server: "https://work"}}]\n';
  writeFileSync(foreign, text);
  expect(run(`--kubeconfig=${foreign}`)).toMatchObject({
    status: 2,
    stdout: '',
    stderr: /^error: .*choose another file\n$/,
  });
  expect(readFileSync(foreign, 'utf8')).toBe(text);
  expect(run('--controllers=no-such').stderr).toBe(
    'error: --controllers: "no-such" is not in the list of known controllers\n',
  );
  expect(run('--output=xml').stderr).toBe('error: --output: "xml" must be one of text, json\n');
  expect(run(`--kubeconfig=${directory}/none/there`).stderr).toBe(
    `error: --kubeconfig: directory ${directory}/none does not exist\n`,
  );
  expect(run(`--save=${directory}`).stderr).toBe(`error: --save: cannot write ${directory}: not a regular file\n`);
  expect(run('--containers=real').stderr).toContain('must be simulated or simulated-strict');
  const taken = createServer().listen(0, '127.0.0.1');
  await once(taken, 'listening');
  const { port } = taken.address() as AddressInfo;
  const refused = run(`--port=${port}`);
  taken.close();
  expect(refused.stderr).toContain(`error: --port: cannot listen on 127.0.0.1:${port}: `);
  expect(refused.status).toBe(2);
});
