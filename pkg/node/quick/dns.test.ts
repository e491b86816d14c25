import { dnsCorefile, extraHostEntries } from './dns.ts';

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

test("pods get a container's extra hosts, and other names still resolve", () => {
  const ofEngine = '127.0.0.1\tlocalhost\n::1\tlocalhost\nfe00::0\tip6-localnet\n172.17.0.2\tcontainer\n';
  const hosts = `${ofEngine}172.17.0.3\thost.testcontainers.internal # added\nfd00::7 db db.test\n`;
  const entries = extraHostEntries(hosts, 'container');
  expect(entries).toEqual(['172.17.0.3 host.testcontainers.internal', 'fd00::7 db db.test']);
  expect(dnsCorefile('cluster.local', '/admin.conf', '172.17.0.2', hosts, entries)).toMatch(/db\.test[^}]*fallthrough/);
});
