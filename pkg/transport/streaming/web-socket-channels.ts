import { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { messageBuffer } from '../../base/http/web-socket.ts';
import { closeAfterReading } from '../../base/splice.ts';
import { commandChannels, halfCloseProtocol } from './remote-streams.ts';

/** In the base64 protocols, the channel is a digit. */
const digitZero = '0'.charCodeAt(0);

/**
 * The server side of the `channel.k8s.io` protocols, in which the first byte of each message is its channel. When the
 * client leaves, each channel ends after the data that has arrived, and further output is discarded.
 */
export class WebSocketChannels {
  readonly protocol: string;
  readonly closed: Promise<void>;
  readonly #client: WebSocket;
  readonly #isBase64: boolean;
  /** The channels that still take input. */
  readonly #inputs = new Map<number, Duplex>();
  /** The client is paused until these have been read. */
  readonly #fullChannels = new Set<number>();

  constructor(client: WebSocket, protocol: string) {
    this.protocol = protocol;
    this.#client = client;
    this.#isBase64 = protocol.includes('base64.');
    client.on('message', (message) => this.#receive(messageBuffer(message)));
    client.on('error', () => undefined);
    this.closed = new Promise((resolve) => {
      client.once('close', () => {
        for (const [channel, stream] of this.#inputs) {
          this.#endInput(channel);
          closeAfterReading(stream);
        }
        resolve();
      });
    });
  }

  /** The server cannot half-close a channel, so the end of its output also ends its input. */
  open(channel: number): Duplex {
    const stream = new Duplex({
      read: () => this.#release(channel),
      write: (chunk: Buffer, _encoding, done) => this.#client.send(this.#encode(channel, chunk), () => done()),
      final: (done) => {
        this.#endInput(channel);
        done();
      },
      destroy: (err, done) => {
        this.#inputs.delete(channel);
        this.#release(channel);
        done(err);
      },
    });
    this.#inputs.set(channel, stream);
    return stream;
  }

  /** Starts to receive. Messages for a channel that is not open are ignored. */
  start(): void {
    this.#client.resume();
  }

  close(): void {
    for (const channel of this.#inputs.keys()) this.#endInput(channel);
    this.#client.close(1000);
  }

  #encode(channel: number, payload: Buffer): Buffer | string {
    if (this.#isBase64) return String.fromCharCode(digitZero + channel) + payload.toString('base64');
    return Buffer.concat([Buffer.of(channel), payload]);
  }

  #receive(message: Buffer): void {
    if (message.length < 2) return;
    const channel = message.readUInt8(0) - (this.#isBase64 ? digitZero : 0);
    if (channel === commandChannels.close && this.protocol === halfCloseProtocol) {
      this.#endInput(message.readUInt8(1));
      return;
    }
    const payload = this.#isBase64 ? Buffer.from(message.toString('latin1', 1), 'base64') : message.subarray(1);
    if (this.#inputs.get(channel)?.push(payload) === false) {
      this.#fullChannels.add(channel);
      this.#client.pause();
    }
  }

  #endInput(channel: number): void {
    this.#inputs.get(channel)?.push(null);
    this.#inputs.delete(channel);
    this.#release(channel);
  }

  #release(channel: number): void {
    if (this.#fullChannels.delete(channel) && this.#fullChannels.size === 0) this.#client.resume();
  }
}
