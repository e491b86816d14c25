// Tests session affinity, recovery from external deletions, and switching between IPVS and the other modes.
import { existsSync } from 'node:fs';
import type { JsonObject } from '../../../pkg/base/json.ts';
import {
  answers,
  probe,
  expect,
  run,
  serviceBody,
  servicesUrl,
  sliceBody,
  slicesUrl,
  startApi,
  startProxy,
  stopProxy,
} from './virtual-machine.ts';

const ip = '10.96.0.82';
const affinitySeconds = 12;
const ipvs = ['--proxy-mode=ipvs', '--cluster-cidr=172.16.0.0/16', '--ipvs-sync-period=2s', '--ipvs-tcpfin-timeout=2s'];

/** Rules and elements of sets, without counters. */
const written = (): string =>
  run('iptables-nft-save -t nat; iptables-nft-save -t filter; ipset save')
    .split('\n')
    .filter((line) => /^-A|^add /.test(line))
    .sort()
    .join('\n');

/** The kernel state of each mode. */
const present = (): JsonObject => ({
  ipvs: run('ipvsadm -Sn; ipset list -n').trim() !== '' || existsSync('/sys/class/net/kube-ipvs0'),
  iptables: run('iptables-nft-save').includes('KUBE-SVC-'),
  nftables: run('nft list tables').includes('kube-proxy'),
});
const nothing = { ipvs: false, iptables: false, nftables: false };

const name = async (): Promise<string> => (await probe('node', 'http', ip, 80)).split(' ')[0] ?? '';
/** Returns true, or the unexpected responses. */
const isServed = async (): Promise<true | readonly string[]> => {
  const all = await answers('node', 'http', ip, 80);
  return all.every((answer) => /^[ab] /.test(answer)) || all;
};

export async function tryModes(): Promise<void> {
  // Only IPVS mode assigns Service addresses to the node. The other modes need a route, as on any node.
  run('ip route add default via 192.168.7.9');
  const client = await startApi();
  const spec = {
    clusterIP: ip,
    ports: [{ name: 'web', port: 80, protocol: 'TCP' }],
    sessionAffinity: 'ClientIP',
    sessionAffinityConfig: { clientIP: { timeoutSeconds: affinitySeconds } },
  };
  await client.raw('POST', servicesUrl, serviceBody('modes', spec));
  await client.raw('POST', slicesUrl, sliceBody('modes', ['172.16.0.2', '172.16.0.3']));
  const first = startProxy(...ipvs);
  await expect('a Service with affinity is served', true, isServed);
  const before = await name();
  await expect('a client stays with its backend', [before], async () => [
    ...new Set([await name(), await name(), await name()]),
  ]);
  // The kernel remembers a client under port 0.
  await expect('and is forgotten after the timeout', false, () =>
    / [0-9A-F]{8} 0000 /.test(run('cat /proc/net/ip_vs_conn')),
  );
  await expect('so that it gets the next backend', before === 'a' ? 'b' : 'a', name);

  const whole = written();
  for (const [what, command] of [
    ['rules', 'iptables-nft -t nat -F KUBE-SERVICES'],
    ['a jump', 'iptables-nft -t nat -F PREROUTING'],
    ['elements of a set', 'ipset flush KUBE-CLUSTER-IP'],
    ['a backend', `ipvsadm -d -t ${ip}:80 -r 172.16.0.2:8080`],
  ] as const) {
    run(command);
    await expect(`${what} that another process removed are restored`, [true, 2], () => [
      written() === whole,
      run('ipvsadm -Ln').split('8080 ').length - 1,
    ]);
  }
  await stopProxy(first);

  for (const [mode, flags] of [
    ['iptables', ['--cluster-cidr=172.16.0.0/16']],
    ['ipvs', ipvs],
    ['nftables', ['--proxy-mode=nftables', '--cluster-cidr=172.16.0.0/16']],
    ['ipvs', ipvs],
  ] as const) {
    const proxy = startProxy(...flags);
    await expect(`${mode} takes over and leaves nothing of the previous mode`, { ...nothing, [mode]: true }, present);
    await expect('the Service is served', true, isServed);
    await stopProxy(proxy);
  }
  const cleaner = startProxy('--cleanup');
  await new Promise((resolve) => cleaner.once('exit', resolve));
  await expect('--cleanup exits, and nothing is left', [0, nothing, false], () => [
    cleaner.exitCode,
    present(),
    run('iptables-nft-save; ip6tables-nft-save').includes('KUBE'),
  ]);
}
