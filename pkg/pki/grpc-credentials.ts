import { isIP, type Socket } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import { credentials, type ChannelCredentials } from '@grpc/grpc-js';
import { connectVerified } from './verify-peer.ts';

type Connector = ReturnType<ChannelCredentials['_createSecureConnector']>;

/**
 * Returns credentials for a gRPC channel to `host` that verify the server with `connectVerified`. Throws when the
 * certificate or the key cannot be used.
 */
export function verifyingCredentials(
  host: string,
  tls: { readonly ca?: Buffer | undefined; readonly cert?: Buffer | undefined; readonly key?: Buffer | undefined },
): ChannelCredentials {
  const made = credentials.createSsl(tls.ca ?? null, tls.key ?? null, tls.cert ?? null);
  const files: SecureContextOptions = { ca: tls.ca, cert: tls.cert, key: tls.key };
  const connect: Connector['connect'] = (plain: Socket) =>
    new Promise((resolve, reject) => {
      // An IP address cannot be sent as server name.
      const name = isIP(host) === 0 ? { servername: host } : {};
      const socket = connectVerified({ ...files, ...name, host, socket: plain, ALPNProtocols: ['h2'] });
      socket.once('secureConnect', () => resolve({ socket, secure: true })).on('error', reject);
    });
  const usual = made._createSecureConnector.bind(made);
  made._createSecureConnector = (...given) => Object.assign(usual(...given), { connect });
  return made;
}
