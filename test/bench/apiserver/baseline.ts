import { readFileSync } from 'node:fs';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import type { Credentials } from '../../support/control-plane/credentials.ts';
import type { Target } from './workloads.ts';

/**
 * Starts a server that gives the upper bound for an API server on this host and runtime. It uses the same TLS and
 * HTTP/2 code and sends prepared responses of the same size, without storage, decoding or authentication. The
 * difference from the real server is the server's own cost.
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
