import { spawnSync } from 'node:child_process';
import { rootNamespaces, testWith } from '../../pkg/base/testing/host-features.ts';

/** Runs a script in private namespaces that have a service named kubelet. */
function run(script: string): string {
  const setUp = `mount -t tmpfs t /run && mount -t tmpfs t /var/log && mount -t tmpfs t /sys/fs/cgroup
export PATH=${__dirname}/tools:$PATH
hello='while :; do echo "{\\"time\\":\\"$(date -u +%FT%T.000Z)\\",\\"msg\\":\\"hello\\"}"; echo more; sleep 0.2; done'
setsid -f ${__dirname}/supervise.sh /var/log/kubelet.log - bash -c "$hello"
until [ -s /var/log/kubelet.log ] && [ -s /run/services/kubelet/pid ]; do sleep 0.05; done
`;
  const flags = ['-m', '-p', '-f', '-n', '-u', '--kill-child', '--mount-proc', 'bash', '-c', `${setUp}${script}`];
  const { stdout, stderr } = spawnSync('unshare', flags);
  return `${stdout.toString()}${stderr.toString()}`;
}

const asRoot = testWith(rootNamespaces);

asRoot('systemctl and service stop, start and show a service', () => {
  const output = run(`systemctl is-active kubelet; systemctl stop kubelet; systemctl status kubelet; echo "code $?"
service kubelet start; service kubelet status | sed -n 3,4p; systemctl restart kubelet.service && systemctl is-active kubelet`);
  expect(output).toMatch(
    /^active\n● kubelet\.service\n[^]*Active: inactive \(dead\)[^]*code 3\n *Active: active \(running\) since .*\n *Main PID: \d+ \(kubelet\)\nactive\n$/,
  );
});

asRoot('systemctl show prints the properties of a service', () => {
  const output = run(`systemctl show kubelet --property ActiveState --value
systemctl show -p MainPID,SubState kubelet.service; systemctl stop kubelet; systemctl show --property=ActiveState -pSubState kubelet
systemctl show nothing -p LoadState`);
  expect(output).toMatch(
    /^active\nSubState=running\nMainPID=[1-9]\d*\nActiveState=inactive\nSubState=dead\nLoadState=not-found\n$/,
  );
});

asRoot('systemctl takes the flags and verbs that scripts use', () => {
  const output = run(`systemctl is-active --quiet kubelet && systemctl is-system-running && systemctl daemon-reexec
systemctl list-unit-files -t service; systemctl is-failed kubelet || echo not failed
systemctl kill -s KILL kubelet; until grep -o 'exited with code 137' /var/log/kubelet.log; do sleep 0.05; done
systemctl stop kubelet; systemctl try-restart kubelet; systemctl is-active kubelet`);
  expect(output).toMatch(
    /^running\nkubelet.service +enabled enabled\nactive\nnot failed\nexited with code 137\ninactive\n$/,
  );
});

asRoot("a service that is restarted from other namespaces runs in the node's", () => {
  const output = run(`SECRET=1 unshare -m -n systemctl restart kubelet; read -r pid _ < /run/services/kubelet/pid
for name in mnt net; do [ /proc/$pid/ns/$name -ef /proc/1/ns/$name ] && echo same $name; done; grep -c SECRET= /proc/$pid/environ`);
  expect(output).toBe('same mnt\nsame net\n0\n');
});

asRoot('a start of containerd lasts until it responds, and fails if it exits', () => {
  const output = run(`mkdir /run/bin; PATH=/run/bin:$PATH
printf '#!/bin/sh\\ntest -e /run/serving' > /run/bin/crictl; chmod +x /run/bin/crictl
setsid -f ${__dirname}/supervise.sh /var/log/containerd.log - sh -c 'sleep 0.5; [ ! -e /run/broken ] && touch /run/serving && exec sleep 99'
until [ -e /run/serving ]; do sleep 0.05; done; rm /run/serving; systemctl restart containerd && ls /run/serving
rm /run/serving; touch /run/broken; systemctl restart containerd 2>&1; echo $?`);
  expect(output).toMatch(/^\/run\/serving\nJob for containerd.service failed.*\n1\n$/);
});

asRoot('the kubelet gets the flags in /etc/default/kubelet', () => {
  const output = run(`mount -t tmpfs t /var/lib; mount -t tmpfs t /etc/default; mkdir /var/lib/kubelet /run/bin
echo 'KUBELET_KUBEADM_ARGS="--own"' > /var/lib/kubelet/kubeadm-flags.env; ln -s /bin/echo /run/bin/kubelet
for value in '--a --b=c<1' '"--a --b=c<1"'; do
  echo "KUBELET_EXTRA_ARGS=$value" > /etc/default/kubelet; PATH=/run/bin:$PATH ${__dirname}/kubelet.sh | grep -o -- '--own.*'
done`);
  expect(output).toBe('--own --a --b=c<1\n'.repeat(2));
});

asRoot('systemctl status explains why a service is activating', () => {
  // At first neither service is known, and the broken one is "activating (start)" or active until it exits.
  const status = (unit: string, why: string): string =>
    `until systemctl status ${unit} 2> /dev/null | sed -n 3p | grep 'activating (${why}'; do :; done`;
  const output = run(`setsid -f ${__dirname}/supervise.sh /var/log/early.log /run/never true
setsid -f ${__dirname}/supervise.sh /var/log/broken.log - bash -c 'exit 7'
${status('early', 'waiting')}; ${status('broken', 'auto-restart')}`);
  expect(output).toMatch(
    /^ *Active: activating \(waiting for its configuration\)\n *Active: activating \(auto-restart; exited with code 7 \d+s ago\)\n$/,
  );
});

asRoot('journalctl prints, follows and filters logs, and rejects invalid flags', () => {
  const line = /^\w{3} \d\d \d\d:\d\d:\d\d \S+ kubelet: /;
  expect(run('journalctl -u kubelet -n 1 --no-pager')).toMatch(line);
  expect(run('timeout 4 journalctl -fu kubelet -n 1').split('\n').length).toBeGreaterThan(3);
  expect(run('journalctl -xeu kubelet --since "1 hour ago" --until "10 min ago"')).toBe('');
  expect(run('journalctl -n kube-apiserver')).toContain("Failed to parse lines 'kube-apiserver'");
});

asRoot('poweroff waits for inhibitors before it stops the node', () => {
  const output = run(`touch /run/.ready; mkdir /run/shutdown-inhibitors; trap 'echo off; exit' TERM
( trap 'echo signaled; rm /run/shutdown-inhibitors/kubelet' PWR; echo $BASHPID > /run/shutdown-inhibitors/kubelet; while [ -e /run/shutdown-inhibitors/kubelet ]; do sleep 0.05; done ) &
until [ -s /run/shutdown-inhibitors/kubelet ]; do sleep 0.05; done
echo 999999 > /run/shutdown-inhibitors/gone
systemctl poweroff; wait`);
  // Two processes write the first two lines.
  expect(output).toMatch(/^(waiting for kubelet\nsignaled|signaled\nwaiting for kubelet)\noff\n$/);
  expect(run('shutdown -r now')).toContain('cannot reboot itself');
  expect(run('halt')).toContain('this is not a Coxswain node');
});

asRoot("unknown units and verbs get systemd's errors", () => {
  expect(run('systemctl status nothing 2>&1; echo $?')).toContain('Unit nothing.service could not be found.\n4');
  expect(run('service kube-apiserver start')).toContain('Unit kube-apiserver.service not found.');
  expect(run('systemctl damon-reload')).toContain('Unknown command verb damon-reload.');
});

asRoot('systemctl does not signal a process that reuses the PID of a killed service', () => {
  const output = run(`read -r supervisor _ < /run/services/kubelet/supervisor; read -r pid _ < /run/services/kubelet/pid
kill -KILL $supervisor $pid; while [ -d /proc/$supervisor ] || [ -d /proc/$pid ]; do sleep 0.01; done
sleep 50 & for file in supervisor pid; do sed -i "s/^[0-9]*/$!/" /run/services/kubelet/$file; done
systemctl is-active kubelet; systemctl stop kubelet; systemctl kill kubelet; kill -0 $! && echo "still running"`);
  expect(output).toBe('inactive\nstill running\n');
});

asRoot('sudo runs a command as root or as another user, and rejects unsupported options', () => {
  const output =
    run(`sudo A=1 sh -c 'echo $A $(id -un)'; sudo -u nobody id -un; sudo systemctl is-active kubelet; echo id -un | sudo -i
sudo --edit x; sudo nothing; sudo`);
  expect(output).toBe(`1 root
nobody
active
root
sudo: unsupported option '--edit'
sudo: nothing: command not found
sudo: no command given; "sudo -i" opens a shell
`);
});

asRoot('a service that outlived its supervisor is replaced, not duplicated', () => {
  const output = run(`read -r supervisor _ < /run/services/kubelet/supervisor; read -r pid _ < /run/services/kubelet/pid
kill -KILL $supervisor; while [ -d /proc/$supervisor ]; do sleep 0.01; done; kill -0 $pid && systemctl is-active kubelet
systemctl start kubelet; until [ "$(cut -d' ' -f1 /run/services/kubelet/pid)" != $pid ]; do sleep 0.01; done
[ -d /proc/$pid ] || echo replaced; systemctl is-active kubelet`);
  expect(output).toBe('active\nreplaced\nactive\n');
});

asRoot('systemctl restarts a service whose supervisor script has moved', () => {
  const output = run(`sed -i 's,/supervise.sh,/gone/supervise.sh,' /run/services/kubelet/command
systemctl restart kubelet && systemctl is-active kubelet`);
  expect(output).toBe('active\n');
});

asRoot("a service's log is rotated, and journalctl also reads the earlier lines", () => {
  const service =
    'yes $(printf %01000d 0) | head -c 11M; echo; echo before; until [ -e /run/go ]; do sleep 0.1; done; echo after';
  const output = run(`log=/var/log/noisy.log
setsid -f ${__dirname}/supervise.sh $log - bash -c '${service}; sleep 100'
until grep -qs earlier $log; do sleep 0.1; done; touch /run/go; until grep -q after $log; do sleep 0.1; done
stat -c %s $log.1; cat $log; journalctl -u noisy -o cat -g 'before|after'`);
  expect(output).toBe('10485760\nearlier lines are in /var/log/noisy.log.1\nafter\nbefore\nafter\n');
});
