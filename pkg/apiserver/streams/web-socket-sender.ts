import type { WebSocket } from 'ws';

/** The limit of data that the client has not received. Above it, the source is paused. */
const bufferedBytesMax = 1024 * 1024;

export interface Source {
  pause(): unknown;
  resume(): unknown;
}

/** Sends the data of a source to a WebSocket client, at the client's pace. */
export class WebSocketSender {
  readonly #client: WebSocket;
  readonly #source: Source;
  #unsentBytes = 0;
  #unsentMessages = 0;
  #isEnding = false;
  constructor(client: WebSocket, source: Source) {
    this.#client = client;
    this.#source = source;
  }

  send(message: Buffer): void {
    this.#unsentBytes += message.length;
    this.#unsentMessages++;
    // The callback also runs if the client has left.
    this.#client.send(message, () => {
      this.#unsentBytes -= message.length;
      this.#unsentMessages--;
      if (this.#unsentBytes < bufferedBytesMax) this.#source.resume();
      this.#closeIfSent();
    });
    if (this.#unsentBytes >= bufferedBytesMax) this.#source.pause();
  }

  /** Closes the WebSocket after the last message. Closing it earlier would leave a slow client only 30 s to read. */
  end(): void {
    this.#isEnding = true;
    // The client may be blocked in sending input that now has no reader.
    this.#client.removeAllListeners('message').resume();
    this.#closeIfSent();
  }

  #closeIfSent(): void {
    if (this.#isEnding && this.#unsentMessages === 0) this.#client.close(1000);
  }
}
