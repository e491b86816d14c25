import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { hostFeature, namespacesDriver, rootUser, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { linkTestRootfs } from '../../../pkg/cluster/rootfs/rootfs.fixture.ts';
import { freezeCgroup, sweepCgroups, thawCgroup } from '../../../pkg/cluster/host/cgroups.ts';

const repository = path.resolve(__dirname, '../../..');
const controller = existsSync('/sys/fs/cgroup')
  ? readdirSync('/sys/fs/cgroup').find((name) => name === 'cpu')
  : undefined;

testWith(
  rootUser,
  namespacesDriver,
  hostFeature('cgroup v1', controller !== undefined),
)('a sweep keeps the cgroup of a sandbox that is starting', async () => {
  const starting = spawn('sleep', ['300']);
  const tree = `/sys/fs/cgroup/${controller}/coxswain-lab.0123abcd.${starting.pid}`;
  mkdirSync(tree);
  try {
    await sweepCgroups();
    expect(existsSync(tree)).toBe(true);
    starting.kill();
    await once(starting, 'exit');
    await sweepCgroups();
    expect(existsSync(tree)).toBe(false);
  } finally {
    starting.kill();
    if (existsSync(tree)) rmdirSync(tree);
  }
});

test('a sweep keeps the cgroups of a sandbox that runs in another PID namespace (cgroup v1)', async () => {
  const root = temporaryDirectory('cgroups-');
  const name = 'coxswain-lab.0123abcd.99999999';
  const [count, leaf] = [`${root}/pids/${name}/pids.current`, `${root}/memory/${name}/kubepods`];
  for (const directory of [path.dirname(count), leaf]) mkdirSync(directory, { recursive: true });
  writeFileSync(`${root}/memory/tasks`, '');
  writeFileSync(count, '40\n');
  await sweepCgroups(undefined, root);
  expect(existsSync(leaf)).toBe(true);
  rmSync(count);
  await sweepCgroups(undefined, root);
  expect(existsSync(leaf)).toBe(false);
});

testWith(
  rootUser,
  namespacesDriver,
  hostFeature('the cgroup v1 freezer', existsSync('/sys/fs/cgroup/freezer')),
)('a container that runc left frozen is killed with its sandbox (cgroup v1)', async () => {
  const name = `coxswain-lab.4567abcd.${process.pid}`;
  const container = `/sys/fs/cgroup/freezer/${name}/container`;
  const frozen = spawn('sleep', ['300']);
  const exit = once(frozen, 'exit');
  mkdirSync(container, { recursive: true });
  try {
    writeFileSync(`${container}/cgroup.procs`, String(frozen.pid));
    await freezeCgroup(`${name}/container`);
    await sweepCgroups(name);
    expect(await exit).toEqual([null, 'SIGKILL']);
    expect(existsSync(path.dirname(container))).toBe(false);
  } finally {
    frozen.kill('SIGKILL');
    if (existsSync(container)) thawCgroup(`${name}/container`);
  }
});

/** The mount point of cgroup v2, which may be next to the v1 hierarchies. */
const unified = ['/sys/fs/cgroup', '/sys/fs/cgroup/unified'].find((directory) =>
  existsSync(path.join(directory, 'cgroup.controllers')),
);

/** Boots a node with one service, in a cgroup namespace in which cgroup v2 is the only hierarchy. */
const unifiedSandbox = `set -euo pipefail
work=$0 here=$1 group=$2
if [ -z "\${3:-}" ]; then
  mkdir "$group"; echo $$ > "$group/cgroup.procs"
  exec unshare -C -m --propagation private -- bash -c "$BASH_EXECUTION_STRING" "$work" "$here" "$group" inside
fi
mount -t cgroup2 cgroup2 /sys/fs/cgroup
sandbox() { node test/support/sandbox.ts "$1" "$work" "\${@:2}"; }
touch "$work/hosts"; sandbox start
in_sandbox() { nsenter -t "$(< "$work/pid")" -m -n -p -u -i -- "$@"; }
on_node() { in_sandbox nsenter -t "$(< "$work/nodes/w1-k8s/pid")" -m -n -p -u -i -- "$here/join.sh" "$@"; }
boot() { sandbox boot-node w1-k8s 192.168.1.101 "$@"; }
boot sleep 100
until on_node test -s /run/services/single-node/pid; do :; done
on_node sh -c 'cd /sys/fs/cgroup; find . -type d | sort | xargs; grep -h ^0: /proc/1/cgroup /proc/$(cut -d" " -f1 /run/services/single-node/pid)/cgroup'
pid=$(< "$work/nodes/w1-k8s/pid"); in_sandbox kill -KILL $pid; while in_sandbox test -e /proc/$pid; do :; done; boot
on_node sh -c 'cd /sys/fs/cgroup; find . -type d | sort | xargs'
sandbox stop
cd /sys/fs/cgroup; find . -type d | sort | xargs`;

testWith(rootUser, namespacesDriver, hostFeature('cgroup v2', unified !== undefined))(
  'with only cgroup v2, processes run in leaf cgroups, a node can reboot, and no cgroup remains',
  async () => {
    const work = temporaryDirectory('cgroups-');
    await linkTestRootfs(work);
    mkdirSync(path.join(work, 'sandbox'));
    const group = path.join(unified ?? '', path.basename(work));
    try {
      const { stdout, stderr } = spawnSync(
        'bash',
        ['-c', unifiedSandbox, `${work}/sandbox`, path.join(repository, 'deploy/node'), group],
        {
          cwd: repository,
          timeout: 240_000,
        },
      );
      expect([stderr.toString(), ...stdout.toString().trim().split('\n')]).toEqual([
        '',
        '. ./init ./system.slice ./system.slice/single-node.service',
        '0::/init',
        '0::/system.slice/single-node.service',
        '. ./init',
        '. ./init',
      ]);
    } finally {
      spawnSync('find', [group, '-depth', '-type', 'd', '-exec', 'rmdir', '{}', '+']);
    }
  },
  300_000,
);
