import { createSocket } from 'node:dgram';
import { expect, test } from '@jest/globals';
import { encode } from 'dns-packet';
import { SystemClock } from '../../../base/clock.ts';
import { systemExchange } from './exchange.ts';

const exchange = systemExchange(new SystemClock());
const never = new AbortController().signal;
const message = encode({ type: 'query', id: 7, questions: [{ name: 'example.org', type: 'A' }] });

async function onPort(
  response: (times: number) => readonly Buffer[],
  body: (port: number) => Promise<void>,
): Promise<void> {
  const socket = createSocket('udp4');
  let times = 0;
  socket.on('message', (_, { port, address }) => {
    for (const reply of response(++times)) socket.send(reply, port, address);
  });
  await new Promise<void>((resolve) => {
    socket.bind(0, '127.0.0.1', resolve);
  });
  try {
    await body(socket.address().port);
  } finally {
    socket.close();
  }
}

const right = encode({ type: 'response', id: 7, questions: [{ name: 'example.org', type: 'A' }] });

test('a lost query is sent again', async () => {
  await onPort(
    (times) => (times === 1 ? [] : [right]),
    async (port) => {
      expect(
        await exchange({ address: '127.0.0.1', port }, message, 'udp', { timeoutMs: 5000, signal: never }),
      ).toEqual(right);
    },
  );
});

test('an answer with another id or question is ignored', async () => {
  const forged = [
    encode({ type: 'response', id: 8, questions: [{ name: 'example.org', type: 'A' }] }),
    encode({ type: 'response', id: 7, questions: [{ name: 'example.net', type: 'A' }] }),
  ];
  await onPort(
    () => [...forged, right],
    async (port) => {
      expect(
        await exchange({ address: '127.0.0.1', port }, message, 'udp', { timeoutMs: 5000, signal: never }),
      ).toEqual(right);
    },
  );
});

test('a closed port fails immediately, not after the timeout', async () => {
  let port = 0;
  await onPort(
    () => [],
    (free) => {
      port = free;
      return Promise.resolve();
    },
  );
  await expect(
    exchange({ address: '127.0.0.1', port }, message, 'udp', { timeoutMs: 20_000, signal: never }),
  ).rejects.toThrow('ECONNREFUSED');
  await expect(
    exchange({ address: '127.0.0.1', port }, message, 'tcp', { timeoutMs: 20_000, signal: never }),
  ).rejects.toThrow('ECONNREFUSED');
});

test('an address that the kernel refuses fails the query, and not the process', async () => {
  const broadcast = { address: '127.255.255.255', port: 53 };
  await expect(exchange(broadcast, message, 'udp', { timeoutMs: 5000, signal: never })).rejects.toThrow('EACCES');
});
