// Runs the commands that need no container engine as a Windows user does, with the build of the current directory.
// windows.sh runs this under Wine.
import assert from 'node:assert/strict';
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';

const command = path.resolve('deploy/package/command.cjs');
// Windows user names often have a space.
const home = mkdtempSync(path.join(tmpdir(), 'new user '));
const bin = path.join(home, 'bin');
process.env['USERPROFILE'] = home;
process.env['PATH'] = `${bin};${process.env['PATH']}`;
const say = (line: string): boolean => process.stdout.write(`${line}\n`);

function start(args: readonly string[]): ChildProcessWithoutNullStreams {
  say(`> coxswain ${args.join(' ')}`);
  return spawn(process.execPath, [command, ...args], { cwd: home });
}

/** Returns what the process has printed, once it has exited with the expected code. */
async function finish(child: ChildProcessWithoutNullStreams, { input = '', code = 0 } = {}): Promise<string> {
  // A command that reads no input may have exited already.
  child.stdin.on('error', () => undefined).end(input);
  const [stdout, stderr, [actual]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  assert.equal(actual, code, `exit code ${actual}: ${stdout}${stderr}`);
  return stdout + stderr;
}

const coxswain = (words: string, options?: Parameters<typeof finish>[1]): Promise<string> =>
  finish(start(words.split(' ')), options);

function batch(line: string): Promise<string> {
  say(`> ${line}`);
  return finish(spawn(line, { cwd: home, shell: true }));
}

function writeLines(name: string, ...lines: readonly string[]): void {
  mkdirSync(path.dirname(path.join(home, name)), { recursive: true });
  writeFileSync(path.join(home, name), lines.map((line) => `${line}\r\n`).join(''));
}

async function waitFor(expected: RegExp, probe: () => Promise<string>): Promise<void> {
  const deadline = Date.now() + 300_000;
  for (let last = ''; !expected.test((last = await probe().catch(String))); await delay(1000))
    if (Date.now() > deadline) throw new Error(`expected ${expected}, and got: ${last}`);
}

async function withControlPlane(flags: string, work: () => Promise<void>): Promise<void> {
  const server = start(`control-plane --output=json --exit-with-parent ${flags}`.split(' '));
  const errors = text(server.stderr);
  const { value: line } = await createInterface(server.stdout)[Symbol.asyncIterator]().next();
  if (typeof line !== 'string') throw new Error(await errors);
  const { kubeconfig } = JSON.parse(line) as { readonly kubeconfig: string };
  process.env['KUBECONFIG'] = kubeconfig;
  await work().finally(() => server.stdin.end());
  delete process.env['KUBECONFIG'];
  assert.deepEqual(await once(server, 'exit'), [0, null], await errors);
  assert.ok(!existsSync(kubeconfig));
}

async function checkKubectl(): Promise<void> {
  const deployment = await coxswain('kubectl create deployment web --image=nginx --dry-run=client -o yaml');
  writeLines('app/base/web.yaml', ...deployment.split('\n'));
  writeLines('app/base/kustomization.yaml', 'resources: [web.yaml]');
  writeLines('app/test/kustomization.yaml', 'resources: [../base]', 'namePrefix: test-');
  assert.match(await coxswain('kubectl apply -f .\\app\\base\\web.yaml'), /web created/);
  assert.match(await coxswain('kubectl apply -f -', { input: deployment }), /web (unchanged|configured)/);
  assert.match(await coxswain('kubectl apply -k app\\test'), /test-web created/);
  assert.match(await finish(start(['kubectl', 'kustomize', path.join(home, 'app', 'test')])), /name: test-web/);
  await coxswain('kubectl rollout status deployment web --timeout=5m');
  assert.match(await coxswain('kubectl get -f app\\b*\\w*.yaml'), /^web /m);
  assert.match(await coxswain('kubectl create configmap files --from-file=app\\base\\web.yaml -o yaml'), / web.yaml:/);
  await coxswain('kubectl config set-context --current --namespace=kube-system');
  assert.match(await coxswain('kubectl config view --minify'), /namespace: kube-system/);
  await coxswain('kubectl config set-context --current --namespace=default');
  writeLines('bin/editor.cmd', `@"${process.execPath}" "%~dp0editor.cjs" %1`);
  writeLines(
    'bin/editor.cjs',
    "const [fs, file] = [require('fs'), process.argv[2]];",
    "fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('replicas: 1', 'replicas: 2'));",
  );
  process.env['KUBE_EDITOR'] = 'editor';
  assert.match(await coxswain('kubectl edit deployment web'), /web edited/);
  assert.match(await coxswain('kubectl diff -f app\\base\\web.yaml', { code: 1 }), /^\+ +replicas: 1/m);
}

async function checkPlugins(): Promise<void> {
  copyFileSync(process.execPath, path.join(bin, 'kubectl-js.exe'));
  assert.equal(await coxswain('kubectl js -p 1+1'), '2\n');
  writeLines('bin/kubectl-names.cmd', '@"%KUBECTL_PATH%" get %1 -o name');
  assert.match(await coxswain('kubectl names deployments'), /deployment.apps\/web/);
  assert.match(await coxswain('kubectl plugin list'), /kubectl-js.exe\n.*kubectl-names.cmd\n$/);
}

async function checkEtcd(): Promise<void> {
  for (const request of ['put key value', 'get key']) {
    const etcd = start(['etcd', '--data-dir=etcd\\data']);
    etcd.stderr.resume();
    await waitFor(/^OK|^value/m, () => coxswain(`etcdctl ${request}`)).finally(() => etcd.kill());
    await once(etcd, 'exit');
  }
}

async function checkCommands(): Promise<void> {
  assert.match(await coxswain('--help'), /Usage: coxswain COMMAND/);
  assert.match(await coxswain('doctor', { code: 1 }), /neither Docker nor Podman is running/);
  await coxswain('kind --install bin');
  assert.match(await batch('kind get clusters'), /No kind clusters found/);
  await withControlPlane('--nodes=2 --containers=simulated --save=state.bin', async () => {
    await checkKubectl();
    await checkPlugins();
    await coxswain('kubectl run stuck --image=nginx --overrides={"spec":{"nodeSelector":{"disk":"ssd"}}}');
    assert.match(await coxswain('diagnose', { code: 1 }), /stuck[^]*disk/);
  });
  await withControlPlane('--state=state.bin', async () => {
    assert.equal(await coxswain('kubectl get deployment web -o jsonpath={.spec.replicas}'), '2');
    const assets = (await coxswain('envtest-assets')).trim();
    assert.match(await batch(`"${assets}\\kubectl" get deployments`), /test-web/);
  });
  await checkEtcd();
}

async function main(): Promise<void> {
  try {
    assert.equal(process.platform, 'win32');
    await checkCommands();
    rmSync(home, { recursive: true });
  } catch (err) {
    say(`FAILED in ${home}: ${String(err)}`);
    process.exitCode = 1;
  }
  process.exit();
}

void main();
