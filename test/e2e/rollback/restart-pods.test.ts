/** What a test sees of a checkpoint with --restart-pods. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { removeTree } from '../../../pkg/base/files/file-tree.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { pods } from '../../../pkg/client/resources.ts';
import { mustRun } from '../../../pkg/host/run-command.ts';
import { connectToKubeconfig } from '../../robustness/rollback/tested-cluster.ts';
import { cli } from '../../support/checkout.ts';

jest.setTimeout(600_000);

const manifests = path.join(__dirname, '../../robustness/rollback/restarted-pods.yaml');
const traces = ['/trace', '/disk/trace', '/memory/trace', '/dev/shm/trace'];

let home: string;
let client: ApiClient;

const environment = () => ({ XDG_STATE_HOME: home, KUBECONFIG: path.join(home, 'config'), COXSWAIN_OFFLINE: '1' });
const coxswain = (...args: string[]) => mustRun(process.execPath, [cli, ...args], { env: environment() });
const start = (...args: string[]) =>
  spawn(process.execPath, [cli, ...args], { env: { ...process.env, ...environment() } });
const inPod = (pod: string, script: string) => coxswain('kubectl', 'exec', pod, '--', 'sh', '-c', script);
const waitForPods = (...names: string[]) =>
  coxswain('kubectl', 'wait', '--for=condition=Ready', '--timeout=200s', 'pods', ...names);

async function describePod(name: string) {
  const { status } = await client.get(pods, { namespace: 'default', name });
  const { restartCount, containerID, lastState } = status?.containerStatuses?.[0] ?? {};
  return { address: status?.podIP, restartCount, containerID, lastState };
}

async function expectCheckpointFiles() {
  const script = `wget -qO- http://db; ls ${traces.join(' ')}; cat /disk/index.html /color`;
  expect(await inPod('app', script)).toBe('prepared\nblue');
  expect(await coxswain('kubectl', 'logs', 'app')).toBe('starting\n');
}

describe.each([
  { type: 'quick', flags: ['--quick'] },
  { type: 'kubeadm', flags: ['--workers=1'] },
  { type: 'Docker runtime', flags: ['--workers=0', '--runtime=docker'] },
])('a $type cluster', ({ flags }) => {
  let saved: Awaited<ReturnType<typeof describePod>>;

  beforeAll(async () => {
    home = mkdtempSync('/var/tmp/restart-pods-');
    await coxswain('create', ...flags);
    client = connectToKubeconfig(await coxswain('kubeconfig'));
    await coxswain('kubectl', 'apply', '-f', manifests);
    await waitForPods('--all');
    await inPod('app', `touch ${traces.join(' ')}`);
    saved = await describePod('app');
    await coxswain('checkpoint', '--restart-pods');
  });
  afterAll(async () => {
    await coxswain('delete', '--all', '--force');
    await removeTree(home);
    client.close();
  });

  test('starts the first test with new containers', expectCheckpointFiles);

  test('restarts pods in their sandboxes, and keeps the one with the label', async () => {
    const kept = await describePod('kept');
    await inPod('app', `touch ${traces.join(' ')}; echo error > /proc/1/fd/1`);
    await inPod('db', 'echo row > /data/index.html');
    await coxswain('kubectl', 'patch', 'configmap', 'app', '--patch={"data":{"color":"red"}}');
    await coxswain('rollback');
    await expectCheckpointFiles();
    expect(await describePod('app')).toEqual({ ...saved, containerID: expect.any(String), lastState: {} });
    expect(await describePod('kept')).toEqual(kept);
  });

  test('keeps an idle port-forward', async () => {
    const forward = start('kubectl', 'port-forward', 'service/app', ':80');
    try {
      const address = /127\.0\.0\.1:\d+/.exec(String(await once(forward.stdout, 'data')))?.[0];
      await coxswain('rollback');
      expect(await (await fetch(`http://${address}`)).text()).toBe('prepared\n');
    } finally {
      forward.kill();
    }
  });

  test('starts its pods after a rollback was killed, and can repeat it', async () => {
    const { metadata } = await client.get(pods, { namespace: 'default', name: 'app' });
    const rollback = start('rollback');
    const query = { namespace: 'default', resourceVersion: metadata.resourceVersion };
    for await (const { object } of client.watch(pods, query, { signal: AbortSignal.timeout(60_000) })) {
      if (JSON.stringify(object).includes('"phase":"Pending"')) break;
    }
    rollback.kill('SIGKILL');
    await waitForPods('db');
    await coxswain('rollback');
    await expectCheckpointFiles();
  });

  test('brings deleted pods back with their restart counts', async () => {
    await coxswain('kubectl', 'delete', '-f', manifests, '--wait=false');
    await coxswain('rollback');
    await expectCheckpointFiles();
    expect((await describePod('app')).restartCount).toBe(saved.restartCount);
  });
});
