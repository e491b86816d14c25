import { createReadStream } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import path from 'node:path';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream';
import type { DashboardBackend } from './dashboard-server.ts';

/** Serves one recording file instead of a cluster. */
export class RecordingBackend implements DashboardBackend {
  readonly #file: string;
  /** The URL path of the recording. */
  readonly path: string;

  constructor(file: string) {
    this.#file = file;
    this.path = `/recordings/${encodeURIComponent(path.basename(file))}`;
  }

  handle(request: IncomingMessage, response: ServerResponse): void {
    if (request.url !== this.path || request.method !== 'GET') {
      response.writeHead(404, { 'content-type': 'text/plain' }).end('this server only serves a recording\n');
      return;
    }
    // Read the file on every request, because it may have been recorded again.
    const content = createReadStream(this.#file);
    content.once('error', (err) => {
      if (!response.headersSent) response.writeHead(404, { 'content-type': 'text/plain' }).end(err.message);
    });
    content.once('open', () => {
      response.writeHead(200, { 'content-type': 'application/octet-stream', 'cache-control': 'no-store' });
      pipeline(content, response, () => undefined);
    });
  }

  upgrade(_request: IncomingMessage, socket: Duplex): void {
    socket.end('HTTP/1.1 404 Not Found\r\nconnection: close\r\n\r\n');
  }

  close(): void {
    // There is nothing to close.
  }
}
