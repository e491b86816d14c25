import { dnsCorefile } from './dns.ts';

test("it resolves the host's names from /etc/hosts, at the node's address", () => {
  const hosts = '127.0.0.1 localhost\n10.1.1.2 host.coxswain.internal host.docker.internal\n';
  expect(dnsCorefile('cluster.local', '/admin.conf', '10.1.1.10', hosts).split('\n}\n')[1]).toBe(
    `host.coxswain.internal:53 host.docker.internal:53 {
    bind 10.1.1.10
    errors
    hosts {
       10.1.1.2 host.coxswain.internal host.docker.internal
    }`,
  );
});

test('the DNS server of a quick cluster does not delay its stop', () => {
  expect(dnsCorefile('cluster.local', '/admin.conf', '192.168.1.10', '')).toMatch(/health \{\s*\}/);
});
