import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

const hasFreezer = ['/sys/fs/cgroup/freezer', '/sys/fs/cgroup/cgroup.controllers'].some((file) => existsSync(file));

/** A group with the name of a lab's, in which one process writes a line to one file and then to another, again and again. */
const lab = `set -euo pipefail
root=$0 here=$1; . "$here/cgroups.sh"
group=coxswain-lab.saving.$$; make_cgroup "$group"; echo "$group" > "$root/cgroup"
srv=$root/nodes/w1-k8s/srv; mkdir -p "$srv" "$root/bin"; touch "$srv"/{a,b}
( join_cgroup "$group"; exec bash -c 'while :; do echo >> "$0/a"; echo >> "$0/b"; done' "$srv" ) & writer=$!
trap 'kill -KILL $writer; wait $writer 2> /dev/null || true; sweep_cgroups "$group"' EXIT
lines() { wc -l < "$1"; }
goes_on() { local before; before=$(lines "$srv/b"); for _ in {1..500}; do [ "$(lines "$srv/b")" = "$before" ] || return 0; sleep 0.01; done; return 1; }
goes_on
for i in 1 2 3; do
  "$here/save-disks.sh" "$root" "$root/copy$i" > /dev/null
  echo "ahead: $(( $(lines "$root/copy$i/w1-k8s/srv/a") - $(lines "$root/copy$i/w1-k8s/srv/b") ))"
done
goes_on; echo 'goes on'
# A copy that takes long, and is killed with the lab standing still.
printf '#!/bin/sh\\ntouch "%s/copying"; exec sleep 3\\n' "$root" > "$root/bin/cp"; chmod 755 "$root/bin/cp"
PATH=$root/bin:$PATH "$here/save-disks.sh" "$root" "$root/killed" > /dev/null & saving=$!
until [ -e "$root/copying" ]; do sleep 0.01; done
before=$(lines "$srv/b"); sleep 0.1; [ "$(lines "$srv/b")" = "$before" ] && echo 'stands still'
kill -KILL $saving; goes_on; echo 'goes on'`;

(process.getuid?.() === 0 && hasFreezer ? test : test.skip)(
  'a copy of disks is of one moment, and the lab goes on however it ends (needs root)',
  () => {
    const root = mkdtempSync(path.join(tmpdir(), 'save disks '));
    try {
      const { stdout, stderr } = spawnSync('bash', ['-c', lab, root, __dirname], { timeout: 60_000 });
      const [first, second, third, ...others] = stdout.toString().trim().split('\n');
      for (const line of [first, second, third])
        expect([line, stderr.toString()]).toEqual([expect.stringMatching(/^ahead: [01]$/), expect.anything()]);
      expect(others).toEqual(['goes on', 'stands still', 'goes on']);
    } finally {
      rmSync(root, { recursive: true, force: true });
    }
  },
  70_000,
);
