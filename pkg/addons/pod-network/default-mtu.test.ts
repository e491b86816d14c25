import { defaultMtu } from './default-mtu.ts';

const routes = 'Iface\tDestination\tGateway\ncni0\t000010AC\t00000000\neth1\t00000000\t010012AC\n';

test.each([
  [routes, '1380\n', 1380],
  [routes, '9000\n', 9000],
  [routes, '65535\n', 9000],
  ['Iface\tDestination\tGateway\n', '1380\n', 1500],
])('pods get the MTU of the default route, at most 9000', (table, mtu, expected) => {
  expect(defaultMtu((file) => (file === '/sys/class/net/eth1/mtu' ? mtu : table))).toBe(expected);
});
