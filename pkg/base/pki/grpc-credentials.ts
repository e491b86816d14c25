import { isIP, type Socket } from 'node:net';
import { credentials, type ChannelCredentials } from '@grpc/grpc-js';
import { connectVerified, type VerifiedOptions } from './verify-peer.ts';

type Connector = ReturnType<ChannelCredentials['_createSecureConnector']>;

/** Returns credentials for a gRPC channel to `host`, whose connections `connectVerified` makes with `options()`. */
export function verifyingCredentials(host: string, options: () => VerifiedOptions): ChannelCredentials {
  // An empty bundle saves loading the roots for a context that is never used.
  const made = credentials.createSsl(Buffer.from('\n'));
  const connect: Connector['connect'] = (plain: Socket) =>
    new Promise((resolve, reject) => {
      // An IP address cannot be sent as server name.
      const name = isIP(host) === 0 ? { servername: host } : {};
      const socket = connectVerified({ ...options(), ...name, host, socket: plain, ALPNProtocols: ['h2'] });
      socket.once('secureConnect', () => resolve({ socket, secure: true })).on('error', reject);
    });
  const usual = made._createSecureConnector.bind(made);
  made._createSecureConnector = (...given) => Object.assign(usual(...given), { connect });
  return made;
}
