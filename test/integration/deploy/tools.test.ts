import { spawnSync } from 'node:child_process';
import { symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { startScript } from '../../../pkg/cluster/drivers/namespaces/start-script.ts';
import { rootNamespaces, testWith } from '../../../pkg/base/testing/host-features.ts';
import { shellQuote } from '../../../pkg/base/shell/quote.ts';
import { serviceUnitText } from '../../../pkg/cluster/model/config/service-unit.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { bundleProgram } from '../../support/bundle-program.ts';

const bin = temporaryDirectory('node-bin-');
beforeAll(() => {
  const entryPoints = [path.join(__dirname, '../../support/node-services.ts')];
  bundleProgram({ entryPoints, outfile: path.join(bin, 'coxswain.cjs') });
  symlinkSync(path.resolve(__dirname, '../../../deploy/node'), path.join(bin, 'scripts'));
  symlinkSync('scripts/tools/service', path.join(bin, 'service'));
  for (const name of ['systemctl', 'journalctl', 'boot-services']) {
    writeFileSync(path.join(bin, name), startScript(bin, name), { mode: 0o755 });
  }
});

/**
 * Runs a script in private namespaces that have booted with the kubelet's unit. The kubelet records its arguments. The
 * script can use these functions:
 *
 *     unit FILE LINE...  writes a [Service] section below /etc/systemd/system
 *     reach UNIT STATE   waits for a substate
 *     flags              restarts the kubelet, and prints its arguments
 *     boot               kills the processes of this PID namespace, and boots again
 */
function run(script: string): string {
  const setUp = `exec 2>&1; set -e; [ $$ = 1 ]
for directory in /run /var/log /var/lib /sys/fs/cgroup; do mount -t tmpfs t $directory; done
for directory in /etc /usr/lib /usr/bin; do
  mkdir -p /run/disk$directory/{upper,work}
  mount -t overlay t -o lowerdir=$directory,upperdir=/run/disk$directory/upper,workdir=/run/disk$directory/work $directory
done
for directory in /etc/systemd /etc/default /usr/lib/systemd; do mkdir -p $directory; mount -t tmpfs t $directory; done
set +e
program() { rm -f /usr/bin/$1; printf '#!/bin/bash\\n%s\\n' "$2" > /usr/bin/$1; chmod +x /usr/bin/$1; }
unit() { printf '%s\\n' '[Service]' "\${@:2}" | install -D /dev/stdin /etc/systemd/system/$1; }
reach() { until [ "$(systemctl show -P SubState $1)" = $2 ]; do sleep 0.02; done; }
written() { until [ -s $1 ]; do sleep 0.02; done; }
flags() { rm /run/flags; systemctl restart kubelet && written /run/flags && cat /run/flags; }
boot() { kill -KILL -1 2> /dev/null; rm -rf /run/{services,systemd,flags}; boot-services kubelet '' "$@"; }
program kubelet 'echo hello; { printf "<%s>" "$@"; echo; } > /run/new; mv /run/new /run/flags; while sleep 0.2; do echo more; done'
mkdir /var/lib/kubelet; echo 'KUBELET_KUBEADM_ARGS="--own"' > /var/lib/kubelet/kubeadm-flags.env
boot; written /run/flags; written /run/services/kubelet/job
`;
  const flags = [
    '-m',
    '-p',
    '-f',
    '-n',
    '-u',
    '--kill-child',
    '--mount-proc',
    'bash',
    '--norc',
    '-c',
    `${setUp}${script}`,
  ];
  const env = { HOME: bin, PATH: `${bin}:${bin}/scripts/tools:${process.env['PATH']}` };
  const { stdout, stderr } = spawnSync('unshare', flags, { env, timeout: 60_000, killSignal: 'SIGKILL' });
  return `${stdout.toString()}${stderr.toString()}`;
}

const asRoot = testWith(rootNamespaces);

asRoot('systemctl and service stop, start and show a service', () => {
  const output = run(`systemctl is-active kubelet; systemctl stop kubelet; systemctl status kubelet; echo "code $?"
service kubelet start; service kubelet status | grep -E 'Active|PID'; systemctl restart kubelet.service && systemctl is-active kubelet`);
  expect(output).toMatch(
    /^active\n○ kubelet\.service - [^]*Active: inactive \(dead\)[^]*code 3\n *Active: active \(running\) since .*\n *Main PID: \d+ \(\S*\)\nactive\n$/,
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
systemctl list-unit-files -t service --no-legend 'kube*'; systemctl is-failed kubelet || echo not failed
systemctl kill -s KILL kubelet; until grep -o 'code=killed, status=9/KILL' /var/log/kubelet.log; do sleep 0.05; done
systemctl stop kubelet; systemctl try-restart kubelet; systemctl is-active kubelet`);
  expect(output).toMatch(
    /^running\nkubelet.service +enabled\nactive\nnot failed\ncode=killed, status=9\/KILL\ninactive\n$/,
  );
});

asRoot("a service that is restarted from other namespaces runs in the node's", () => {
  const output = run(`SECRET=1 unshare -m -n systemctl restart kubelet; read -r pid _ < /run/services/kubelet/pid
for name in mnt net; do [ /proc/$pid/ns/$name -ef /proc/1/ns/$name ] && echo same $name; done; grep -c SECRET= /proc/$pid/environ`);
  expect(output).toBe('same mnt\nsame net\n0\n');
});

asRoot('a start of containerd lasts until it responds, and fails if it exits', () => {
  const output = run(`program crictl false
program containerd 'sleep 0.3; [ ! -e /run/broken ] && touch /run/serving && echo containerd successfully booted && sleep 99'
boot containerd ''
until [ -e /run/serving ]; do sleep 0.05; done; rm /run/serving; systemctl restart containerd && ls /run/serving
rm /run/serving; touch /run/broken; systemctl restart containerd 2>&1; echo $?`);
  expect(output).toMatch(/^\/run\/serving\nJob for containerd.service failed.*\nSee .*\n1\n$/);
});

asRoot('journalctl prints, follows and filters logs, and rejects invalid flags', () => {
  const line = /^\w{3} \d\d \d\d:\d\d:\d\d \S+ kubelet: /;
  expect(run('journalctl -u kubelet -n 1 --no-pager')).toMatch(line);
  expect(run('head -n 2 <(journalctl -fu kubelet -n 0 -o cat)')).toBe('more\nmore\n');
  expect(run('sed -i "1i earlier hello" /var/log/kubelet.log; journalctl -b -o cat -g hello')).toBe('hello\n');
  expect(run('journalctl -xeu kubelet --since "1 hour ago" --until "10 min ago"')).toBe('-- No entries --\n');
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
systemctl is-active kubelet; systemctl stop kubelet; systemctl kill kubelet 2> /dev/null; kill -0 $! && echo "still running"`);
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

asRoot.each([
  'systemctl --user restart kubelet',
  'systemctl reboot',
  'systemctl daemon-reload kubelet',
  'systemctl kill -s NOTHING kubelet',
  'systemctl enable nothing',
  'systemctl start kubelet.socket',
  'service kubelet stop --nothing',
  'journalctl -k',
  'journalctl -b -1',
  'journalctl kubelet',
])('"%s" fails with a message, and leaves the kubelet running', (command) => {
  expect(run(`${command} || systemctl is-active kubelet`)).toMatch(/.\nactive\n$/);
});

asRoot("reload restarts the node's own services, and needs ExecReload for others", () => {
  const output = run(`rm /run/flags; systemctl reload kubelet && written /run/flags && echo restarted
unit new.service 'ExecStart=sleep 99'; systemctl start --now new; systemctl reload new; echo $?
unit new.service.d/20.conf 'ExecReload=kill $MAINPID'; systemctl daemon-reload; systemctl reload new; reach new dead; echo $?`);
  expect(output).toMatch(/^restarted\n.*reload is not applicable.*\n3\n0\n$/);
});

asRoot('a service can restart itself', () => {
  const output = run(`program again '[ ! -e /run/first ] || echo second > /run/second
mkdir /run/first && systemctl restart new; sleep 99'
unit new.service ExecStart=again; systemctl --no-block start new; written /run/second; systemctl is-active new`);
  expect(output).toBe('active\n');
});

asRoot("a service's log is rotated, and journalctl also reads the earlier lines", () => {
  const service =
    'yes $(printf %01000d 0) | head -c 11M; echo; echo before; until [ -e /run/go ]; do sleep 0.1; done; echo after';
  const output = run(`log=/var/log/noisy.log
program noisy '${service}; sleep 100'; unit noisy.service ExecStart=noisy; systemctl start noisy
until grep -qs earlier $log; do sleep 0.1; done; touch /run/go; until grep -q after $log; do sleep 0.1; done
stat -c %s $log.1; cat $log; journalctl -u noisy -o cat -g 'before|after'`);
  expect(output).toBe('10485760\nearlier lines are in /var/log/noisy.log.1\nafter\nbefore\nafter\n');
});

describe('unit files', () => {
  const extraFlags = "flags | sed 's/.*<--own>//'";

  asRoot('a drop-in takes effect after daemon-reload, and until then there is a warning', () => {
    const output = run(`unit kubelet.service.d/20.conf 'Environment="KUBELET_EXTRA_ARGS=--a --b"'
${extraFlags}; systemctl show -P NeedDaemonReload kubelet; systemctl daemon-reload; ${extraFlags}
systemctl cat kubelet | grep '^# /'`);
    expect(output.split('\n')).toEqual([
      expect.stringMatching(/^Warning: .* changed on disk. Run 'systemctl daemon-reload'/),
      '',
      'yes',
      '<--a><--b>',
      '# /usr/lib/systemd/system/kubelet.service',
      '# /usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf',
      '# /etc/systemd/system/kubelet.service.d/20.conf',
      '',
    ]);
  });

  asRoot("the manual's drop-in adds a flag", () => {
    const example = blockOf('docs/administration.md', 'systemctl daemon-reload');
    expect(run(`rm /run/flags; ${example}\nwritten /run/flags; cat /run/flags`)).toMatch(/^<.*<--max-pods=42>\n$/);
  });

  asRoot('drop-ins apply in the order of their names, and one in /etc hides its namesake', () => {
    const output =
      run(`unit kubelet.service.d/05.conf ExecStart= 'ExecStart=/usr/bin/kubelet early $KUBELET_CONFIG_ARGS'
systemctl daemon-reload; flags | grep -c early
echo '[Service]' | systemctl edit -q --stdin --drop-in=10-kubeadm kubelet; flags
systemctl revert -q kubelet; flags | grep -c own`);
    expect(output).toBe('0\n<early>\n1\n');
  });

  asRoot('an environment file overrides Environment=, and needs no reload', () => {
    const output = run(`unit kubelet.service.d/20.conf Environment=KUBELET_EXTRA_ARGS=--unit; systemctl daemon-reload
for value in '--a --b=c<1%' '"--a --b=c<1%"' $'--a \\\\\\n --b="c<1%"' $'"--a\\n--b=c<1%"\\n# KUBELET_EXTRA_ARGS='; do
  echo "KUBELET_EXTRA_ARGS=$value" > /etc/default/kubelet; ${extraFlags}
done
echo 'export KUBELET_EXTRA_ARGS=--a' > /etc/default/kubelet; ${extraFlags}`);
    expect(output).toMatch(/^(<--a><--b=c<1%>\n){4}Ignoring invalid environment assignment 'export .*\n<--unit>\n$/);
  });

  asRoot('a command line is expanded as by systemd, and not by a shell', () => {
    const lines = [
      `Environment="TWO='a b' c" ONE=1`,
      'ExecStart=',
      'ExecStart=kubelet $TWO ${TWO} x${ONE}y x$ONE $NONE ${NONE} \\',
      '# a comment',
      '  $$ONE "d e" * %n 5%% >f',
    ];
    const output = run(`unit kubelet.service.d/20.conf ${lines.map(shellQuote).join(' ')}
systemctl daemon-reload; NONE=caller flags`);
    expect(output).toBe("<a b><c><'a b' c><x1y><x$ONE><><$ONE><d e><*><kubelet.service><5%><>f>\n");
  });

  asRoot('a generated unit passes on any argument, once its file exists', () => {
    const words = ['', 'a b', '{"c":"\\n"}', "'", '$HOME', '${HOME}', '%n', 'd\ne', ';', 'é', '\\'];
    const text = serviceUnitText({ name: 'single-node', condition: '/run/go', command: ['kubelet', ...words] });
    const output = run(`rm /run/flags; echo ${shellQuote(text)} > /etc/systemd/system/single-node.service
systemctl start single-node
touch /run/go; written /run/flags; cat /run/flags`);
    expect(output).toBe(`single-node.service will start once /run/go exists.\n<${words.join('><')}>\n`);
  });

  asRoot('a wrong program is reported as 203/EXEC, and a start does not wait for RestartSec', () => {
    const output = run(`unit kubelet.service.d/20.conf ExecStart= ExecStart=/usr/bin/kubelett RestartSec=1h
systemctl daemon-reload; systemctl restart kubelet; echo "restart $?"; systemctl status kubelet; echo "status $?"
cp /usr/bin/kubelet{,t}; systemctl start kubelet; systemctl is-active kubelet`);
    expect(output).toMatch(/^restart 0\n[^]*status 3\nactive\n$/);
    expect(output).toContain('Active: activating (auto-restart) (Result: exit-code)');
    expect(output).toContain('ExecStart=/usr/bin/kubelett (code=exited, status=203/EXEC)');
    expect(output).toContain('Failed at step EXEC spawning /usr/bin/kubelett: No such file or directory');
  });

  asRoot.each([
    ['ExecStart=/bin/true', /more than one ExecStart=[^]*has a bad unit file setting.\n1\nactive\n$/],
    ['EnvironmentFile=/nothing', /unavailable resources[^]*\n1\nactivating\n$/],
    ['ExecStartPre=/bin/false', /control process exited[^]*\n1\nactivating\n$/],
    ['ExecStartPre=-/bin/false', /^0\nactive\n$/],
    ['MemoryMax=1G', /20.conf:2: MemoryMax=1G is not supported[^]*has a bad unit file setting.\n1\nactive\n$/],
  ])('a restart with %s', (line, expected) => {
    const output = run(`unit kubelet.service.d/20.conf '${line}' RestartSec=1h; systemctl daemon-reload 2> /dev/null
systemctl restart kubelet; echo $?; systemctl is-active kubelet`);
    expect(output).toMatch(expected);
  });

  asRoot.each([
    ['User=nobody', /^65534 65534 65534 nobody 0022\n$/],
    ['User=1234 Group=daemon SupplementaryGroups=bin UMask=0077', /^1234 1 1 2 +0077\n$/],
    ['User=nobody ExecStart= ExecStart=+who', /^0 0 /],
    ['User=missing', /Failed at step USER spawning who: there is no user missing/],
    ['Group=missing', /Failed at step GROUP spawning who: there is no group missing/],
  ])('a service with %s', (lines, expected) => {
    const output = run(`program who 'echo "ids: $(id -u) $(id -g) $(id -G) $USER $(umask)"'
unit who.service Type=oneshot ExecStart=who ${lines}; systemctl start who 2> /dev/null
sed -n 's/^ids: //p; /Failed at/p' /var/log/who.log`);
    expect(output).toMatch(expected);
  });

  asRoot('a service does not run as root if a switch of the user has no effect', () => {
    const output = run(`program setpriv 'exec "\${@:4}"'
unit who.service Type=oneshot ExecStart=id User=nobody; systemctl start who; cat /var/log/who.log`);
    expect(output).toMatch(/Failed at step USER spawning id: the node lacks these IDs[^]*status=217\/USER/);
    expect(output).not.toContain('uid=0');
  });

  asRoot('a service starts after the services that it requires, also at a boot, and not if they fail', () => {
    const output = run(`program first 'sleep 0.3; echo first >> /run/order; [ ! -e /run/fail ]'
program second 'echo second >> /run/order'
unit z.service Type=oneshot ExecStart=first [Install] WantedBy=multi-user.target
unit a.service Type=oneshot ExecStart=second [Unit] Requires=z.service After=z.service [Install] WantedBy=multi-user.target
systemctl start a; systemctl enable -q a z; boot; written /run/services/a/job
touch /run/fail; systemctl start a; cat /run/order`);
    expect(output).toMatch(
      /^Job for a.service failed because a required unit[^]*\nfirst\nsecond\nfirst\nsecond\nfirst\n$/,
    );
  });

  asRoot.each([
    ['ExecStart=false', 'failed', 0],
    ['ExecStart=false Restart=on-failure RestartSec=0 StartLimitInterval=1h', 'failed', 5],
    ['ExecStart=true Restart=on-failure', 'dead', 0],
    ['ExecStart=true ExecStart=true Type=oneshot RemainAfterExit=yes', 'exited', 0],
  ])('a new unit with %s ends as %s', (lines, substate, restarts) => {
    const output = run(`unit new.service ${lines}; systemctl start new; reach new ${substate}
systemctl show -P NRestarts new; systemctl is-system-running; systemctl reset-failed; systemctl is-system-running`);
    expect(output).toBe(`${restarts}\n${substate === 'failed' ? 'degraded' : 'running'}\nrunning\n`);
  });

  asRoot('a service that ignores SIGTERM is killed with its children', () => {
    const output = run(`program deaf 'trap "" TERM; sleep 99 & echo $! > /run/child; wait'
unit deaf.service ExecStart=deaf TimeoutStopSec=100ms; systemctl start deaf; written /run/child; systemctl stop deaf
while [ -d /proc/$(< /run/child) ]; do sleep 0.02; done; systemctl show -P Result deaf`);
    expect(output).toBe('timeout\n');
  });

  describe("a service's other processes", () => {
    const daemon = `program daemon 'trap "sleep 0.2; echo flushed > /run/data; exit" TERM
echo $$ > /run/daemon; while :; do sleep 0.05; done'
program launch '"$@" & until [ -s /run/daemon ]; do sleep 0.02; done'`;

    asRoot.each([
      [`'ExecStart=sh -c "daemon; true"'`, 'running'],
      [`'ExecStart=sh -c "setsid daemon; true"'`, 'running'],
      [`'ExecStart=launch env -i /usr/bin/daemon' RemainAfterExit=yes`, 'exited'],
      [`'ExecStart=launch setsid daemon' ExecStart=true Type=oneshot RemainAfterExit=yes`, 'exited'],
    ])('run until a stop, which waits for them, with %s', (lines, substate) => {
      const output = run(`${daemon}; unit new.service ${lines}; systemctl start new; written /run/daemon
reach new ${substate}; kill -0 $(< /run/daemon); systemctl stop new; cat /run/data; systemctl is-active new kubelet`);
      expect(output).toBe('flushed\ninactive\nactive\n');
    });

    // The children's PIDs come first in a list of /proc/*. The main process exits by itself as soon as one has ended.
    asRoot('get a signal after the main process', () => {
      const output = run(`program parent 'echo 9999 > /proc/sys/kernel/ns_last_pid
for _ in {1..200}; do sleep 99 & done; echo started > /run/children; wait -n; exit 0'
unit new.service ExecStart=parent; echo 8999 > /proc/sys/kernel/ns_last_pid; systemctl start new; written /run/children
systemctl kill -s KILL new; written /run/services/new/ended; cut -d' ' -f1 /run/services/new/ended`);
      expect(output).toBe('137\n');
    });

    asRoot('get SIGTERM when the main process exits', () => {
      const output = run(`${daemon}; unit new.service 'ExecStart=launch daemon'
systemctl start new; reach new dead; cat /run/data`);
      expect(output).toBe('flushed\n');
    });

    asRoot('are killed after TimeoutStopSec', () => {
      const output = run(`${daemon}; program deaf 'trap "" TERM; echo $$ > /run/daemon; sleep 99'
unit new.service 'ExecStart=launch deaf' TimeoutStopSec=100ms; systemctl start new; reach new failed
while [ -d /proc/$(< /run/daemon) ]; do sleep 0.02; done; systemctl show -P Result new`);
      expect(output).toBe('timeout\n');
    });

    asRoot('outlive a stop with KillMode=process', () => {
      const output = run(`${daemon}; unit new.service 'ExecStart=sh -c "daemon; true"' KillMode=process
systemctl start new; written /run/daemon; systemctl stop new; kill -0 $(< /run/daemon) && echo running`);
      expect(output).toBe('running\n');
    });
  });

  asRoot('disable, mask and enable last beyond a boot', () => {
    const output = run(`unit new.service 'ExecStart=sleep 99' [Install] WantedBy=multi-user.target
systemctl -q enable new; systemctl -q disable kubelet; boot; reach new running
systemctl is-active kubelet; systemctl is-enabled kubelet; echo $?
systemctl -q enable kubelet; systemctl -q mask kubelet; boot; systemctl start kubelet
systemctl -q unmask kubelet; boot; reach kubelet running; systemctl is-enabled kubelet`);
    expect(output).toBe(
      'inactive\ndisabled\n1\nFailed to start kubelet.service: Unit kubelet.service is masked.\nenabled\n',
    );
  });

  asRoot("a boot updates an earlier release's files, unless they were edited", () => {
    const output = run(`cd /usr/lib; drop_in=kubelet.service.d/10-kubeadm.conf
echo '# earlier' | tee -a {systemd/system,coxswain/units}/{kubelet.service,$drop_in} > /dev/null
echo '# edited' >> systemd/system/$drop_in; boot; grep -rl earlier systemd/system`);
    expect(output).toBe('systemd/system/kubelet.service.d/10-kubeadm.conf\n');
  });
});
