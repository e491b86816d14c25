import { readFileSync } from 'node:fs';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import type { Credentials } from '../../support/control-plane/credentials.ts';
import type { Target } from './workloads.ts';

/**
 * Starts a server that shows the upper limit for any API server on this machine and runtime: the same TLS and HTTP/2,
 * which reads a request body and sends a prepared response of the same size, without store, decoding and
 * authentication. The difference to the real server is the server's own cost; the rest belongs to the client and the
 * connection.
 */
export async function startBaseline(
  credentials: Credentials,
  answers: ReadonlyMap<string, Buffer>,
): Promise<{ readonly target: Target; stop(): void }> {
  const server = createSecureServer({
    cert: readFileSync(credentials.servingCertFile),
    key: readFileSync(credentials.servingKeyFile),
  });
  server.on('stream', (stream, headers) => {
    stream.resume();
    stream.on('end', () => {
      const list = String(headers[':path']).includes('?resourceVersion=');
      const body =
        (list ? answers.get(String(headers.accept ?? '')) : undefined) ?? answers.get('default') ?? Buffer.alloc(0);
      stream.respond({ ':status': 200, 'content-type': 'application/json' });
      stream.end(body);
    });
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const token = '';
  return {
    target: { port: (server.address() as AddressInfo).port, caFile: credentials.caFile, token },
    stop: () => {
      server.close();
    },
  };
}
