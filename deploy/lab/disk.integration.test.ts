import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/**
 * Two machines on a host that has a disk of its own at /home and runs them from below /mnt, in a mount namespace of this
 * test. $2 prepares that host further.
 */
const lab = `set -euo pipefail
export work=$0 code=/mnt/coxswain/deploy/lab state=$0/state
mkdir -p "$work"/{home,mnt/coxswain/deploy/lab,state}
mount --bind "$work/mnt" /mnt; mount --bind "$1" "$code"; mount -t tmpfs home /home; echo "the host's" > /home/kept
eval "$2"
touch "$work/state/hosts"; "$code/lab-up.sh" "$state"
lab() { nsenter -t "$(< "$work/state/pid")" -m -n -p -u -i -- "$@"; }
trap 'kill -KILL "$(< "$work/state/pid")"; . "$code/cgroups.sh"; sweep_cgroups "$(< "$work/state/cgroup")"' EXIT
boot() { lab "$code/join.sh" "$code/node-up.sh" "$state" "$1" "$2"; }
on() { local pid; pid=$(< "$work/state/nodes/$1/pid"); shift; lab nsenter -t "$pid" -m -n -p -u -i -- "$code/join.sh" sh -c "$*"; }
if [ -e "$work/uplinked" ]; then echo 0 > "$work/state/uplink.pid"; fi
boot w1-k8s 192.168.1.101; boot w2-k8s 192.168.1.102
`;

const folders = ['/disk-test', '/home/disk-test', '/tmp/disk-test', '/usr/local/disk-test', '/mnt/disk-test'];
const isRoot = process.getuid?.() === 0;
const canBoot = isRoot && spawnSync('sh', ['-c', 'command -v tini-static && unshare -n true']).status === 0;

function run(script: string, prepare = ''): string {
  const work = mkdtempSync(path.join(tmpdir(), 'disk-'));
  // A copy: a machine that could write to the checkout would do it no harm.
  const scripts = path.join(work, 'scripts');
  cpSync(__dirname, scripts, { recursive: true });
  const args = ['-m', '--propagation', 'private', 'bash', '-c', lab + script, work, scripts, prepare];
  try {
    const { stdout, stderr } = spawnSync('unshare', args, { timeout: 50_000 });
    return String(stdout) + String(stderr);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

(canBoot ? test : test.skip)(
  'what a machine writes to any folder stays on it, also when its power goes (needs root)',
  () => {
    const script = `
on w1-k8s 'for f in ${folders.join(' ')}; do mkdir $f; done; echo changed > /home/kept'
lab kill -KILL "$(< "$work/state/nodes/w1-k8s/pid")"; boot w1-k8s 192.168.1.101
echo w1 $(on w1-k8s 'ls -d ${folders.join(' ')}; cat /home/kept')
echo w2 $(on w2-k8s 'ls -d ${folders.join(' ')} 2> /dev/null; cat /home/kept')
echo host $(ls -d ${folders.join(' ')} 2> /dev/null) $(cat /home/kept)
cat "$work"/state/nodes/*/notice`;
    expect(run(script)).toBe(`w1 ${folders.toSorted().join(' ')} changed\nw2 the host's\nhost the host's\n`);
  },
  60_000,
);

/** What a container in a container in a container may have: the kernel lays no overlay over two others. */
const layeredRoot = `
cd "$work"; mkdir 1 2 changes1 changes2 work1 work2
mount -t overlay 1 -o lowerdir=/,upperdir=$work/changes1,workdir=$work/work1 1
mount -t overlay 2 -o lowerdir=$work/1,upperdir=$work/changes2,workdir=$work/work2 2
for f in /dev /proc /sys /run /etc /usr "$work" /mnt /home; do mount --rbind "$f" "$work/2$f"; done
cd 2; pivot_root . .; umount -l .`;

(canBoot ? test : test.skip)(
  'a host whose folders bear no overlay lends them to its machines, which say so (needs root)',
  () => {
    const script = `
on w1-k8s 'mkdir /disk-test; touch /etc/disk-test'
echo host $(ls -d /disk-test /etc/disk-test 2> /dev/null); cat "$work/state/nodes/w1-k8s/notice"`;
    expect(run(script, layeredRoot)).toBe(
      "host /disk-test\nwrites to this host's own folders, except for /etc, /var/lib, /var/log /srv: no overlay can lie over them\n",
    );
  },
  60_000,
);

(canBoot ? test : test.skip)(
  "with an uplink, a machine sees neither the host's homes nor its keys, but the lab that lies there, and cannot write to it (needs root)",
  () => {
    const script = `
on w1-k8s 'cat /home/kept /etc/ssh/id 2> /dev/null; ls -A /home /home/ann'
on w1-k8s 'touch "$code/new" 2> /dev/null; test -x "$code/supervise.sh" && echo own > /home/new'
lab kill -KILL "$(< "$work/state/nodes/w1-k8s/pid")"; boot w1-k8s 192.168.1.101; on w1-k8s 'cat /home/new'
echo host $(ls /home); test ! -e "$code/new" && cat "$work"/state/nodes/*/notice`;
    // The checkout and the state of the lab lie in the home of a user, in folders whose names need quoting.
    const prepare = `code="/home/ann/it's [my], project/deploy/lab" state="/home/ann/lab's [state], too"
mkdir -p "$code" "$state" "$work/ssh" /etc/ssh; mount --bind "$1" "$code"; mount --bind "$work/state" "$state"
echo key > "$work/ssh/id"; mount --bind "$work/ssh" /etc/ssh; echo key > /home/ann/key; touch "$work/uplinked"`;
    expect(run(script, prepare)).toBe("/home:\nann\n\n/home/ann:\nit's [my], project\nown\nhost ann kept\n");
  },
  60_000,
);
