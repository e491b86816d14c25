import { conflictingRoute, planTunnel, routableAddresses, tunnelLinkOf } from './tunnel-plan.ts';

test('the host gets the third address of each family', () => {
  const plan = planTunnel('/state', { nodeNetwork: '192.168.213.0/24', ipFamily: 'dual' });
  expect(plan.addresses).toEqual(['192.168.213.3/24', 'fd63:192:168:213::3/64']);
  expect(plan.balancerRange).toBeUndefined();
});

test("a kind cluster also gets the range of MetalLB's guides", () => {
  const plan = planTunnel('/state', { nodeNetwork: '10.213.214.0/24', ipFamily: 'ipv4', kindName: 'kind' });
  expect(plan.balancerRange).toBe('10.213.255.0/24');
});

test("a load balancer gets a route only in kind's networks, and only if the host has none", () => {
  const addresses = ['172.18.255.200', '172.18.255.200', '172.19.0.5', '172.31.0.2', '172.18.0.0/16', 'default', 7];
  expect(routableAddresses(addresses, ['0.0.0.0/0', '172.19.0.0/16'])).toEqual(['172.18.255.200']);
});

test('each cluster has its own link, with a name that Linux accepts', () => {
  expect(tunnelLinkOf('/a')).toMatch(/^\w{15}$/);
  expect(tunnelLinkOf('/a')).not.toBe(tunnelLinkOf('/b'));
});

test.each([
  ['192.168.213.0/24', true],
  ['192.168.0.0/16', true],
  ['192.168.213.77/32', true],
  ['192.168.214.0/24', false],
  ['0.0.0.0/0', false],
  ['128.0.0.0/1', false],
])('the route %s conflicts with 192.168.213.0/24: %s', (route, conflicts) => {
  expect(conflictingRoute('192.168.213.0/24', [route]) !== undefined).toBe(conflicts);
});
