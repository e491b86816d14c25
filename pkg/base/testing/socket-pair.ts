import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { listen } from '../http/listen.ts';
import { createServingChain } from '../pki/certificates.ts';

const host = '127.0.0.1';

export type Transport = 'TCP' | 'TLS';
export const transports: readonly Transport[] = ['TCP', 'TLS'];

let chain: ReturnType<typeof createServingChain> | undefined;

/** Returns the client's and the server's end of a new connection on the loopback interface. */
export async function socketPair(transport: Transport): Promise<readonly [Socket, Socket]> {
  chain ??= createServingChain('authority', { commonName: 'server', dnsNames: ['localhost'] }, Date.now());
  const { certPem: cert, keyPem: key, caPem: ca } = await chain;
  const isTls = transport === 'TLS';
  const server = isTls ? createTlsServer({ cert, key, allowHalfOpen: true }) : createServer({ allowHalfOpen: true });
  const options = { host, port: await listen(server, { host, port: 0 }), allowHalfOpen: true };
  const client = isTls ? connectTls({ ...options, ca, servername: 'localhost' }) : connect(options);
  const [[accepted]] = await Promise.all([
    once(server, isTls ? 'secureConnection' : 'connection') as Promise<[Socket]>,
    once(client, isTls ? 'secureConnect' : 'connect'),
  ]);
  server.close();
  return [client, accepted];
}
