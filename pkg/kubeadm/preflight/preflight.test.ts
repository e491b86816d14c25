import { afterEach, describe, expect, test } from '@jest/globals';
import { joinSettings } from '../config/load.ts';
import { readDocuments } from '../config/read-documents.ts';
import type { Host } from '../node/host.ts';
import { testHostDefaults, createFixture, nodeOf, settingsOf, type NodeFixture } from '../testing/fixture.ts';
import { initChecks, isPrivilegedUser, joinChecks } from './checks.ts';
import { ignoredChecks, runChecks } from './run-checks.ts';

let fixture: NodeFixture | undefined;
afterEach(() => fixture?.remove());

async function hostChecks(host: Partial<Host> = {}): Promise<NodeFixture> {
  fixture = createFixture(host);
  await fixture.files.write('/proc/sys/net/ipv4/ip_forward', '1\n');
  await fixture.files.write('/sys/fs/cgroup/cgroup.controllers', 'cpuset cpu io memory pids\n');
  return fixture;
}

async function check(
  { context, lines }: NodeFixture,
  ignored: readonly string[] = [],
  resumed = false,
): Promise<string> {
  const settings = settingsOf();
  const { cluster, endpoint } = nodeOf(settings);
  const registration = settings.init.nodeRegistration;
  try {
    const checks = [isPrivilegedUser, ...initChecks(cluster, endpoint, { registration, resumed })];
    await runChecks(checks, context, ignoredChecks(ignored));
    return lines.join('\n');
  } catch (err) {
    return (err as Error).message;
  }
}

test('a node that passes all checks produces no output', async () => {
  expect(await check(await hostChecks())).toBe('');
});

describe('each failure is reported under the name of its check', () => {
  const files: readonly (readonly [string, string, string])[] = [
    [
      '/etc/kubernetes/manifests/kube-apiserver.yaml',
      'x',
      '[ERROR FileAvailable--etc-kubernetes-manifests-kube-apiserver.yaml]: /etc/kubernetes/manifests/kube-apiserver.yaml already exists',
    ],
    ['/var/lib/etcd/member/x', 'x', '[ERROR DirAvailable--var-lib-etcd]: /var/lib/etcd is not empty'],
    [
      '/proc/sys/net/ipv4/ip_forward',
      '0\n',
      '[ERROR FileContent--proc-sys-net-ipv4-ip_forward]: /proc/sys/net/ipv4/ip_forward contents are not set to 1',
    ],
    ['/sys/fs/cgroup/cgroup.controllers', 'cpu pids', '[ERROR SystemVerification]: missing required cgroups: memory'],
    ['/proc/swaps', 'Filename\n/dev/sda2 partition\n', '[WARNING Swap]: swap is enabled'],
  ];
  test.each(files)('%s', async (file, content, expected) => {
    const fit = await hostChecks();
    await fit.files.write(file, content);
    expect(await check(fit)).toContain(expected);
  });

  const hosts: readonly (readonly [string, Partial<Host>, string])[] = [
    ['a user', { isRoot: false }, '[ERROR IsPrivilegedUser]: user is not running as root'],
    ['a port', { isPortFree: (port) => Promise.resolve(port !== 10250) }, '[ERROR Port-10250]: Port 10250 is in use'],
    [
      'a runtime',
      { socketError: () => Promise.resolve('connect ENOENT') },
      '[ERROR CRI]: container runtime is not running: no response at unix:///run/containerd/containerd.sock (connect ENOENT)',
    ],
    [
      'little memory',
      { memoryBytes: 512 * 2 ** 20 },
      '[ERROR Mem]: the system RAM (512 MB) is less than the minimum 1700 MB',
    ],
    ['one processor', { cpuCount: 1 }, '[WARNING NumCPU]: the number of available CPUs 1 is less than the required 2'],
    [
      'a name',
      { lookupError: () => Promise.resolve('ENOTFOUND') },
      '[WARNING Hostname]: hostname "m-k8s" could not be reached',
    ],
    ['a program', { hasCommand: () => false }, '[ERROR FileExisting-kubelet]: kubelet not found in system path'],
  ];
  test.each(hosts)('%s', async (_, host, expected) => {
    expect(await check(await hostChecks(host))).toContain(expected);
  });
});

test('an ignored error becomes a warning, and check names are case-insensitive', async () => {
  const fit = await hostChecks({ isPortFree: (port) => Promise.resolve(port !== 10250) });
  expect(await check(fit, ['port-10250'])).toBe('\t[WARNING Port-10250]: Port 10250 is in use');
  expect(() => ignoredChecks(['all'], ['Swap'])).toThrow(`don't specify individual checks if 'all' is used`);
});

test('files from an interrupted run do not block its resumption', async () => {
  const fit = await hostChecks();
  await fit.files.write('/etc/kubernetes/manifests/etcd.yaml', 'x');
  expect(await check(fit)).toContain('run "kubeadm reset" to remove them');
  expect(await check(fit, [], true)).toBe('');
});

test('a node that has already joined gets a hint to reset', async () => {
  const fit = await hostChecks();
  const text = `apiVersion: kubeadm.k8s.io/v1beta4
kind: JoinConfiguration
discovery: {bootstrapToken: {token: abcdef.0123456789abcdef, apiServerEndpoint: "1.2.3.4:6443", unsafeSkipCAVerification: true}}
`;
  const join = joinSettings(readDocuments(Buffer.from(text), 'a.yaml'), testHostDefaults);
  await runChecks(joinChecks(join, false), fit.context, new Set());
  await fit.files.write('/etc/kubernetes/kubelet.conf', 'x');
  await expect(runChecks(joinChecks(join, false), fit.context, new Set())).rejects.toThrow(
    '[ERROR FileAvailable--etc-kubernetes-kubelet.conf]: /etc/kubernetes/kubelet.conf already exists',
  );
});
