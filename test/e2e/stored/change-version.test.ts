import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { removeTree } from '../../../pkg/base/files/file-tree.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import type { NodeList, PodList } from '../../../pkg/generated/types/core-v1.ts';
import { mustRun, runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { readManifest } from '../../../pkg/cluster/saved/open-cluster.ts';

/** Clusters that release 29933703 saved are upgraded and downgraded with their pods running. */
jest.setTimeout(900_000);

const project = path.resolve(__dirname, '../../..');
const cli = path.join(project, 'dist/coxswain/start.cjs');

let directory: string;
const stateFlag = (): string => `--state-dir=${directory}`;
const coxswain = (...args: readonly string[]): Promise<string> =>
  mustRun(process.execPath, [cli, ...args, stateFlag()]);
const kubectl = (args: readonly string[], input = ''): Promise<string> =>
  mustRun(process.execPath, [cli, 'kubectl', `--kubeconfig=${directory}/kubeconfig`, '--namespace=sample', ...args], {
    input,
  });

beforeEach(async () => {
  directory = mkdtempSync(path.join(tmpdir(), 'change-version-'));
  const images = path.join(project, '.coxswain/cache');
  if (existsSync(images))
    await mustRun('cp', ['-al', images, directory]).catch(() => removeTree(path.join(directory, 'cache')));
});
afterEach(async () => {
  const copy = path.join(directory, 'copy');
  if (existsSync(copy)) await mustRun(process.execPath, [cli, 'delete', `--state-dir=${copy}`]);
  await coxswain('delete');
  await removeTree(directory);
});

/** Returns the distinct versions of the API server and the kubelets. */
async function versions(): Promise<readonly unknown[]> {
  const { gitVersion } = JSON.parse(await kubectl(['get', '--raw=/version'])) as { readonly gitVersion: string };
  const { items } = JSON.parse(await kubectl(['get', 'nodes', '-o', 'json'])) as NodeList;
  return [...new Set([gitVersion, ...items.map(({ status }) => status?.nodeInfo?.kubeletVersion)])];
}

async function runningContainers(): Promise<readonly unknown[]> {
  const { items } = JSON.parse(
    await kubectl(['get', 'pods', '--field-selector=status.phase=Running', '-o', 'json']),
  ) as PodList;
  return items.flatMap(
    ({ status }) =>
      status?.containerStatuses?.map(({ containerID, restartCount }) => ({ containerID, restartCount })) ?? [],
  );
}

/** Starts an upgrade, and kills the command when it has finished the step on the first node. */
async function interruptUpgrade(): Promise<void> {
  const child = spawn(process.execPath, [cli, 'upgrade', '--kubernetes-version=1.37', stateFlag()], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  createInterface({ input: child.stdout }).on('line', (line) => {
    if (/m-k8s \(v1\.37\.0\).* s$/.test(line)) child.kill('SIGKILL');
  });
  expect(await once(child, 'close')).toEqual([null, 'SIGKILL']);
}

const taintRule = `apiVersion: resource.k8s.io/v1
kind: DeviceTaintRule
metadata: {name: broken}
spec: {deviceSelector: {driver: gpu.example.com}, taint: {key: broken, effect: NoSchedule}}
`;

const samples = ['cluster.tar', 'quick-cluster.tar'];

test.each(samples)('%s changes its Kubernetes version without restarting containers', async (name) => {
  const [port = 0] = await freePorts(1);
  const from = path.join(project, 'test/repository/releases/stores/29933703', name);
  await coxswain('create', '--reuse', '--preset=tutorial', `--from=${from}`, `--api-port=${port}`, '--offline');
  expect(await versions()).toEqual(['v1.36.2']);
  const containers = await runningContainers();
  expect(containers).not.toEqual([]);

  await interruptUpgrade();
  await coxswain('upgrade');
  expect(await versions()).toEqual(['v1.37.0']);
  expect(await runningContainers()).toEqual(containers);
  const kubelet = await mustRun(process.execPath, [cli, 'shell', stateFlag(), '--', 'kubelet', '--version']);
  expect(kubelet).toContain('Kubernetes v1.37.0');
  expect(await coxswain('status')).toContain('Kubernetes: v1.37.0');

  await kubectl(['create', '-f', '-'], taintRule);
  const file = path.join(directory, 'saved.tar');
  await coxswain('save', file);
  expect(await readManifest(file)).toMatchObject({ version: 8, kubernetesVersion: '1.37' });
  for (const args of [
    ['upgrade', stateFlag()],
    ['create', '--reuse', '--preset=tutorial', `--from=${file}`, `--state-dir=${directory}/copy`],
  ]) {
    const { code, stderr } = await runCommand(process.execPath, [cli, ...args, '--kubernetes-version=1.36']);
    expect([code, stderr]).toEqual([
      1,
      expect.stringContaining('DeviceTaintRule broken: 1.36 does not serve this kind'),
    ]);
  }
  expect(existsSync(path.join(directory, 'copy'))).toBe(false);
  expect(await versions()).toEqual(['v1.37.0']);

  await kubectl(['delete', '-f', '-'], taintRule);
  await coxswain('upgrade', '--kubernetes-version=1.36');
  expect(await versions()).toEqual(['v1.36.2']);
  expect(await runningContainers()).toEqual(containers);
  expect(await kubectl(['exec', 'deploy/web', '--', 'cat', '/data/note.txt'])).toContain('written before the save');
});
