import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../../pkg/base/clock.ts';
import { hostFeature, rootNamespaces, testWith } from '../../../pkg/base/testing/host-features.ts';
import { MemoryCgroups } from '../../../pkg/kubelet/testing/memory-cgroups.ts';
import { SystemdCgroups } from '../../../pkg/kubelet/cgroups/systemd-cgroups.ts';
import { nameInSlice, sliceName, slicePath } from '../../../pkg/kubelet/cgroups/systemd-names.ts';
import { SystemdUnits } from '../../../pkg/kubelet/cgroups/systemd-units.ts';

test('slice names match upstream', () => {
  const pod = '/kubepods/burstable/pod1234-ab';
  expect(sliceName(pod)).toBe('kubepods-burstable-pod1234_ab.slice');
  expect(slicePath(pod)).toBe('/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod1234_ab.slice');
  expect([slicePath('/'), slicePath('/kubepods')]).toEqual(['/', '/kubepods.slice']);
  expect([nameInSlice(sliceName(pod)), nameInSlice('cri-containerd-1.scope')]).toEqual(['pod1234-ab', undefined]);
});

test('sends every limit to systemd and never stops a slice that has processes', async () => {
  const calls: string[] = [];
  const shell = {
    run: async (_: string, args: readonly string[]): Promise<void> => {
      // Skip the service, object and interface names.
      calls.push(args.slice(6).join(' '));
      return Promise.resolve();
    },
  };
  const kernel = new MemoryCgroups();
  const cgroups = new SystemdCgroups(kernel, new SystemdUnits(shell), new VirtualClock(0));
  const path = slicePath('/kubepods/podu');
  // The cgroup directory exists once systemd has started the slice.
  await kernel.ensure(path, {});
  await cgroups.ensure('/kubepods/podu', { cpuShares: 1024, cpuQuotaUs: 12_500, memoryBytes: 4096, pidsMax: 5 });
  await cgroups.set('/kubepods/podu', { cpuQuotaUs: 0, memoryBytes: 0, noSwap: false });
  expect(calls).toEqual([
    'SetUnitProperties sba(sv) kubepods-podu.slice true 4 CPUWeight t 100 CPUQuotaPerSecUSec t 130000 MemoryMax t 4096 TasksMax t 5',
    'SetUnitProperties sba(sv) kubepods-podu.slice true 3 CPUQuotaPerSecUSec t 18446744073709551615 MemoryMax t 18446744073709551615 MemorySwapMax t 18446744073709551615',
  ]);
  expect(await cgroups.read('/kubepods/podu')).toMatchObject({ cpuShares: 1024, memoryBytes: 0 });
  expect(await cgroups.remove('/kubepods/podu')).toBe(false);
  kernel.running.set(path, 0);
  expect(await cgroups.remove('/kubepods/podu')).toBe(true);
  expect(calls.slice(2)).toEqual(['StopUnit ss kubepods-podu.slice replace']);
  expect(kernel.exists(path)).toBe(false);
});

/**
 * An isolated systemd that starts only D-Bus, with a cgroup2 tree. Its bus address differs from that of any real host.
 * systemd uses only a bus that it started itself.
 */
const script = `set -e
mount -t tmpfs t /run; mount -t tmpfs t /etc/systemd; mount -t tmpfs t /sys/fs/cgroup
mount -t cgroup2 c /sys/fs/cgroup
mkdir -p /run/units /run/user /run/systemd/system
bus=unix:path=/run/systemd-test.sock
echo "<busconfig><type>custom</type><listen>$bus</listen><auth>EXTERNAL</auth><policy context='default'><allow user='*'/><allow own='*'/><allow send_destination='*' eavesdrop='true'/><allow eavesdrop='true'/></policy></busconfig>" > /run/bus.conf
unit() { printf '[Unit]\\nDefaultDependencies=no\\n%b\\n' "$2" > "/run/units/$1"; }
unit default.target 'Wants=dbus.socket dbus.service'
unit dbus.socket '[Socket]\\nListenStream=/run/systemd-test.sock'
unit dbus.service 'Requires=dbus.socket\\n[Service]\\nExecStart=dbus-daemon --config-file=/run/bus.conf --address=systemd: --nofork --nopidfile'
export DBUS_SYSTEM_BUS_ADDRESS=$bus
XDG_RUNTIME_DIR=/run/user DBUS_SESSION_BUS_ADDRESS=$bus SYSTEMD_UNIT_PATH=/run/units /lib/systemd/systemd --user > /run/systemd.log 2>&1 &
until busctl status org.freedesktop.systemd1 > /dev/null 2>&1; do sleep 0.05; done
"$@" /run/log; cat /run/log`;

const needed = ['/lib/systemd/systemd', '/usr/bin/dbus-daemon', '/usr/bin/busctl'];
const withSystemd = testWith(rootNamespaces, hostFeature('systemd', needed.every(existsSync)));

withSystemd(
  'systemd makes, changes and removes the cgroup of a pod',
  () => {
    const command = [process.execPath, path.join(__dirname, '../../../pkg/kubelet/cgroups/systemd-cgroups.fixture.ts')];
    const flags = ['-m', '-p', '-f', '-n', '-u', '-i', '-C', '--kill-child', '--mount-proc'];
    const { stdout, stderr } = spawnSync('unshare', [...flags, 'bash', '-c', script, 'bash', ...command], {
      timeout: 100_000,
      killSignal: 'SIGKILL',
    });
    expect([...stdout.toString().trim().split('\n'), stderr.toString()]).toEqual([
      'made true s "active"',
      't 250000, t 7',
      'changed t 9',
      'pods podab-12',
      'removed true false',
      '',
    ]);
  },
  120_000,
);
