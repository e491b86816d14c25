import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../base/testing/temporary-directory.ts';
import { kernelValues, withKernelsOwn } from './kernel-settings.ts';
import { renderRules } from './iptables/render.ts';
import { renderOptions } from './node-view.ts';
import { parseConfiguration, proxySettings } from './settings.ts';
import type { Node } from '../generated/types/core-v1.ts';

const header = 'apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\n';
const read = (text: string): ReturnType<typeof proxySettings> => proxySettings(parseConfiguration(header + text));

test('fills in the defaults, also for a duration of zero', () => {
  expect(read('iptables: {syncPeriod: 0s, minSyncPeriod: 1s}\nconntrack: {maxPerCore: null}').settings).toMatchObject({
    syncPeriodMs: 30_000,
    minSyncPeriodMs: 1000,
    masqueradeBit: 14,
    localhostNodePorts: true,
    conntrack: { maxPerCore: 32_768, min: 131_072 },
  });
});

test('each mode reads its own section, and nftables serves node ports only on the primary address', () => {
  const groups =
    'iptables: {masqueradeAll: true, masqueradeBit: 5, syncPeriod: 5m, minSyncPeriod: 1s}\n' +
    'nftables: {masqueradeAll: false, masqueradeBit: 6, syncPeriod: 6m, minSyncPeriod: 2s}\n';
  expect(read(`${groups}mode: nftables`).settings).toMatchObject({
    ...{ masqueradeAll: false, masqueradeBit: 6, syncPeriodMs: 360_000, minSyncPeriodMs: 2000 },
    nodePortAddresses: ['primary'],
  });
  expect(read(`${groups}mode: iptables`).settings).toMatchObject({
    ...{ masqueradeAll: true, masqueradeBit: 5, syncPeriodMs: 300_000, minSyncPeriodMs: 1000 },
    nodePortAddresses: [],
  });
  expect(read('mode: nftables\nnodePortAddresses: [10.0.0.0/8]').settings.nodePortAddresses).toEqual(['10.0.0.0/8']);
});

test('warns about unknown fields and rejects invalid values by name', () => {
  expect(read('conntrack: {maxPerCores: 1}\nclusterCidr: 10.0.0.0/8').warnings).toEqual([
    'unknown field "conntrack.maxPerCores"',
    'unknown field "clusterCidr"',
  ]);
  expect(() => read('iptables: {masqueradeAll: "yes"}')).toThrow('iptables.masqueradeAll: expected boolean, got "yes"');
  expect(() => read('nodePortAddresses: [10.0.0.1]')).toThrow('nodePortAddresses: "10.0.0.1" is neither');
  expect(() => read('detectLocalMode: BridgeInterface')).toThrow('detectLocal.bridgeInterface: required');
  expect(() => parseConfiguration('kind: Pod')).toThrow('the file does not contain a KubeProxyConfiguration');
});

test('changes only the configured kernel settings', () => {
  expect(
    kernelValues(
      read('conntrack: {maxPerCore: 50000, min: 1, tcpCloseWaitTimeout: 30m}\niptables: {localhostNodePorts: false}')
        .settings,
      4,
    ),
  ).toEqual([
    ['net/netfilter/nf_conntrack_max', '200000'],
    ['net/netfilter/nf_conntrack_tcp_timeout_established', '86400'],
    ['net/netfilter/nf_conntrack_tcp_timeout_close_wait', '1800'],
  ]);
});

test("a timeout of 0 keeps the kernel's value", () => {
  const { conntrack } = read('conntrack: {tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: "0"}').settings;
  expect([conntrack.tcpEstablishedMs, conntrack.tcpCloseWaitMs]).toEqual([0, 0]);
});

test('an address without a port gets the default port', () => {
  const at = (healthz: string, metrics: string): readonly string[] => {
    const { settings } = read(`healthzBindAddress: "${healthz}"\nmetricsBindAddress: "${metrics}"`);
    return [settings.healthzBindAddress, settings.metricsBindAddress];
  };
  expect(at('', '')).toEqual(['0.0.0.0:10256', '127.0.0.1:10249']);
  expect(at('10.0.0.1', '::')).toEqual(['10.0.0.1:10256', '[::]:10249']);
  expect(at(':8080', '[::1]:9090')).toEqual([':8080', '[::1]:9090']);
  expect(() => at('here', '')).toThrow('healthzBindAddress: "here" is not an address with a port');
});

test('keeps invalid packets if tcpBeLiberal is set in the configuration or by sysctl', () => {
  const root = temporaryDirectory('sys-');
  const rules = (text: string): string => {
    const options = renderOptions(withKernelsOwn(read(text).settings, root), undefined, 'IPv4', []);
    return renderRules([], options).filter.get('KUBE-FORWARD') ?? '';
  };
  expect(rules('')).toContain('INVALID');
  expect(rules('conntrack: {tcpBeLiberal: true}')).not.toContain('INVALID');
  mkdirSync(path.join(root, 'net/netfilter'), { recursive: true });
  writeFileSync(path.join(root, 'net/netfilter/nf_conntrack_tcp_be_liberal'), '1\n');
  expect(rules('')).not.toContain('INVALID');
});

describe('on a node', () => {
  const node = {
    metadata: { name: 'w1' },
    spec: { podCIDRs: ['172.16.1.0/24', 'fd00:1::/64'] },
    status: { addresses: [{ type: 'InternalIP', address: '192.168.1.101' }] },
  } as unknown as Node;
  const seen = (text: string, family: 'IPv4' | 'IPv6' = 'IPv4'): ReturnType<typeof renderOptions> =>
    renderOptions(read(text).settings, node, family, ['127.0.0.1', '192.168.1.101', '172.16.1.1']);

  test.each([
    ['clusterCIDR: "172.16.0.0/16,fd00::/48"', { kind: 'range', range: '172.16.0.0/16' }],
    ['detectLocalMode: NodeCIDR', { kind: 'range', range: '172.16.1.0/24' }],
    [
      'detectLocalMode: InterfaceNamePrefix\ndetectLocal: {interfaceNamePrefix: veth}',
      { kind: 'interface', name: 'veth', isPrefix: true },
    ],
  ])('detects pod traffic by %s', (text, match) => {
    expect(seen(text).podTraffic).toEqual(match);
  });

  test('each family uses its own range, or none', () => {
    expect(seen('clusterCIDR: "172.16.0.0/16,fd00::/48"', 'IPv6').podTraffic).toEqual({
      kind: 'range',
      range: 'fd00::/48',
    });
    expect(seen('').podTraffic).toBeUndefined();
  });

  test('node ports are served at nodePortAddresses', () => {
    expect(seen('').nodePortIps).toEqual({ allBut: undefined });
    expect(seen('nodePortAddresses: [primary]').nodePortIps).toEqual(['192.168.1.101']);
    expect(seen('nodePortAddresses: [localhost, primary]').nodePortIps).toEqual(['192.168.1.101', '127.0.0.1']);
    expect(seen('nodePortAddresses: [all]').nodePortIps).toEqual(seen('nodePortAddresses: []').nodePortIps);
    expect(seen('nodePortAddresses: [192.168.0.0/16, 127.0.0.0/8]').nodePortIps).toEqual([
      '127.0.0.1',
      '192.168.1.101',
    ]);
    expect(
      seen('nodePortAddresses: [192.168.0.0/16, 127.0.0.0/8]\niptables: {localhostNodePorts: false}').nodePortIps,
    ).toEqual(['192.168.1.101']);
  });
});
