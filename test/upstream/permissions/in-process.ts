import { setMaxListeners } from 'node:events';
import { Duplex, Readable } from 'node:stream';
import type { X509Certificate } from 'node:crypto';
import { Cancellation } from '../../../pkg/base/signals.ts';
import type { HttpRequest, HttpResponse } from '../../../pkg/apiserver/contracts/http.ts';
import type { ApiServer } from '../../../pkg/apiserver/server.ts';
import type { Sent } from './requests.ts';

export interface Reply {
  readonly status: number;
  readonly text: string;
}

const enough = new Error('the response has started');
const neverStopping = new AbortController().signal;
setMaxListeners(0, neverStopping);

/** Collects a response, without backpressure or disconnects. */
class CollectedResponse implements HttpResponse {
  statusCode = 200;
  headersSent = false;
  writableEnded = false;
  destroyed = false;
  readonly chunks: string[] = [];
  setHeader(): void {}
  removeHeader(): void {}
  flushHeaders(): void {
    this.headersSent = true;
  }
  write(chunk: Buffer | string): boolean {
    this.headersSent = true;
    this.chunks.push(chunk.toString());
    return true;
  }
  end(chunk?: Buffer | string): void {
    if (chunk !== undefined) this.write(chunk);
    this.headersSent = true;
    this.writableEnded = true;
  }
  destroy(): void {
    this.destroyed = true;
  }
  on(): void {}
  once(): void {}
  off(): void {}
}

function requestOf({ method, url, body }: Sent, headers: Readonly<Record<string, string>>): HttpRequest {
  return Object.assign(Readable.from(body === '' ? [] : [Buffer.from(body)]), {
    method,
    url,
    headers: { ...headers },
    rawHeaders: Object.entries(headers).flat(),
    socket: { remoteAddress: '127.0.0.1' },
  });
}

/** Calls the server's handler without a connection. */
export async function sendInProcess(
  server: ApiServer,
  sent: Sent,
  more: Readonly<Record<string, string>>,
  certificate: X509Certificate | undefined,
): Promise<Reply> {
  const headers = { ...sent.headers, ...more };
  const cancellation = new Cancellation();
  const incoming = {
    request: requestOf(sent, headers),
    cancellation,
    stopping: neverStopping,
    ...(certificate === undefined ? {} : { certificate }),
  };
  if (headers['upgrade'] === undefined) {
    const response = new CollectedResponse();
    await server.handle({ ...incoming, response });
    cancellation.abort(enough);
    return { status: response.statusCode, text: response.chunks.join('') };
  }
  return new Promise((resolve, reject) => {
    const socket = new Duplex({
      read: () => undefined,
      write: (chunk: Buffer, _encoding, done) => {
        const text = chunk.toString();
        resolve({ status: Number(/^HTTP\/1\.1 (\d{3})/.exec(text)?.[1]), text });
        done();
        cancellation.abort(enough);
        socket.destroy();
      },
    });
    socket.on('error', () => undefined);
    server.handle({ ...incoming, upgrade: { socket, head: Buffer.alloc(0) } }).catch(reject);
  });
}
