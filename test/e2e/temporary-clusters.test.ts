// The lifetime of temporary clusters, with real nodes and real signals.
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { must } from '../../pkg/base/assert.ts';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { until } from '../../pkg/base/testing/until.ts';
import { allPids, readValue } from '../../pkg/cluster/host/proc.ts';
import { mustRun } from '../../pkg/cluster/host/run-command.ts';
import { repository } from '../repository/docs/code-blocks.ts';
import { cli } from '../support/checkout.ts';

const directory = temporaryDirectory('temporary-');
const clusters = path.join(directory, 'coxswain/clusters');
const env = { ...process.env, XDG_STATE_HOME: directory };
const coxswain = (...args: string[]): Promise<string> => mustRun(process.execPath, [cli, ...args], { env });
let owner: ChildProcessWithoutNullStreams | undefined;

/** Starts Node.js in its own process group, and returns the first line of its output that contains `marker`. */
async function startOwner(args: readonly string[], marker: string): Promise<string> {
  owner = spawn(process.execPath, args, { cwd: repository, env, detached: true });
  let errors = '';
  owner.stderr.on('data', (chunk: Buffer) => (errors += chunk.toString()));
  for await (const line of createInterface({ input: owner.stdout })) {
    if (line.includes(marker)) return line;
  }
  throw new Error(`the process exited before it printed "${marker}": ${errors}`);
}

async function expectNothingLeft(): Promise<void> {
  const processes = (): readonly string[] =>
    allPids()
      .map((pid) => readValue(`/proc/${pid}/cmdline`))
      .filter((command) => command.includes(clusters));
  const options = { timeoutMs: 120_000, intervalMs: 500, details: () => processes().join('\n') };
  await until('the cluster and its reaper have exited', () => processes().length === 0, options);
  expect(readdirSync(clusters)).toEqual([]);
}

afterEach(() => void owner?.kill('SIGKILL'));

const library = `process.stdin.resume();
  require('coxswain')
    .startCluster({ temporary: true, quick: true, onProgress: console.log })
    .then(() => console.log('resolved'));`;

test.each([
  ['SIGKILL', 'ok images'],
  ['SIGINT', 'ok nodes'],
  ['SIGKILL', 'resolved'],
])('a cluster ends when its process group gets %s after "%s"', async (signal, marker) => {
  await startOwner(['-e', library], marker);
  process.kill(-must(owner?.pid, 'the owner has started'), signal);
  await expectNothingLeft();
});

test('a process that never calls stop() exits, and its cluster ends', async () => {
  await startOwner(['-e', library], 'resolved');
  owner?.stdin.end();
  await expectNothingLeft();
});

test.each(['--quick', '--workers=0'])('create %s keeps its CA over a reset, and ends with its input', async (flag) => {
  const line = await startOwner([cli, 'create', flag, '--exit-with-parent', '--output=json'], '');
  const { name, kubeconfig } = JSON.parse(line) as { readonly name: string; readonly kubeconfig: string };
  const copy = path.join(directory, 'kubeconfig');
  copyFileSync(kubeconfig, copy);
  await coxswain('reset', name);
  expect(await coxswain('kubectl', `--kubeconfig=${copy}`, 'get', 'nodes', '--output=name')).toBe('node/m-k8s\n');
  const command = must(owner, 'the owner has started');
  command.stdin.end();
  expect(await once(command, 'exit')).toEqual([0, null]);
  expect(readdirSync(clusters)).toEqual([]);
  await expectNothingLeft();
});

test("neither nodes nor containers sync the host's file system, and the cluster starts again", async () => {
  const line = await startOwner([cli, 'create', '--quick', '--exit-with-parent', '--output=json'], '');
  const { name, kubeconfig } = JSON.parse(line) as { readonly name: string; readonly kubeconfig: string };
  await coxswain('stop', name);
  await coxswain('start', name);
  await coxswain('kubectl', `--kubeconfig=${kubeconfig}`, 'run', 'web', '--image=nginx');
  await coxswain('kubectl', `--kubeconfig=${kubeconfig}`, 'wait', '--for=condition=Ready', 'pod/web');
  const mounts = await coxswain('shell', `--name=${name}`, 'm-k8s', '--', 'grep', '^overlay ', '/proc/mounts');
  expect(mounts).toContain('/rootfs ');
  expect(mounts.split('\n').filter((mount) => / rw,/.test(mount) && !mount.includes('volatile'))).toEqual([]);
  expect(readdirSync(path.join(clusters, name, 'sandbox'))).not.toContain('synced');
  owner?.stdin.end();
  await expectNothingLeft();
});
