import { parseIp } from '../base/ip-address.ts';
import { canonicalIp, checkCidrStrict, parseCidr } from './addresses.ts';

test('an IPv4 part may only end an IPv6 address', () => {
  expect(parseIp('::ffff:1.2.3.4')).toEqual([...new Array<number>(10).fill(0), 255, 255, 1, 2, 3, 4]);
  expect(parseIp('1:2:3:4:5:6:1.2.3.4')).toHaveLength(16);
  for (const text of ['1.2.3.4::1', '1.2.3.4::', '::1.2.3.4:1', '1:2:3:4:5:1.2.3.4:6', '::01.2.3.4'])
    expect([text, parseIp(text)]).toEqual([text, undefined]);
});

test('canonical spellings', () => {
  expect(['2001:DB8:0:0:1:0:0:1', '0:0:0:0:0:0:0:0', '1:0:2:3:4:5:6:7'].map(canonicalIp)).toEqual([
    '2001:db8::1:0:0:1',
    '::',
    '1:0:2:3:4:5:6:7',
  ]);
  expect(checkCidrStrict('2001:DB8::/32')).toEqual(['must be in canonical form ("2001:db8::/32")']);
  expect(parseCidr('10.0.0.0/08')).toBeUndefined();
});
