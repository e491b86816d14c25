/** A running cluster holds on to nothing of the host's, and only its own directory can stop it. */
import { mkdtempSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { removeTree } from '../../../pkg/base/files/file-tree.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';

jest.setTimeout(600_000);

const cli = path.resolve(__dirname, '../../../dist/coxswain/start.cjs');

/** The cluster has outbound access, so that slirp4netns runs, but its network namespace leads nowhere. */
const script = `set -euo pipefail
coxswain() { "$0" "$CLI" "$@"; }
ip link set lo up
mount "--make-r$1" /
mkdir "$XDG_STATE_HOME/disk" "$XDG_STATE_HOME/src"
mount -t tmpfs "disk-$$" "$XDG_STATE_HOME/disk"
trap 'coxswain delete --all --force > /dev/null' EXIT
coxswain create a --quick --offline=false --mount "$XDG_STATE_HOME/src:/src" > /dev/null
umount "$XDG_STATE_HOME/disk"
echo "users of the disk: $(grep -ls "disk-$$" /proc/[0-9]*/mountinfo | wc -l)"
touch "$XDG_STATE_HOME/src/file"
coxswain shell m-k8s ls /src

cd "$XDG_STATE_HOME/coxswain/clusters"
mkdir -p copy/sandbox
cp a/coxswain-cluster.json copy/
find a/sandbox -maxdepth 1 -type f -exec cp {} copy/sandbox/ \\;
coxswain delete copy > /dev/null
coxswain kubectl get nodes -o name`;

test.each(['shared', 'private'])('on a host with %s mounts', async (propagation) => {
  const home = mkdtempSync('/var/tmp/host-ownership-');
  const env = { CLI: cli, XDG_STATE_HOME: home, KUBECONFIG: path.join(home, 'config') };
  try {
    const args = ['--mount', '--net', 'bash', '-c', script, process.execPath, propagation];
    expect(await mustRun('unshare', args, { env })).toBe('users of the disk: 0\nfile\nnode/m-k8s\n');
    expect(readdirSync(path.join(home, 'coxswain/clusters'))).toEqual([]);
  } finally {
    await removeTree(home);
  }
});
