import { spawnSync } from 'node:child_process';

/** Runs a script on a machine of its own, with a service called kubelet. */
function run(script: string): string {
  const setUp = `mount -t tmpfs t /run && mount -t tmpfs t /var/log && mount -t tmpfs t /sys/fs/cgroup
export PATH=${__dirname}/tools:$PATH
hello='while :; do echo "{\\"time\\":\\"$(date -u +%FT%T.000Z)\\",\\"msg\\":\\"hello\\"}"; echo more; sleep 0.2; done'
setsid -f ${__dirname}/supervise.sh /var/log/kubelet.log - bash -c "$hello"
until [ -s /var/log/kubelet.log ]; do sleep 0.05; done
`;
  const flags = ['-m', '-p', '-f', '-n', '-u', '--kill-child', '--mount-proc', 'bash', '-c', `${setUp}${script}`];
  const { stdout, stderr } = spawnSync('unshare', flags);
  return `${stdout.toString()}${stderr.toString()}`;
}

const asRoot = process.getuid?.() === 0 ? test : test.skip;

asRoot('systemctl and service stop, start and show a service (needs root)', () => {
  const said = run(`systemctl is-active kubelet; systemctl stop kubelet; systemctl status kubelet; echo "code $?"
service kubelet start; service kubelet status | sed -n 3,4p; systemctl restart kubelet.service && systemctl is-active kubelet`);
  expect(said).toMatch(
    /^active\n● kubelet\.service\n[^]*Active: inactive \(dead\)[^]*code 3\n *Active: active \(running\) since .*\n *Main PID: \d+ \(kubelet\)\nactive\n$/,
  );
});

asRoot('systemctl gives scripts the properties of a service (needs root)', () => {
  const said = run(`systemctl show kubelet --property ActiveState --value
systemctl show -p MainPID,SubState kubelet.service; systemctl stop kubelet; systemctl show --property=ActiveState -pSubState kubelet
systemctl show nothing -p LoadState`);
  expect(said).toMatch(
    /^active\nSubState=running\nMainPID=[1-9]\d*\nActiveState=inactive\nSubState=dead\nLoadState=not-found\n$/,
  );
});

asRoot('systemctl says why a service does not run yet (needs root)', () => {
  // At first neither service is known, and the broken one is "activating (start)" or active between its start and its end.
  const status = (unit: string, why: string): string =>
    `until systemctl status ${unit} 2> /dev/null | sed -n 3p | grep 'activating (${why}'; do :; done`;
  const said = run(`setsid -f ${__dirname}/supervise.sh /var/log/early.log /run/never true
setsid -f ${__dirname}/supervise.sh /var/log/broken.log - bash -c 'exit 7'
${status('early', 'waits')}; ${status('broken', 'auto-restart')}`);
  expect(said).toMatch(
    /^ *Active: activating \(waits for its settings\)\n *Active: activating \(auto-restart; ended with code 7 \d+s ago\)\n$/,
  );
});

asRoot('journalctl shows the last lines, follows, and says what it cannot do (needs root)', () => {
  const line = /^\w{3} \d\d \d\d:\d\d:\d\d \S+ kubelet: /;
  expect(run('journalctl -u kubelet -n 1 --no-pager')).toMatch(line);
  expect(run('timeout 4 journalctl -fu kubelet -n 1').split('\n').length).toBeGreaterThan(3);
  expect(run('journalctl -xeu kubelet --since "1 hour ago" --until "10 min ago"')).toBe('');
  expect(run('journalctl -n kube-apiserver')).toContain("Failed to parse lines 'kube-apiserver'");
});

asRoot('poweroff waits for whoever asked for it, then ends the machine (needs root)', () => {
  const said = run(`touch /run/.ready; mkdir /run/shutdown-inhibitors; trap 'echo off; exit' TERM
( trap 'echo told; rm /run/shutdown-inhibitors/kubelet' PWR; echo $BASHPID > /run/shutdown-inhibitors/kubelet; while [ -e /run/shutdown-inhibitors/kubelet ]; do sleep 0.05; done ) &
until [ -s /run/shutdown-inhibitors/kubelet ]; do sleep 0.05; done
echo 999999 > /run/shutdown-inhibitors/gone
systemctl poweroff; wait`);
  // Two processes write the first two lines.
  expect(said).toMatch(/^(waiting for kubelet\ntold|told\nwaiting for kubelet)\noff\n$/);
  expect(run('shutdown -r now')).toContain('does not boot by itself');
  expect(run('halt')).toContain('this is not a machine of the lab');
});

asRoot('what is no service is told as systemd tells it (needs root)', () => {
  expect(run('systemctl status nothing 2>&1; echo $?')).toContain('Unit nothing.service could not be found.\n4');
  expect(run('service kube-apiserver start')).toContain('Unit kube-apiserver.service not found.');
  expect(run('systemctl damon-reload')).toContain('Unknown command verb damon-reload.');
});

asRoot('a service whose supervisor was killed does not lend its number to a stranger (needs root)', () => {
  const said = run(`read -r supervisor _ < /run/services/kubelet/supervisor; read -r pid _ < /run/services/kubelet/pid
kill -KILL $supervisor $pid; while [ -d /proc/$supervisor ] || [ -d /proc/$pid ]; do sleep 0.01; done
sleep 50 & for file in supervisor pid; do sed -i "s/^[0-9]*/$!/" /run/services/kubelet/$file; done
systemctl is-active kubelet; systemctl stop kubelet; systemctl kill kubelet; kill -0 $! && echo "the stranger lives"`);
  expect(said).toBe('inactive\nthe stranger lives\n');
});

asRoot('sudo runs a command as root or as another user, and says what it cannot do (needs root)', () => {
  const said =
    run(`sudo A=1 sh -c 'echo $A $(id -un)'; sudo -u nobody id -un; sudo systemctl is-active kubelet; echo id -un | sudo -i
sudo --edit x; sudo nothing; sudo`);
  expect(said).toBe(`1 root
nobody
active
root
sudo: the lab does not know '--edit'
sudo: nothing: command not found
sudo: which command? "sudo -i" opens a shell
`);
});

asRoot('a service that outlived its supervisor is replaced, not doubled (needs root)', () => {
  const said = run(`read -r supervisor _ < /run/services/kubelet/supervisor; read -r pid _ < /run/services/kubelet/pid
kill -KILL $supervisor; while [ -d /proc/$supervisor ]; do sleep 0.01; done; kill -0 $pid && systemctl is-active kubelet
systemctl start kubelet; until [ "$(cut -d' ' -f1 /run/services/kubelet/pid)" != $pid ]; do sleep 0.01; done
[ -d /proc/$pid ] || echo replaced; systemctl is-active kubelet`);
  expect(said).toBe('active\nreplaced\nactive\n');
});
