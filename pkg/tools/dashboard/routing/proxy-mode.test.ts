import { proxyModeOf, zoneOf } from './proxy-mode.ts';

test.each([
  ['kind: KubeProxyConfiguration\nmode: ""\n', 'iptables'],
  ['kind: KubeProxyConfiguration\n', 'iptables'],
  ['mode: nftables\nmetricsBindAddress: ""', 'nftables'],
  ["clusterCIDR: 10.0.0.0/8\nmode: 'ipvs'", 'ipvs'],
  ['mode: userspace', 'unknown'],
  [undefined, 'unknown'],
])('parses %j as mode %s', (text, mode) => {
  expect(proxyModeOf(text)).toBe(mode);
});

test('reads the cluster domain from the Corefile', () => {
  const corefile = `.:53 {
    errors
    kubernetes lab.example in-addr.arpa ip6.arpa {
       pods insecure
       ttl 12
    }
    cache 30
}`;
  expect(zoneOf(corefile)).toEqual({ name: 'lab.example', ttl: 12 });
  expect(zoneOf('.:53 {\n kubernetes cluster.local\n}')).toEqual({ name: 'cluster.local', ttl: 5 });
  expect(zoneOf('.:53 {\n forward . 192.0.2.1\n}')).toBeUndefined();
  expect(zoneOf(undefined)).toBeUndefined();
});
