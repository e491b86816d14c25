import type { Dice } from './dice.ts';

/** Each row has a pattern for the name or format of a field, likely values, and unlikely ones. */
const rows: readonly (readonly [RegExp, string, string])[] = [
  [
    /Quantity/,
    '1 2 100m 1Gi 64Mi 2Mi',
    '0 -1 0.5 1.5Gi 1e3 1E 0.0001 1000m 1024Mi 1k 100Ei +1 .5 1. 1n 1e-3 12345678901234567890',
  ],
  [/IntOrString/, '25% 100% http', '0% 101% -1% 1.5% 80 05% a--b'],
  [/MicroTime/, '2021-02-03T04:05:06.000007Z', '2021-02-03T04:05:06Z 0001-01-01T00:00:00.000000Z'],
  [
    /\.Time|date(-time)?$/,
    '2021-02-03T04:05:06Z 2022-02-03T04:05:06Z',
    '2021-02-03T04:05:06.5+02:00 0001-01-01T00:00:00Z 2021-02-03 2021-02-30T00:00:00Z',
  ],
  [/byte/, 'YQ== e30=', 'YQ a-_b'],
  [/duration/i, '1s 5m 1h30m', '1d -1s 1.5h 0 1w'],
  [
    /cidr|except|SourceRanges/i,
    '192.0.2.0/24 192.0.2.128/25 2001:db8::/64',
    '192.0.2.1/24 0.0.0.0/0 192.0.2.0/33 2001:DB8::/64 ::/0 192.0.2.1 192.0.02.0/24',
  ],
  [
    /IPs? |^ips? |ipv|addresses|nameservers/,
    '192.0.2.1 192.0.2.2 2001:db8::1',
    'None 0.0.0.0 127.0.0.1 224.0.0.1 2001:DB8:0::1 fe80::1%a 192.0.2.256 :: 192.0.02.1 ::ffff:192.0.2.1',
  ],
  [
    /path|dir/i,
    '/a /b a /a/b',
    "/ ../a /a/../b ..a a/ //a /a/./b /a%2fb C:\\a /a:b metadata.name metadata.labels['a'] status.podIPs spec.nodeName .spec.p0",
  ],
  [
    /url|uri /i,
    'https://example.test/a',
    'http://example.test https://u:p@example.test https://example.test?a https://example.test#a https:// /a',
  ],
  [/schedule /, '@hourly @daily', '@every @reboot'],
  [/timeZone/, 'UTC Europe/Paris', 'Local utc Etc/GMT+1 EST Europe/../UTC'],
  [
    /host|domain|driver|search/i,
    'a example.test a.example.test',
    '*.example.test * example.test. Example.test 192.0.2.1 a..b _a.test',
  ],
  [
    /expression|^rule /i,
    'true false',
    "1 'a' object.x self a( has(object.spec) params.a variables.a device.driver=='a' null",
  ],
  [
    /limits|requests|hard|used|capacity|alloc|^(max|min|default)|overhead|podFixed/,
    'cpu memory storage ephemeral-storage example.test/gpu',
    'hugepages-2Mi hugepages-x pods requests.cpu limits.memory count/pods kubernetes.io/a requests.example.test/gpu gpu',
  ],
  [
    /key|label|selector|finalizers|controller|signer/i,
    'app a example.test/a kubernetes.io/hostname',
    'kubernetes.io/os beta.kubernetes.io/arch metadata.name orphan foregroundDeletion kubernetes /a Example.test/a k8s.io/a',
  ],
  [/^/, 'a b c', 'default None kube-system system:a system-a'],
];

const dictionary = rows.map(([pattern, likely, unlikely]) => ({
  pattern,
  likely: likely.split(' '),
  unlikely: unlikely.split(' '),
}));

const oddWords = [
  ...['', '', ' ', ' a', 'a b', 'é', '😀', 'a\n', '<&>'],
  ...'A a.b a_b -a a- 1a 1 . .. a/b a/b/c % * a:b'.split(' '),
  ...[16, 53, 63, 64, 129, 253, 254, 1025].map((length) => 'x'.repeat(length)),
];

/** `hint` is the name of a field, a space, and its type or format. */
export function wordFor(dice: Dice, hint: string, isOdd: boolean): string {
  const { likely = [], unlikely = [] } = dictionary.find(({ pattern }) => pattern.test(hint)) ?? {};
  return dice.pick(isOdd ? dice.pick([unlikely, oddWords]) : likely);
}
