import type { Duplex } from 'node:stream';
import { DirectCopy } from '../../base/direct-copy.ts';
import { messageBuffer } from '../../base/http/web-socket.ts';
import { PacedWriter } from '../../base/paced-writer.ts';
import { closeAfterWriting, readBeforeWriteErrors } from '../../base/splice.ts';
import { HeaderJoiner } from '../../transport/spdy/header-joiner.ts';
import type { Upgraded } from '../contracts/outgoing.ts';
import { TunnelFrames } from './tunnel-frames.ts';
import { type WebSocketClient, WebSocketSender } from './web-socket-sender.ts';

/** Copies SPDY between the messages of a paused WebSocket and a backend. Resolves when the backend has closed. */
export function runTunnel(client: WebSocketClient, { socket: backend, head }: Upgraded): Promise<void> {
  const { webSocket, socket } = client;
  readBeforeWriteErrors(backend);
  const sender = new WebSocketSender(client, backend);
  const toBackend = new PacedWriter(backend, webSocket);
  const requests = new HeaderJoiner();
  const responses = new HeaderJoiner();
  const sendToClient = (bytes: Buffer): void => void (bytes.length > 0 && sender.send(bytes));
  return new Promise((resolve) => {
    webSocket.on('message', (message) => toBackend.write(requests.join(messageBuffer(message))));
    webSocket.on('close', () => {
      toBackend.write(requests.end());
      closeAfterWriting(backend);
    });
    webSocket.on('error', () => undefined);
    backend.on('end', () => backend.end());
    backend.on('close', () => {
      sendToClient(responses.end());
      sender.end();
      resolve();
    });
    sendToClient(responses.join(head));
    if (!DirectCopy.start(backend, socket, (message, done) => webSocket.send(message, done), responses)) {
      backend.on('data', (chunk: Buffer) => sendToClient(responses.join(chunk)));
    }
    unwrapInPlace(socket, backend, requests);
    webSocket.resume();
  });
}

/** Takes the client's data before the WebSocket library does, which listens for `data`. */
function unwrapInPlace(socket: Duplex, backend: Duplex, joiner: HeaderJoiner): void {
  // The library would also see what the socket has read already.
  if (socket.readableLength > 0) return;
  const frames = new TunnelFrames();
  DirectCopy.start(socket, backend, (chunk, done) => {
    const { payload, rest } = frames.unwrap(chunk);
    const bytes = joiner.join(payload);
    // DirectCopy expects the call of `done` if any write is pending afterwards.
    if (bytes.length > 0 || rest.length > 0 || backend.writableLength > 0) backend.write(bytes, done);
    if (rest.length > 0) socket.emit('data', rest);
  });
}
