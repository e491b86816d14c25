import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { gzipSync } from 'node:zlib';

const types: Readonly<Record<string, string>> = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css' };

export interface ServedSite {
  readonly address: string;
  /** The gzipped size of each file that was sent. */
  readonly sent: ReadonlyMap<string, number>;
  readonly stop: () => Promise<void>;
}

/** A generic static file server that serves the playground from a nested path, as many hosts do. */
export async function serveSite(folder: string): Promise<ServedSite> {
  const sent = new Map<string, number>();
  const packed = new Map<string, Buffer>();
  const root = '/some/folder/';
  const server = createServer(({ url = '' }, response) => {
    const name = url.startsWith(root) ? url.slice(root.length).replace(/\?.*/, '') || 'index.html' : 'absent';
    try {
      const body = packed.get(name) ?? gzipSync(readFileSync(path.join(folder, path.basename(name))), { level: 9 });
      packed.set(name, body);
      sent.set(name, body.length);
      response.writeHead(200, { 'content-type': types[path.extname(name)], 'content-encoding': 'gzip' }).end(body);
    } catch {
      response.writeHead(404).end();
    }
  });
  // A test that fails before it stops the server must not keep Jest running.
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}${root}`,
    sent,
    stop: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
