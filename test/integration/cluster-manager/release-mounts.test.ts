import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { installed, namespacesDriver, testWith, userNamespaces } from '../../../pkg/base/testing/host-features.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { isRoot } from '../../../pkg/cluster/host/user-namespace.ts';
import { linkTestRootfs } from '../../../pkg/cluster/rootfs/rootfs.fixture.ts';

const test = testWith(namespacesDriver, userNamespaces, installed('xz'), installed('setpriv'));

// Mounts below /tmp always count as needed.
const directory = mkdtempSync('/var/tmp/release-mounts-');
afterAll(() => rmSync(directory, { recursive: true }));

const script = `
const [module, root, disk] = process.argv.slice(1);
const command = ['--map-root-user', '--mount', 'sh', '-c', 'mount -t tmpfs disk "$0" && echo && exec cat', disk];
const child = require('child_process').spawn('unshare', command, { stdio: ['pipe', 'pipe', 'inherit'] });
const isMounted = () => require('fs').readFileSync('/proc/' + child.pid + '/mountinfo', 'utf8').includes(disk);
child.stdout.once('data', async () => {
  const before = isMounted();
  await require(module).releaseHostMounts(root, child.pid, [root]);
  console.log(JSON.stringify([before, isMounted()]));
  child.stdin.end();
});`;

test('a user without capabilities can release the mounts of a process in their user namespace', async () => {
  await linkTestRootfs(directory);
  const disk = path.join(directory, 'disk');
  mkdirSync(disk);
  // Root needs CAP_SETFCAP to map its own ID.
  const dropped = isRoot() ? ['--bounding-set=-all,+setfcap', '--inh-caps=-all'] : [];
  const args = [
    path.join(__dirname, '../../../pkg/cluster/drivers/namespaces/release-mounts.ts'),
    path.join(directory, 'sandbox'),
    disk,
  ];
  const output = await mustRun('setpriv', [...dropped, process.execPath, '-e', script, ...args]);
  expect(JSON.parse(output)).toEqual([true, false]);
}, 300_000);

const inOwnNamespace = `
const [module, root, disk] = process.argv.slice(1);
require('child_process').execFileSync('mount', ['-t', 'tmpfs', 'disk', disk]);
require(module).releaseHostMounts(root, process.pid, [root]).then(() => {
  process.stdout.write(require('fs').readFileSync('/proc/self/mountinfo'));
});`;

test("a process without its own mount namespace leaves the host's file systems mounted", async () => {
  const disk = path.join(directory, 'host-disk');
  mkdirSync(disk);
  const args = [
    path.join(__dirname, '../../../pkg/cluster/drivers/namespaces/release-mounts.ts'),
    path.join(directory, 'without-tools/sandbox'),
    disk,
  ];
  const command = [process.execPath, '-e', inOwnNamespace, ...args];
  expect(await mustRun('unshare', ['--map-root-user', '--mount', ...command])).toContain(disk);
});
