import { installed, namespacesDriver, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { Toolbox } from '../../../pkg/cluster/host/toolbox.ts';
import { linkTestRootfs } from '../../../pkg/cluster/rootfs/rootfs.fixture.ts';

const test = testWith(namespacesDriver, installed('xz'));

const directory = temporaryDirectory('programs-');
const shell = (script: string): Promise<string> => new Toolbox(directory).mustRun(['sh', '-ec', script]);
beforeAll(() => linkTestRootfs(directory), 300_000);

test('every program has its libraries, although some dependencies are not installed', async () => {
  const script = 'for file in /usr/bin/* /usr/sbin/*; do ldd $file 2>&1 | sed -n "s|=> not found|for $file|p"; done';
  expect(await shell(script)).toBe('');
}, 120_000);

test("nodes have containerd 2, and the programs of kind's nodes that pods call", async () => {
  expect(await shell('containerd --version')).toMatch(/ v?2\.\d+/);
  expect(await shell('mount.nfs -V; mount.nfs4 -V; modprobe -V; ethtool --version')).toMatch(
    /mount\.nfs:[^]*mount\.nfs4:[^]*kmod[^]*ethtool/,
  );
  expect(await shell('TZ=Asia/Seoul date +%z')).toBe('+0900\n');
});

test('nodes have the tools of administration courses, or say what to use instead', async () => {
  await shell('nano --version; strace -V; lsof -v; route -n; arp -n');
  expect(await shell('netstat -nplt')).toContain('PID/Program name');
  await expect(shell('ssh')).rejects.toThrow('coxswain shell NODE');
});
