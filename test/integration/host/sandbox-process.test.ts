import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { installed, namespacesDriver, rootUser, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { rangesOf } from '../../../pkg/cluster/model/config/address-ranges.ts';
import { bootSandbox } from '../../../pkg/cluster/drivers/namespaces/boot.ts';
import { NamespaceDriver } from '../../../pkg/cluster/drivers/namespaces/namespace-driver.ts';
import { completeRecord, recordOfSandbox } from '../../../pkg/cluster/migrations/records.ts';
import { sandboxPid, nodePids, uplinkPid } from '../../../pkg/cluster/host/sandbox-process.ts';
import { completeSpec, plannedNodes } from '../../../pkg/cluster/model/settings/resolve.ts';

const deployDirectory = path.resolve(__dirname, '../../../deploy');
const scripts = path.join(deployDirectory, 'node');

let stateDirectory = '';
let root = '';
const unrelatedProcesses: ChildProcess[] = [];

/** Starts an unrelated process with the name of one of the cluster's. */
function unrelatedProcess(name: string): number {
  const process = spawn('sleep', ['60'], { argv0: name });
  unrelatedProcesses.push(process);
  return process.pid ?? 0;
}
const isAlive = (pid: number): boolean =>
  existsSync(`/proc/${pid}`) && /^State:\s+[^Z]/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));

beforeEach(() => {
  stateDirectory = temporaryDirectory('lab-process-');
  root = path.join(stateDirectory, 'sandbox');
  mkdirSync(path.join(root, 'nodes/m-k8s'), { recursive: true });
});
afterEach(() => {
  for (const process of unrelatedProcesses.splice(0)) process.kill();
});

test('processes that reuse the PIDs in the state files after a reboot are left alone', async () => {
  const [first, uplink] = [unrelatedProcess('tini-static'), unrelatedProcess('slirp4netns')];
  writeFileSync(path.join(root, 'cgroup'), 'coxswain-lab.0123abcd.77\n');
  writeFileSync(path.join(root, 'pid'), `${first}\n`);
  writeFileSync(path.join(root, 'nodes/m-k8s/pid'), '1\n');
  writeFileSync(path.join(root, 'uplink.pid'), `${uplink}\n`);
  expect([sandboxPid(root), nodePids(root, 'm-k8s'), uplinkPid(root)]).toEqual([undefined, undefined, undefined]);
  const driver = new NamespaceDriver({ stateDirectory, deployDirectory, bundle: '', spec: completeSpec({}) });
  expect(driver.nodes()).toEqual([]);
  writeFileSync(path.join(root, 'host-port'), '7443');
  writeFileSync(path.join(root, 'nodes.json'), JSON.stringify(plannedNodes({})));
  const { spec } = completeRecord(stateDirectory, must(recordOfSandbox(stateDirectory), 'the directory has nodes'));
  expect(spec.apiPort).toBe(7443); // The previous port is kept.
  await driver.down({ purge: false });
  expect([first, uplink].map(isAlive)).toEqual([true, true]);
  expect(existsSync(root)).toBe(false);
});

testWith(rootUser, namespacesDriver, installed('tini-static'))(
  '"down" kills a sandbox whose start was interrupted before it wrote its PID file',
  async () => {
    await bootSandbox({ root, scripts }, { gateway: '192.168.1.1', ranges: rangesOf({}) });
    const pid = sandboxPid(root) ?? 0;
    expect(readFileSync(`/proc/${pid}/comm`, 'utf8')).toBe('tini-static\n');
    rmSync(path.join(root, 'pid'));
    expect(sandboxPid(root)).toBeUndefined();
    await new NamespaceDriver({ stateDirectory, deployDirectory, bundle: '', spec: completeSpec({}) }).down({
      purge: false,
    });
    expect(isAlive(pid)).toBe(false);
  },
  30_000,
);
