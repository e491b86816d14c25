import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { hostFeature, rootNamespaces, testWith } from '../../../pkg/base/testing/host-features.ts';

/**
 * An isolated systemd that starts only these units, with D-Bus and systemd-logind. Its bus address differs from that of
 * any real host, and its poweroff.target only writes a line.
 */
const script = `set -e
mount -t tmpfs t /run; mount -t tmpfs t /etc/systemd; mount -t tmpfs t /sys/fs/cgroup
mkdir -p /run/units /run/user /run/udev /run/systemd/system /sys/fs/cgroup/systemd /etc/systemd/logind.conf.d
printf '[Login]\\nInhibitDelayMaxSec=10\\n' > /etc/systemd/logind.conf.d/unattended-upgrades-logind-maxdelay.conf
mount -t cgroup -o none,name=systemd c /sys/fs/cgroup/systemd || mount -t cgroup2 c /sys/fs/cgroup
bus=unix:path=/run/logind-test.sock
echo "<busconfig><type>custom</type><listen>$bus</listen><auth>EXTERNAL</auth><policy context='default'><allow user='*'/><allow own='*'/><allow send_destination='*' eavesdrop='true'/><allow eavesdrop='true'/></policy></busconfig>" > /run/bus.conf
unit() { printf '[Unit]\\nDefaultDependencies=no\\n%b\\n' "$2" > "/run/units/$1"; }
unit default.target 'Wants=dbus.socket dbus.service systemd-logind.service'
unit dbus.socket '[Socket]\\nListenStream=/run/logind-test.sock'
unit dbus.service 'Requires=dbus.socket\\n[Service]\\nExecStart=dbus-daemon --config-file=/run/bus.conf --address=systemd: --nofork --nopidfile'
unit systemd-logind.service "After=dbus.service\\n[Service]\\nEnvironment=DBUS_SYSTEM_BUS_ADDRESS=$bus\\nExecStart=/lib/systemd/systemd-logind"
unit poweroff.target 'Wants=off.service\\nAfter=off.service'
unit off.service '[Service]\\nType=oneshot\\nExecStart=sh -c "echo off >> /run/log"'
export DBUS_SYSTEM_BUS_ADDRESS=$bus
XDG_RUNTIME_DIR=/run/user DBUS_SESSION_BUS_ADDRESS=$bus SYSTEMD_UNIT_PATH=/run/units /lib/systemd/systemd --user > /run/systemd.log 2>&1 &
until busctl status org.freedesktop.login1 > /dev/null 2>&1; do sleep 0.05; done
"$@" /run/log; cat /run/log`;

const needed = ['/lib/systemd/systemd', '/lib/systemd/systemd-logind', '/usr/bin/dbus-daemon'];
const withSystemd = testWith(rootNamespaces, hostFeature('systemd', needed.every(existsSync)));

withSystemd(
  'a shutdown of systemd waits until the pods have ended, and so does the next one',
  () => {
    const command = [process.execPath, path.join(__dirname, '../../../pkg/kubelet/shutdown/logind-watch.fixture.ts')];
    const flags = ['-m', '-p', '-f', '-n', '-u', '-i', '-C', '--kill-child', '--mount-proc'];
    const { stdout, stderr } = spawnSync('unshare', [...flags, 'bash', '-c', script, 'bash', ...command], {
      timeout: 100_000,
      killSignal: 'SIGKILL',
    });
    const shutdown = ['begins, s "shutdown"', 'pods have ended', 'off', 'is over'];
    const lines = stdout.toString().trim().split('\n');
    expect([...lines, stderr.toString()]).toEqual([
      'granted t 20000000',
      'InhibitDelayMaxSec=20',
      ...shutdown,
      ...shutdown,
      expect.anything(),
    ]);
  },
  120_000,
);
