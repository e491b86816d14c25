import { spawnSync } from 'node:child_process';
import path from 'node:path';

/** A machine whose kernel has the module or not, as far as these functions can see: nothing is loaded. */
const machine = `set -euo pipefail
mount -t tmpfs net /proc/sys/net; mount -t tmpfs run /run; mkdir /run/bin; export PATH=/run/bin:$PATH
cat > /run/bin/modprobe <<< 'mkdir /proc/sys/net/bridge; for f in iptables ip6tables; do echo 1 > /proc/sys/net/bridge/bridge-nf-call-$f; done'
cat > /run/bin/rmmod <<< 'rm -r /proc/sys/net/bridge; echo "unloaded $1"'
chmod +x /run/bin/*; sed -i '1i #!/bin/sh' /run/bin/*
. "$0"
other_bridges() { echo "\${others:-}"; }
show() { cat /proc/sys/net/bridge/* 2> /dev/null | xargs; }
`;
const canMount = process.getuid?.() === 0 && spawnSync('unshare', ['-m', 'true']).status === 0;

(canMount ? test : test.skip).each([
  [
    'is of no effect in the own namespace of the host, and goes with the lab',
    'load_bridge_filter; show; unload_bridge_filter',
    '0 0\nunloaded br_netfilter\n',
  ],
  [
    'stays as it was where it is loaded already',
    'modprobe; load_bridge_filter; show; unload_bridge_filter; show',
    '1 1\n1 1\n',
  ],
  [
    'stays when somebody has switched it on since, or has a bridge elsewhere',
    'load_bridge_filter; others=br0; unload_bridge_filter; show; others=; echo 1 > /proc/sys/net/bridge/bridge-nf-call-iptables; unload_bridge_filter; show; ls /run',
    '0 0\n0 1\nbin\n',
  ],
  [
    'is switched off by the next start after an interruption',
    'modprobe; echo loading > $loaded; modprobe() { :; }; load_bridge_filter; show',
    '0 0\n',
  ],
])('br_netfilter %s (needs root)', (_, script, expected) => {
  const flags = ['-m', '--propagation', 'private', 'bash', '-c', machine + script];
  const { stdout, stderr } = spawnSync('unshare', [...flags, path.join(__dirname, 'bridge-filter.sh')]);
  expect(`${stdout.toString()}${stderr.toString()}`).toBe(expected);
});
