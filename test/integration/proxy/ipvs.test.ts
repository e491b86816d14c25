import { spawnSync } from 'node:child_process';
import { parseCidr } from '../../../pkg/api/addresses.ts';
import type { IpFamily } from '../../../pkg/base/ip-address.ts';
import { hostFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import { ruleDelta, nothingApplied } from '../../../pkg/proxy/iptables/delta.ts';
import type { RenderOptions } from '../../../pkg/proxy/render-options.ts';
import type { ServicePortModel } from '../../../pkg/proxy/service-model.ts';
import { addressSets, setChanges, setName, setSizes } from '../../../pkg/proxy/ipvs/address-sets.ts';
import { missingParts } from '../../../pkg/proxy/ipvs/kernel-support.ts';
import { renderIpvsRules } from '../../../pkg/proxy/ipvs/render.ts';
import { serviceAddresses } from '../../../pkg/proxy/ipvs/service-addresses.ts';
import {
  hasEndedBackends,
  parseServers,
  serverChanges,
  wantedServers,
  type VirtualServers,
} from '../../../pkg/proxy/ipvs/virtual-servers.ts';

const options: RenderOptions = {
  podTraffic: { kind: 'range', range: '172.16.0.0/16' },
  masqueradeAll: false,
  masqueradeBit: 14,
  nodePortIps: { allBut: '127.0.0.0/8' },
  nodeIps: ['127.0.0.1', '192.168.1.101', '172.16.1.1'],
};
const backend = (last: number, local = false): ServicePortModel['cluster'][number] => ({
  ip: `172.16.1.${last}`,
  port: 8080,
  local,
});
const web: ServicePortModel = {
  id: 'default/web',
  service: 'default/web',
  protocol: 'TCP',
  clusterIp: '10.96.0.7',
  port: 80,
  nodePort: 0,
  externalIps: [],
  loadBalancerIps: [],
  sourceRanges: [],
  affinitySeconds: 0,
  externalLocal: false,
  internalLocal: false,
  healthPort: 0,
  readyHere: [],
  serving: [],
  cluster: [backend(2), backend(3, true)],
  local: [backend(3, true)],
};
const serversOf = (...ports: readonly Partial<ServicePortModel>[]): VirtualServers =>
  wantedServers(
    serviceAddresses(
      ports.map((port) => ({ ...web, ...port })),
      options,
    ),
    'rr',
  );
const changes = (present: VirtualServers, wanted: VirtualServers): readonly string[] =>
  serverChanges(present, wanted, [parseCidr('10.1.0.0/16') ?? fail()]);
const fail = (): never => {
  throw new Error('not a range');
};

const listing = `IP Virtual Server version 1.2.1 (size=4096)
Prot LocalAddress:Port Scheduler Flags
  -> RemoteAddress:Port           Forward Weight ActiveConn InActConn
TCP  10.96.0.7:80 rr persistent 10800
  -> 172.16.1.2:8080              Masq    1      2          0
  -> 172.16.1.9:8080              Masq    1      0          4
UDP  10.96.0.10:53 rr
  -> 172.16.1.4:53                Masq    1      0          1
TCP  10.1.0.5:25 wlc
TCP  [fd00::1]:80 rr
  -> [fd00::2]:8080               Masq    1      0          0
`;

test('creates a virtual server for every Service address, except node ports on loopback', () => {
  const port = { nodePort: 30_080, externalIps: ['198.51.100.7'], affinitySeconds: 60 };
  expect(changes(new Map(), serversOf(port)).filter((line) => line.startsWith('-A'))).toEqual([
    '-A -t 10.96.0.7:80 -s rr -p 60',
    '-A -t 198.51.100.7:80 -s rr -p 60',
    '-A -t 192.168.1.101:30080 -s rr -p 60',
    '-A -t 172.16.1.1:30080 -s rr -p 60',
  ]);
  expect(changes(new Map(), serversOf({})).slice(1)).toEqual([
    '-a -t 10.96.0.7:80 -r 172.16.1.2:8080 -m -w 1',
    '-a -t 10.96.0.7:80 -r 172.16.1.3:8080 -m -w 1',
  ]);
});

test('traffic policies select the backends of each address', () => {
  const servers = serversOf({ internalLocal: true, externalIps: ['198.51.100.7'] });
  expect([...servers.values()].map(({ backends }) => backends.size)).toEqual([1, 2]);
  expect([...serversOf({ externalLocal: true, nodePort: 30_080 }).values()].map((row) => row.backends.size)).toEqual([
    2, 1, 1,
  ]);
});

test('only differences are written; a backend with TCP connections gets weight 0 until they have ended', () => {
  const present = parseServers(listing, 'IPv4');
  const wanted = serversOf({ affinitySeconds: 10_800, cluster: [backend(2), backend(3)] });
  expect(changes(present, wanted)).toEqual([
    '-a -t 10.96.0.7:80 -r 172.16.1.3:8080 -m -w 1',
    '-e -t 10.96.0.7:80 -r 172.16.1.9:8080 -m -w 0',
    '-D -u 10.96.0.10:53',
  ]);
  expect(hasEndedBackends(present, wanted)).toBe(true);
  const later = parseServers(listing.replace('1      0          4', '0      0          0'), 'IPv4');
  expect(changes(later, wanted)).toContain('-d -t 10.96.0.7:80 -r 172.16.1.9:8080');
  const back = serversOf({ cluster: [backend(2), backend(9)] });
  expect(changes(later, back)).toEqual([
    '-E -t 10.96.0.7:80 -s rr',
    '-e -t 10.96.0.7:80 -r 172.16.1.9:8080 -m -w 1',
    '-D -u 10.96.0.10:53',
  ]);
  expect([...parseServers(listing, 'IPv6').keys()]).toEqual(['-t [fd00::1]:80']);
});

test('reports missing kernel modules', async () => {
  const rejected = ['ipvsadm -Ln', 'ipvsadm -A', 'ip link'];
  const missing = await missingParts(
    'wrr',
    (command, args) =>
      command === 'ipset'
        ? Promise.reject(new Error('ENOENT'))
        : Promise.resolve({ code: rejected.includes(`${command} ${args[0]}`) ? 1 : 0, stdout: '', stderr: '' }),
    () => undefined,
  );
  expect(missing).toEqual(['ip_vs', 'ip_vs_wrr', 'dummy', 'the ipset command']);
});

// Runs in a new network namespace, so that the host's sets and rules are unaffected. Requires root and ip_set.
const inNamespace = (script: string): { readonly status: number | null; readonly output: string } => {
  const { status, stdout, stderr } = spawnSync('unshare', ['-n', 'bash', '-ec', script], { encoding: 'utf8' });
  return { status, output: `${stdout}${stderr}` };
};
const usable =
  inNamespace('ipset create try hash:ip,port,net; iptables-nft -A INPUT -m set --match-set try dst,dst,src').status ===
  0;

testWith(hostFeature('IP sets as root', usable)).each<IpFamily>(['IPv4', 'IPv6'])(
  'the kernel takes sets and rules of %s',
  (family) => {
    const six = family === 'IPv6';
    const port: ServicePortModel = {
      ...web,
      ...(six && { clusterIp: 'fd01::7', cluster: [{ ip: 'fd00::2', port: 80, local: true }], local: [] }),
      loadBalancerIps: [six ? '2001:db8::1' : '198.51.100.1'],
      // Two spellings of the same range produce one element.
      sourceRanges: six ? ['2001:db8:1::/48', '2001:db8:1::5/48'] : ['192.0.2.0/24', '192.0.2.9/24'],
      externalLocal: true,
    };
    const range = six ? 'fd00::/48' : '172.16.0.0/16';
    const sets = addressSets(serviceAddresses([port], options));
    const less = addressSets(serviceAddresses([{ ...port, loadBalancerIps: [] }], options));
    const restore = (text: string): string => `ipset restore -exist <<'END'\n${text}END\n`;
    const rules = ruleDelta(
      nothingApplied,
      renderIpvsRules({ ...options, podTraffic: { kind: 'range', range } }, family),
    );
    const whole = inNamespace(`${restore(setChanges(undefined, sets, family))}ipset list -t`);
    expect(setSizes(whole.output)).toEqual(new Map([...sets].map(([set, { size }]) => [setName(set, family), size])));
    const { status, output } = inNamespace(
      [
        restore(setChanges(undefined, sets, family)),
        restore(setChanges(undefined, sets, family)),
        `${six ? 'ip6tables' : 'iptables'}-nft-restore --noflush <<'END'\n${rules}END\n`,
        restore(setChanges(sets, less, family)),
        'ipset list -t | grep -c ^Name; ipset save | grep -c ^add',
      ].join(''),
    );
    expect([status, output]).toEqual([0, `8\n3\n`]);
    expect(setChanges(sets, sets, family)).toBe('');
  },
);
