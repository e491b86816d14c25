import { clientRequests } from '../../base/metrics/client-metrics.ts';
import type { KeptConnections, OutgoingResponse } from '../contracts/outgoing.ts';
import { sendCounted } from './send-counted.ts';

test('a response counts by its status, and a failed connection as an error', async () => {
  const request = { host: '2001:db8::1', port: 443, tls: 'none', method: 'POST', path: '/', headers: {} } as const;
  const answering = (send: KeptConnections['send']): KeptConnections => ({ send }) as KeptConnections;
  await sendCounted(
    answering(async () => ({ status: 503 }) as OutgoingResponse),
    request,
  );
  await expect(
    sendCounted(
      answering(() => Promise.reject(new Error('refused'))),
      request,
    ),
  ).rejects.toThrow('refused');
  expect(clientRequests.rows().map(({ labels, value }) => [labels, value])).toEqual(
    ['503', '<error>'].map((code) => [{ code, method: 'POST', host: '[2001:db8::1]:443' }, 1]),
  );
});
