/** Connections to other members. Both kinds follow the policy of this member's own peer port. */
import { connect, type Socket } from 'node:net';
import { createSecureContext } from 'node:tls';
import { credentials, type ChannelCredentials } from '@grpc/grpc-js';
import { verifyingCredentials } from '../../base/pki/grpc-credentials.ts';
import { connectVerified, type VerifiedOptions } from '../../base/pki/verify-peer.ts';
import { exclusionReason } from '../tls/certificate-rules.ts';
import { readTlsFiles, tlsFilesStamp } from '../tls/tls-files.ts';
import type { TlsPolicy } from '../tls/tls-policy.ts';
import { urlAddress } from '../url-address.ts';

/** Returns the credentials for gRPC calls to another member. Each connection uses the files as they are then. */
export function peerCredentials(url: string, policy: TlsPolicy): ChannelCredentials {
  if (!url.startsWith('https:')) return credentials.createInsecure();
  return verifyingCredentials(urlAddress(new URL(url)).host, () => connectionOptions(policy));
}

/**
 * Opens a connection for Raft messages. Throws when the certificate files cannot be read; later errors are events of
 * the socket.
 */
export function dialPeer(url: string, policy: TlsPolicy): Socket {
  const address = urlAddress(new URL(url));
  return url.startsWith('https:') ? connectVerified({ ...address, ...connectionOptions(policy) }) : connect(address);
}

/** A secure context costs as much as the rest of a connection. */
const cachedOptions = new WeakMap<TlsPolicy, { readonly stamp: string; readonly options: VerifiedOptions }>();

function connectionOptions(policy: TlsPolicy): VerifiedOptions {
  const files = {
    certFile: policy.clientCertFile ?? policy.certFile,
    keyFile: policy.clientKeyFile ?? policy.keyFile,
    trustedCaFile: policy.trustedCaFile,
  };
  const stamp = tlsFilesStamp(files);
  const cached = cachedOptions.get(policy);
  if (cached?.stamp === stamp) return cached.options;
  const contents = readTlsFiles(files);
  const options: VerifiedOptions = {
    secureContext: createSecureContext({ ...contents, ...policy.protocol }),
    ca: contents.ca,
    checkCertificate: (certificate) => {
      const reason = exclusionReason(certificate, policy);
      return reason === undefined ? undefined : new Error(reason);
    },
  };
  cachedOptions.set(policy, { stamp, options });
  return options;
}
