import { parseNetDev } from './network-counters.ts';

test("lists a pod's interfaces without loopback", () => {
  const text = `Inter-|   Receive                                                |  Transmit
 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
    lo:     100       1    0    0    0     0          0         0      100       1    0    0    0     0       0          0
  eth0:1234567    1200    1    2    0     0          0         0    89012     800    3    4    0     0       0          0
`;
  expect(parseNetDev(text)).toEqual([
    {
      name: 'eth0',
      rxBytes: 1_234_567,
      rxPackets: 1200,
      rxErrors: 1,
      rxDropped: 2,
      txBytes: 89_012,
      txPackets: 800,
      txErrors: 3,
      txDropped: 4,
    },
  ]);
});
