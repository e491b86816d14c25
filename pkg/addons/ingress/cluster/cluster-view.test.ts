import { expect, test } from '@jest/globals';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import { serversOf } from './cluster-view.ts';

test('a UDP port with the same number is not a backend', () => {
  const udp = { name: 'quic', port: 443, protocol: 'UDP' };
  const tcp = { name: 'https', port: 443, protocol: 'TCP' };
  const slice = {
    addressType: 'IPv4',
    endpoints: [{ addresses: ['192.0.2.1'] }],
    ports: [
      { ...udp, port: 1000 },
      { ...tcp, port: 2000 },
    ],
  } as unknown as EndpointSlice;
  const servers = (...ports: readonly object[]): unknown => serversOf({ spec: { ports } } as Service, 443, [slice]);
  expect(servers(udp, tcp)).toEqual([{ address: '192.0.2.1', port: 2000 }]);
  expect(servers(udp)).toEqual([]);
});
