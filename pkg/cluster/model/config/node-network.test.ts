import { ipv6AddressOf, ipv6NetworkOf } from '../contracts/topology.ts';
import { chooseNodeNetwork } from './node-network.ts';

const defaults = ['172.16.0.0/16', '10.96.0.0/12'];
const privateRanges = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'];

test.each([
  [defaults, ['0.0.0.0/0', '192.168.1.0/24'], '192.168.213.0/24'],
  [defaults, ['0.0.0.0/1', '128.0.0.0/1'], '192.168.213.0/24'],
  [defaults, ['192.168.208.0/20', '192.168.224.9/32'], '192.168.225.0/24'],
  [['192.168.0.0/16'], [], '10.213.213.0/24'],
  [['192.168.0.0/16'], ['10.0.0.0/8'], '172.29.213.0/24'],
  [defaults, privateRanges, '198.18.213.0/24'],
  [defaults, [...privateRanges, '198.18.0.0/15'], '10.213.213.0/24'],
])('with the ranges %j and the routes %j, nodes get %s', (reserved, routes, network) => {
  expect(chooseNodeNetwork(reserved, routes)).toBe(network);
});

test('a reserved range is never used', () => {
  expect(() => chooseNodeNetwork([...privateRanges, '198.18.0.0/15'], [])).toThrow('--node-network');
});

test.each([
  ['192.168.213.10', 'fd63:192:168:213::10', 'fd63:192:168:213::/64'],
  ['172.18.0.101', 'fd63:172:18::101', 'fd63:172:18::/64'],
  ['10.0.0.10', 'fd63:10::10', 'fd63:10::/64'],
  ['10.0.5.10', 'fd63:10:0:5::10', 'fd63:10:0:5::/64'],
])('%s is paired with %s', (address, ipv6, network) => {
  expect([ipv6AddressOf(address), ipv6NetworkOf(address)]).toEqual([ipv6, network]);
});
