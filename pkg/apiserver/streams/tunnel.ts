import type { Duplex } from 'node:stream';
import { DirectCopy } from '../../base/direct-copy.ts';
import { messageBuffer } from '../../base/http/web-socket.ts';
import { PacedWriter } from '../../base/paced-writer.ts';
import { closeAfterWriting, readBeforeWriteErrors } from '../../base/splice.ts';
import type { Upgraded } from '../contracts/outgoing.ts';
import { TunnelFrames } from './tunnel-frames.ts';
import { type WebSocketClient, WebSocketSender } from './web-socket-sender.ts';

/** Copies bytes between the messages of a paused WebSocket and a backend. Resolves when the backend has closed. */
export function runTunnel(client: WebSocketClient, { socket: backend, head }: Upgraded): Promise<void> {
  const { webSocket } = client;
  readBeforeWriteErrors(backend);
  const sender = new WebSocketSender(client, backend);
  const toBackend = new PacedWriter(backend, webSocket);
  return new Promise((resolve) => {
    webSocket.on('message', (message) => toBackend.write(messageBuffer(message)));
    webSocket.on('close', () => closeAfterWriting(backend));
    webSocket.on('error', () => undefined);
    backend.on('end', () => backend.end());
    backend.on('close', () => {
      sender.end();
      resolve();
    });
    if (head.length > 0) sender.send(head);
    sender.sendAllOf(backend);
    unwrapInPlace(client.socket, backend);
    webSocket.resume();
  });
}

/** Takes the client's data before the WebSocket library does, which listens for `data`. */
function unwrapInPlace(socket: Duplex, backend: Duplex): void {
  // The library would also see what the socket has read already.
  if (socket.readableLength > 0) return;
  const frames = new TunnelFrames();
  DirectCopy.start(socket, backend, (chunk, done) => {
    const { payload, rest } = frames.unwrap(chunk);
    backend.write(payload, done);
    if (rest.length > 0) socket.emit('data', rest);
  });
}
