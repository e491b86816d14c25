import type { NetworkInterfaceInfo } from 'node:os';
import { chooseAddresses, type HostNetwork } from './node-addresses.ts';

const row = (address: string, internal = false): NetworkInterfaceInfo =>
  ({ address, internal, family: address.includes(':') ? 'IPv6' : 'IPv4' }) as NetworkInterfaceInfo;

const zeros = '0'.repeat(32);
const hostInfo: HostNetwork = {
  interfaces: {
    lo: [row('127.0.0.1', true), row('::1', true)],
    eth0: [row('192.0.2.10'), row('fe80::1'), row('2001:db8::10')],
    eth1: [row('192.0.2.20'), row('2001:db8::20')],
  },
  routes: {
    IPv4: 'Iface\tDestination\tGateway\neth0\t000200C0\t00000000\neth1\t00000000\t010200C0',
    IPv6: `${zeros} 00 ${zeros} 00 fe80 00000400 eth1\n${zeros} 00 ${zeros} 00 ${zeros} ffffffff lo`,
  },
};
const withoutIpv4: HostNetwork = {
  interfaces: { lo: hostInfo.interfaces['lo'], eth0: [row('fe80::1'), row('2001:db8::10')] },
  routes: { IPv4: '', IPv6: '' },
};

test('uses requested addresses unchanged', () => {
  expect(chooseAddresses(['192.0.2.10', '2001:db8::10'], hostInfo)).toEqual(['192.0.2.10', '2001:db8::10']);
});

test('an unspecified address chooses the family, not the address', () => {
  expect([[], ['0.0.0.0'], ['::']].map((requested) => chooseAddresses(requested, hostInfo))).toEqual([
    ['192.0.2.20'],
    ['192.0.2.20'],
    ['2001:db8::20'],
  ]);
});

test('a host without IPv4 uses its IPv6 address', () => {
  expect(chooseAddresses([], withoutIpv4)).toEqual(['2001:db8::10']);
  expect(chooseAddresses([], { ...withoutIpv4, interfaces: { lo: hostInfo.interfaces['lo'] } })).toEqual([]);
});
