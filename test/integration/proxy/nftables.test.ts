import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { hostFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import { emptyTable, tableChanges, type NftTable } from '../../../pkg/base/iptables/nft-table.ts';
import type { RenderOptions } from '../../../pkg/proxy/render-options.ts';
import type { ServicePortModel } from '../../../pkg/proxy/service-model.ts';
import { renderTable } from '../../../pkg/proxy/nftables/render.ts';

const options: RenderOptions = {
  podTraffic: { kind: 'range', range: '172.16.0.0/16' },
  masqueradeAll: false,
  masqueradeBit: 14,
  nodePortIps: { allBut: undefined },
  nodeIps: ['192.168.1.101'],
};
const backend = (n: number, local = false): ServicePortModel['cluster'][number] => ({
  ip: `172.16.1.${n}`,
  port: 8080,
  local,
});
const web: ServicePortModel = {
  id: 'default/web:http',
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
  cluster: [backend(2), backend(3)],
  local: [],
};
const rendered = (port: Partial<ServicePortModel>): NftTable => renderTable([{ ...web, ...port }], options, 'IPv4');
const rulesOf = (table: NftTable, kind: string): readonly string[] =>
  [...table.chains].filter(([name]) => name.startsWith(`${kind}-`)).flatMap(([, { rules }]) => rules);
const short = (text: string): string => text.replace(/-[0-9A-F]{8}-/g, '-');

test('a packet finds its Service in one map, and a random backend', () => {
  const table = rendered({});
  expect([...(table.collections.get('service-ips')?.elements ?? [])].map((row) => short(row.join(' : ')))).toEqual([
    '10.96.0.7 . tcp . 80 : goto service-default/web/http/tcp',
  ]);
  expect(rulesOf(table, 'service').map(short).slice(-3)).toEqual([
    'ip daddr 10.96.0.7 tcp dport 80 ip saddr != 172.16.0.0/16 jump mark-for-masquerade',
    'numgen random mod 2 == 0 goto endpoint-default/web/http/tcp__172.16.1.2/8080',
    'goto endpoint-default/web/http/tcp__172.16.1.3/8080',
  ]);
});

test('many backends share one map, and few need none', () => {
  const backends = (count: number): string =>
    rulesOf(rendered({ cluster: Array.from({ length: count }, (_, n) => backend(n + 2)) }), 'service').join('\n');
  expect(backends(8)).not.toContain('vmap {');
  expect(backends(9)).toContain('numgen random mod 9 vmap');
});

test('connections are rejected without backends, and dropped if the policy excludes the remaining ones', () => {
  const verdict = (port: Partial<ServicePortModel>): unknown =>
    rendered(port).collections.get('no-endpoint-services')?.elements?.get('10.96.0.7 . tcp . 80');
  expect(verdict({ cluster: [] })).toBe('goto reject-chain');
  expect(verdict({ internalLocal: true })).toBe('drop');
});

test('externalTrafficPolicy Local: outside traffic reaches local backends, pods and this node reach all', () => {
  expect(
    rulesOf(rendered({ nodePort: 30080, externalLocal: true, local: [backend(2, true)] }), 'external').map(short),
  ).toEqual([
    'ip saddr 172.16.0.0/16 goto service-default/web/http/tcp',
    'fib saddr type local jump mark-for-masquerade',
    'fib saddr type local goto service-default/web/http/tcp',
    'goto local-default/web/http/tcp',
  ]);
});

test('a change writes only the differences', () => {
  const changes = tableChanges('ip kube-proxy', rendered({}), rendered({ cluster: [backend(2)] }))
    .trim()
    .split('\n');
  expect(changes.map((line) => short(line).replace(/ \{.*/, ''))).toEqual([
    'flush chain ip kube-proxy service-default/web/http/tcp',
    'add rule ip kube-proxy service-default/web/http/tcp ip daddr 10.96.0.7 tcp dport 80 ip saddr != 172.16.0.0/16 jump mark-for-masquerade',
    'add rule ip kube-proxy service-default/web/http/tcp goto endpoint-default/web/http/tcp__172.16.1.2/8080',
    'flush chain ip kube-proxy endpoint-default/web/http/tcp__172.16.1.3/8080',
    'delete chain ip kube-proxy endpoint-default/web/http/tcp__172.16.1.3/8080',
  ]);
  expect(tableChanges('ip kube-proxy', rendered({}), rendered({}))).toBe('');
});

// Runs in a new network namespace, so that the rules do not affect the host. Requires root and nf_tables.
const nft = (script: string): { readonly status: number | null; readonly stderr: string } => {
  const { status, stderr } = spawnSync('unshare', ['-n', 'nft', '-f', '-'], { input: script });
  return { status, stderr: String(stderr) };
};
const usable = nft('add table ip kube-proxy\n').status === 0;

testWith(hostFeature('nftables as root', usable))(
  'the kernel takes every way from one state to another',
  async () => {
    const ports = fc
      .array(
        fc.record({
          n: fc.integer({ min: 1, max: 3 }),
          backends: fc.uniqueArray(fc.integer({ min: 2, max: 5 }), { maxLength: 3 }),
          nodePort: fc.boolean(),
          externalLocal: fc.boolean(),
          internalLocal: fc.boolean(),
          affinitySeconds: fc.constantFrom(0, 10, 20),
          balanced: fc.boolean(),
          protocol: fc.constantFrom('TCP' as const, 'UDP' as const),
        }),
        { maxLength: 3 },
      )
      .map((rows): readonly ServicePortModel[] =>
        [...new Map(rows.map((row) => [row.n, row])).values()].map((row) => ({
          ...web,
          ...row,
          id: `default/s${row.n}`,
          clusterIp: `10.96.0.${row.n}`,
          nodePort: row.nodePort ? 30_000 + row.n : 0,
          cluster: row.backends.map((n) => backend(n, n % 2 === 0)),
          local: row.backends.filter((n) => n % 2 === 0).map((n) => backend(n, true)),
          loadBalancerIps: row.balanced ? [`198.51.100.${row.n}`] : [],
          sourceRanges: row.balanced ? ['192.168.0.0/16', '192.168.1.0/24'] : [],
        })),
      );
    await fc.assert(
      fc.property(fc.array(ports, { minLength: 1, maxLength: 4 }), (states) => {
        let applied = emptyTable;
        const scripts = states.map((state) => {
          const wanted = renderTable(state, options, 'IPv4');
          const script = tableChanges('ip kube-proxy', applied, wanted);
          applied = wanted;
          return script;
        });
        // One nft call for each state, all in one namespace.
        const steps = scripts
          .filter((script) => script !== '')
          .map((script) => `nft -f - <<'END' || exit 1\n${script}END`);
        const { status, stderr } = spawnSync('unshare', [
          '-n',
          'sh',
          '-c',
          ['nft add table ip kube-proxy', ...steps].join('\n'),
        ]);
        expect([status, String(stderr)]).toEqual([0, '']);
      }),
      { numRuns: 40 },
    );
  },
  60_000,
);

testWith(hostFeature('nftables as root', usable))('the kernel takes IPv6 rules', () => {
  const six: ServicePortModel = {
    ...web,
    clusterIp: 'fd01::7',
    nodePort: 30080,
    externalLocal: true,
    affinitySeconds: 60,
    loadBalancerIps: ['2001:db8::1'],
    sourceRanges: ['2001:db8:1::/48'],
    cluster: [{ ip: 'fd00::2', port: 80, local: true }],
    local: [{ ip: 'fd00::2', port: 80, local: true }],
  };
  const table = renderTable(
    [six],
    { ...options, podTraffic: { kind: 'range', range: 'fd00::/48' }, nodePortIps: ['::1', 'fd02::5'] },
    'IPv6',
  );
  expect(nft(`add table ip6 kube-proxy\n${tableChanges('ip6 kube-proxy', emptyTable, table)}`)).toEqual({
    status: 0,
    stderr: '',
  });
});
