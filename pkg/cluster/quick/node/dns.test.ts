import { dnsCorefile } from './dns.ts';

test('the DNS server of a quick cluster does not delay its stop', () => {
  expect(dnsCorefile('cluster.local', '/admin.conf', '192.168.1.10')).toMatch(/health \{\s*\}/);
});
