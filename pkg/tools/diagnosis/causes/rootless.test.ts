import { findingsOf, other, type Part, script, security } from '../../../../test/integration/diagnosis/scenario.ts';

const privileged = security({ privileged: true });
const asRoot = security({ privileged: true, runAsUser: 0 });
const withoutCgroups = other('nodes//a', { status: { conditions: [{ type: 'LimitsNotEnforced', status: 'True' }] } });

const explanationOf = async (log: string, parts: readonly Part[]): Promise<string | undefined> =>
  (await findingsOf(log, ...parts)).find(({ object }) => object === 'pods/app')?.explanation;

test.each<[string, RegExp, readonly Part[]]>([
  ['mount: /sys/fs/bpf: permission denied.', /cannot use eBPF/, [asRoot]],
  ['mount: permission denied (are you root?)', /cannot use eBPF/, [asRoot, script('mount -t bpf bpf /sys/fs/bpf')]],
  [
    "sysctl: error setting key 'vm.max_map_count': Permission denied",
    /cannot set a sysctl.*on the host/,
    [privileged, withoutCgroups],
  ],
  ["sh: can't create /proc/sys/vm/max_map_count: Permission denied", /cannot set a sysctl/, [asRoot]],
  ['mknod: /dev/loop0: Operation not permitted', /block or loop devices/, [asRoot]],
  ['mkdir /sys/fs/cgroup/docker: read-only file system', /It needs cgroups/, [privileged, withoutCgroups]],
])('a limit of rootless nodes explains "%s"', async (log, cause, parts) => {
  const explanation = await explanationOf(log, parts);
  expect(explanation).toMatch(cause);
  expect(explanation).not.toContain('Possibly related');
});

test.each<[string, readonly Part[]]>([
  ['mount: /sys/fs/bpf: permission denied.', [withoutCgroups]],
  ['mount: /sys/fs/bpf: permission denied.', [security({ privileged: true, runAsUser: 1000 }), withoutCgroups]],
  ['mkdir /sys/fs/cgroup/docker: read-only file system', [asRoot]],
  ['open /data/app.db: permission denied', [asRoot, withoutCgroups]],
])('the node is not blamed for "%s" (%#)', async (log, parts) => {
  expect(await explanationOf(log, parts)).not.toContain('rootless');
});
