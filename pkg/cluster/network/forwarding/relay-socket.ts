/**
 * TCP sockets that reuse their read buffers. An ordinary socket reads at most 64 KiB at a time, each time into new
 * memory, which takes half of a relay's CPU time.
 */
import { Socket, type SocketConstructorOpts } from 'node:net';
import type { Duplex } from 'node:stream';
import type { SelfForwarding } from '../../../base/splice.ts';

const firstBufferBytes = 16 * 1024;
/** A connection gets buffers of this size once a read has filled its first one. */
const bulkBufferBytes = 512 * 1024;

/** One direction of a relay. A buffer is not read into while a write still needs it. */
class Transfer {
  #bufferBytes = firstBufferBytes;
  readonly #spareBuffers: Uint8Array[] = [];
  #ends: { readonly source: Socket; readonly destination: Duplex } | undefined;

  connect(source: Socket, destination: Duplex): void {
    this.#ends = { source, destination };
  }

  takeBuffer(): Uint8Array {
    const spare = this.#spareBuffers.pop();
    return spare?.length === this.#bufferBytes ? spare : Buffer.allocUnsafeSlow(this.#bufferBytes);
  }

  /** Returns whether the source may read on. The data is discarded if the destination has ended. */
  send(size: number, buffer: Uint8Array): boolean {
    if (size === buffer.length) this.#bufferBytes = bulkBufferBytes;
    if (this.#ends?.destination.writable !== true) {
      this.#spareBuffers.push(buffer);
      return true;
    }
    const { source, destination } = this.#ends;
    let isQueued = false;
    destination.write(buffer.subarray(0, size), () => {
      if (!isQueued) return;
      this.#spareBuffers.push(buffer);
      source.resume();
    });
    isQueued = destination.writableLength > 0;
    if (!isQueued) this.#spareBuffers.push(buffer);
    return !isQueued;
  }
}

/** Node.js creates an accepted socket with these options, but does not document that use. */
interface HandleOptions extends Pick<SocketConstructorOpts, 'handle'> {
  readonly pauseOnCreate?: boolean;
}

/** It emits no `data`, and reads nothing until `splice` joins it to another TCP socket. */
export class RelaySocket extends Socket implements SelfForwarding {
  readonly #transfer: Transfer;

  constructor(handleOptions: HandleOptions = {}) {
    const transfer = new Transfer();
    const options: SocketConstructorOpts = {
      ...handleOptions,
      allowHalfOpen: true,
      onread: { buffer: () => transfer.takeBuffer(), callback: (size, buffer) => transfer.send(size, buffer) },
    };
    super(options);
    this.#transfer = transfer;
    this.pause();
  }

  /**
   * Takes over a connection in the listener of its server's `connection` event, because a server has no option `onread`.
   * Each of the two sockets closes with the other, so the server still counts the connection.
   */
  static takeOver(accepted: Socket): Socket {
    const owner: Socket & { _handle?: HandleOptions['handle'] } = accepted;
    const { _handle: handle } = owner;
    if (!handle) return accepted;
    Object.assign(owner, { _handle: null });
    const socket = new RelaySocket({ handle, pauseOnCreate: true });
    socket.once('close', () => accepted.destroy());
    accepted.once('close', () => socket.destroy());
    return socket;
  }

  forwardTo(destination: Duplex): void {
    this.#transfer.connect(this, destination);
  }
}
