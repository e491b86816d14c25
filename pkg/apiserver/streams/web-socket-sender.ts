import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { PacedWriter, type Source } from '../../base/paced-writer.ts';

/** A WebSocket, and the connection that carries it. */
export interface WebSocketClient {
  readonly webSocket: WebSocket;
  readonly socket: Duplex;
}

/** Sends the data of a source to a WebSocket client, at the client's pace. */
export class WebSocketSender {
  readonly #webSocket: WebSocket;
  readonly #socket: Duplex;
  readonly #writer: PacedWriter;
  constructor({ webSocket, socket }: WebSocketClient, source: Source) {
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#writer = new PacedWriter(socket, source, (message, done) => webSocket.send(message, done));
  }

  send(message: Buffer): void {
    this.#writer.write(message);
  }

  /** Closes the WebSocket after the last message. Closing it earlier would leave a slow client only 30 s to read. */
  end(): void {
    // The client may be blocked in sending input that now has no reader.
    this.#webSocket.removeAllListeners('message').resume();
    const close = (): void => this.#webSocket.close(1000);
    if (this.#socket.writable && this.#socket.writableLength > 0) this.#socket.write(Buffer.alloc(0), close);
    else close();
  }
}
