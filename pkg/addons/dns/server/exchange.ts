import { createSocket } from 'node:dgram';
import { connect } from 'node:net';
import type { Clock } from '../../../base/clock.ts';
import type { Upstream } from '../corefile/forward-options.ts';
import type { QueryUpstream } from '../plugins/forward.ts';

const headerBytes = 12;

/** Returns whether the message has the id and the question of the query; other messages may be forged. */
function responses(message: Buffer, requested: Buffer): boolean {
  if (
    message.length < headerBytes ||
    message.readUInt16BE(0) !== requested.readUInt16BE(0) ||
    (message.readUInt8(2) & 0x80) === 0
  )
    return false;
  let end = headerBytes;
  while ((requested[end] ?? 0) !== 0) end += (requested[end] ?? 0) + 1;
  end += 5;
  // A resolver that could not parse the query leaves the question out.
  if (message.readUInt16BE(4) === 0) return message.length === headerBytes || (message.readUInt8(3) & 15) !== 0;
  return (
    message.toString('latin1', headerBytes, end).toLowerCase() ===
    requested.toString('latin1', headerBytes, end).toLowerCase()
  );
}

/**
 * A query is sent once more after this time, in case it was lost. It also makes the kernel report an unreachable
 * address, which it does on the next send.
 */
const repeatMs = 250;

/**
 * Uses a new socket for each query, so that the kernel chooses a random port: together with the id it protects against
 * forged answers.
 */
export function systemExchange(clock: Clock): QueryUpstream {
  return (upstream, message, transport, { timeoutMs, signal }) =>
    new Promise((resolve, reject) => {
      let open: OpenExchange | undefined;
      const settle = (finish: () => void): void => {
        timer.cancel();
        repeat.cancel();
        signal.removeEventListener('abort', stop);
        open?.close();
        finish();
      };
      const stop = (): void => settle(() => reject(signal.reason as Error));
      const timer = clock.after(timeoutMs, () =>
        settle(() => reject(new Error(`no response within ${timeoutMs / 1000} s`))),
      );
      const repeat = clock.after(repeatMs, () => open?.repeat());
      if (signal.aborted) {
        stop();
        return;
      }
      signal.addEventListener('abort', stop, { once: true });
      const accept = (response: Buffer): void => {
        if (responses(response, message)) settle(() => resolve(response));
      };
      open = (transport === 'udp' ? overUdp : overTcp)(upstream, message, accept, (err) => settle(() => reject(err)));
    });
}

interface OpenExchange {
  close(): void;
  repeat(): void;
}

type Send = (
  upstream: Upstream,
  message: Buffer,
  accept: (response: Buffer) => void,
  fail: (err: Error) => void,
) => OpenExchange;

const overUdp: Send = ({ address, port, localAddress }, message, accept, fail) => {
  const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4');
  let state: 'connecting' | 'connected' | 'closed' = 'connecting';
  socket.on('message', accept);
  socket.on('error', (err) => {
    if (state !== 'closed') fail(err);
  });
  // A callback passed to `connect` would also be called after a failure, such as a missing route.
  socket.once('connect', () => {
    if (state === 'closed') return;
    state = 'connected';
    socket.send(message);
  });
  if (localAddress !== undefined) socket.bind(0, localAddress);
  // A connected socket receives only messages from this address, and errors when the port is closed.
  socket.connect(port, address);
  return {
    repeat: () => {
      if (state === 'connected') socket.send(message);
    },
    close: () => {
      state = 'closed';
      socket.close();
    },
  };
};

const overTcp: Send = ({ address, port, localAddress }, message, accept, fail) => {
  const socket = connect({ host: address, port, noDelay: true, ...(localAddress !== undefined && { localAddress }) });
  let received: Buffer = Buffer.alloc(0);
  const length = Buffer.alloc(2);
  length.writeUInt16BE(message.length);
  socket.on('connect', () => socket.write(Buffer.concat([length, message])));
  socket.on('data', (chunk: Buffer) => {
    received = Buffer.concat([received, chunk]);
    while (received.length >= 2 && received.length >= 2 + received.readUInt16BE(0)) {
      const end = 2 + received.readUInt16BE(0);
      accept(received.subarray(2, end));
      received = received.subarray(end);
    }
  });
  socket.on('error', fail);
  socket.on('end', () => fail(new Error('the connection ended without an answer')));
  return { close: () => socket.destroy(), repeat: () => undefined };
};
