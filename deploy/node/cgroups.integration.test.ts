import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { linkTestRootfs } from '../../pkg/cluster/rootfs/rootfs.fixture.ts';

const isRoot = process.getuid?.() === 0;
const controller = existsSync('/sys/fs/cgroup')
  ? readdirSync('/sys/fs/cgroup').find((name) => name === 'cpu')
  : undefined;
const canMakeGroups = isRoot && controller !== undefined;

(canMakeGroups ? test : test.skip)('a lab that is starting keeps its groups while another sweeps (needs root)', () => {
  const starting = spawn('sleep', ['30'], { argv0: 'lab-up.sh' });
  const tree = `/sys/fs/cgroup/${controller}/coxswain-lab.${starting.pid}`;
  mkdirSync(tree);
  try {
    const sweep = (): void => {
      spawnSync('bash', ['-c', '. "$0"; sweep_cgroups', path.join(__dirname, 'cgroups.sh')]);
    };
    sweep();
    expect(existsSync(tree)).toBe(true);
  } finally {
    starting.kill();
    if (existsSync(tree)) rmdirSync(tree);
  }
});

/** Where cgroup2 is mounted, alone or beside the controllers of v1. */
const unified = ['/sys/fs/cgroup', '/sys/fs/cgroup/unified'].find((folder) =>
  existsSync(path.join(folder, 'cgroup.controllers')),
);

/** A lab with one machine and a service on it, where a group of this test's own is the root of the only cgroup2 tree. */
const unifiedLab = `set -euo pipefail
work=$0 here=$1 group=$2
if [ -z "\${3:-}" ]; then
  mkdir "$group"; echo $$ > "$group/cgroup.procs"
  exec unshare -C -m --propagation private -- bash -c "$BASH_EXECUTION_STRING" "$work" "$here" "$group" inside
fi
mount -t cgroup2 cgroup2 /sys/fs/cgroup
touch "$work/hosts"; "$here/lab-up.sh" "$work"
lab() { nsenter -t "$(< "$work/pid")" -m -n -p -u -i -- "$@"; }
machine() { lab nsenter -t "$(< "$work/nodes/w1-k8s/pid")" -m -n -p -u -i -- "$here/join.sh" "$@"; }
boot() { lab "$here/join.sh" "$here/node-up.sh" "$work" w1-k8s 192.168.1.101; }
boot
machine setsid -f "$here/supervise.sh" /var/log/hello.log - sleep 100
until machine test -s /run/services/hello/pid; do :; done
machine sh -c 'cd /sys/fs/cgroup; find . -type d | sort | xargs; grep -h ^0: /proc/1/cgroup /proc/$(cut -d" " -f1 /run/services/hello/pid)/cgroup'
lab kill -KILL "$(< "$work/nodes/w1-k8s/pid")"; boot
machine sh -c 'cd /sys/fs/cgroup; find . -type d | sort | xargs'
kill -KILL "$(< "$work/pid")"; . "$here/cgroups.sh"; sweep_cgroups "$(< "$work/cgroup")"
cd /sys/fs/cgroup; find . -type d | sort | xargs`;

(isRoot && unified !== undefined ? test : test.skip)(
  'with cgroup2 alone, what runs is in leaves, a machine boots again, and nothing stays (needs root)',
  async () => {
    const work = mkdtempSync(path.join(tmpdir(), 'cgroups-'));
    await linkTestRootfs(work);
    mkdirSync(path.join(work, 'lab'));
    const group = path.join(unified ?? '', path.basename(work));
    try {
      const { stdout, stderr } = spawnSync('bash', ['-c', unifiedLab, `${work}/lab`, __dirname, group], {
        timeout: 60_000,
      });
      expect([stderr.toString(), ...stdout.toString().trim().split('\n')]).toEqual([
        '',
        '. ./init ./system.slice ./system.slice/hello.service',
        '0::/init',
        '0::/system.slice/hello.service',
        '. ./init',
        '. ./init',
      ]);
    } finally {
      spawnSync('find', [group, '-depth', '-type', 'd', '-exec', 'rmdir', '{}', '+']);
      rmSync(work, { recursive: true, force: true });
    }
  },
  300_000,
);
