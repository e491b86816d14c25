import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { coxswain, killProcesses, startProcess, stopProcess } from './test-process.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'control-plane-program-'));
beforeAll(() => void coxswain(), 120_000);
afterEach(killProcesses);
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const coreOf = (kubeconfig: string): CoreV1Api => {
  const config = new KubeConfig();
  config.loadFromFile(kubeconfig);
  return config.makeApiClient(CoreV1Api);
};

test("a client finds its way by the kubeconfig, which is nobody else's to read and gone at the end", async () => {
  const file = path.join(folder, 'kubeconfig');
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

test('with --exit-with-parent it ends after a parent that was killed', async () => {
  // The parent prints what the program prints, and holds its standard input.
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

test('what cannot work is refused in one line, and a file of somebody else stays as it is', async () => {
  const run = (...flags: string[]) =>
    spawnSync(process.execPath, [coxswain(), 'control-plane', ...flags], { encoding: 'utf8', timeout: 60_000 });
  const foreign = path.join(folder, 'foreign');
  const text = 'apiVersion: v1\nkind: Config\nclusters: [{name: work, cluster: {server: "https://work"}}]\n';
  writeFileSync(foreign, text);
  expect(run(`--kubeconfig=${foreign}`)).toMatchObject({
    status: 2,
    stdout: '',
    stderr: /^error: .*name another file\n$/,
  });
  expect(readFileSync(foreign, 'utf8')).toBe(text);
  expect(run('--controllers=no-such').stderr).toBe(
    'error: --controllers: "no-such" is not in the list of known controllers\n',
  );
  expect(run('--output=xml').stderr).toBe('error: --output: "xml" is none of text, json\n');
  expect(run(`--kubeconfig=${folder}/none/there`).stderr).toBe(
    `error: --kubeconfig: there is no folder ${folder}/none\n`,
  );
  const taken = createServer().listen(0, '127.0.0.1');
  await once(taken, 'listening');
  const { port } = taken.address() as AddressInfo;
  const refused = run(`--port=${port}`);
  taken.close();
  expect(refused.stderr).toContain(`error: --port: 127.0.0.1:${port} cannot be listened on: `);
  expect(refused.status).toBe(2);
});
