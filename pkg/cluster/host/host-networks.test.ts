import { parseDefaultDevice, parseRouteTrie } from './host-networks.ts';

test('routes come from every table, without local and broadcast addresses', () => {
  const trie = `Id 52:
  |-- 10.20.0.0
     /16 universe UNICAST
Main:
  +-- 0.0.0.0/0 3 0 5
     |-- 0.0.0.0
        /1 universe UNICAST
        /0 universe UNICAST
     +-- 192.168.1.0/24 2 0 2
        |-- 192.168.1.0
           /24 link UNICAST
        |-- 192.168.1.7
           /32 host LOCAL
        |-- 192.168.1.255
           /32 link BROADCAST
`;
  expect(parseRouteTrie(trie)).toEqual(['10.20.0.0/16', '0.0.0.0/1', '0.0.0.0/0', '192.168.1.0/24']);
});

test('the default route with the lowest metric is preferred', () => {
  const table = [
    'Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT',
    'tun0 00000000 0100080A 0003 0 0 0 00000080 0 0 0',
    'wlan0 00000000 0101A8C0 0003 0 0 600 00000000 0 0 0',
    'eth0 00000000 0102A8C0 0003 0 0 100 00000000 0 0 0',
  ];
  expect(parseDefaultDevice(table.join('\n').replaceAll(' ', '\t'))).toBe('eth0');
  expect(parseDefaultDevice('')).toBeUndefined();
});
