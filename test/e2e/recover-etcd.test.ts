/** A cluster whose etcd has skipped a write, as releases up to 2.3.0 could. */
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { removeTree } from '../../pkg/base/files/file-tree.ts';
import { mustRun, runCommand } from '../../pkg/cluster/host/run-command.ts';
import { repository } from '../support/checkout.ts';

jest.setTimeout(900_000);

const cli = path.join(repository, 'dist/coxswain/start.cjs');
let home: string;
const options = () => ({ env: { XDG_STATE_HOME: home, KUBECONFIG: path.join(home, 'config') } });
const coxswain = (...args: string[]) => mustRun(process.execPath, [cli, ...args], options());

async function createConfigMap(name: string) {
  return Number(await coxswain('kubectl', 'create', 'configmap', name, '-o=jsonpath={.metadata.resourceVersion}'));
}

/** Damages the write of a ConfigMap in a log on the first node, and returns that file. */
async function damageLog(configMap: string) {
  const found = await mustRun('find', [home, '-path', '*/m-k8s/*/member/wal/*.wal']);
  const [file = ''] = found.trim().split('\n').sort();
  const bytes = readFileSync(file);
  const offset = bytes.indexOf(`/registry/configmaps/default/${configMap}`);
  expect(offset).toBeGreaterThan(0);
  writeFileSync(file, bytes.fill(0, offset, offset + 100));
  return file;
}

beforeEach(() => {
  home = mkdtempSync('/var/tmp/recover-etcd-');
});
afterEach(async () => {
  await coxswain('delete', '--all', '--force');
  await removeTree(home);
});

test.each([
  { flag: '--etcd-members=1', losesWrites: true },
  { flag: '--etcd-members=3', losesWrites: false },
  { flag: '--control-planes=3', losesWrites: false },
])('a cluster with $flag is recovered from a damaged log', async ({ flag, losesWrites }) => {
  await coxswain('create', '--offline', '--workers=0', '--disable=ingress,metrics-server', flag);
  await createConfigMap('before');
  await createConfigMap('skipped');
  const lastSeenRevision = await createConfigMap('after');
  await coxswain('stop', '--force');
  const log = await damageLog('skipped');
  const backup = log.replace('/member/', '/member.replaced/');

  if (losesWrites) {
    const { code, stderr } = await runCommand(process.execPath, [cli, 'start'], options());
    expect(code).toBe(1);
    expect(stderr).toMatch(/etcd's data is damaged.*\n.*"coxswain start --recover-etcd"/);
    expect(existsSync(backup)).toBe(false);
  }

  const report = await coxswain('start', '--recover-etcd');
  expect(report).toMatch(losesWrites ? /Lost log entries: at least \d+/ : /No write is lost/);
  expect(existsSync(backup)).toBe(true);
  const names = await coxswain('kubectl', 'get', 'configmaps', '-o=name');
  expect(names).toContain('configmap/before');
  expect(names.includes('configmap/after')).toBe(!losesWrites);
  expect(await createConfigMap('recovered')).toBeGreaterThan(lastSeenRevision + 1_000_000);
});

test('a container that has kept its task after a cancelled start does not block the recovery', async () => {
  await coxswain('create', '--offline', '--workers=0', '--disable=ingress,metrics-server', '--etcd-members=1');
  const onNode = (...command: string[]) => coxswain('shell', 'm-k8s', '--', ...command);
  await onNode('systemctl', 'stop', 'kubelet');
  const id = (await onNode('crictl', 'ps', '-q', '--name', 'kube-scheduler')).trim();
  await onNode('crictl', 'stop', id);
  await onNode('ctr', '-n', 'k8s.io', 'tasks', 'start', '--detach', '--null-io', id);
  await expect(onNode('crictl', 'rm', '--force', id)).rejects.toThrow('cannot delete running task');

  await coxswain('start', '--recover-etcd');
  expect(await onNode('ctr', '-n', 'k8s.io', 'tasks', 'list', '-q')).not.toContain(id);
  expect(await createConfigMap('recovered')).toBeGreaterThan(0);
});
