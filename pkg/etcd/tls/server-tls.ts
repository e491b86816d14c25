import { createSecureContext, type SecureContextOptions, type Server, type TLSSocket, type TlsOptions } from 'node:tls';
import { must } from '../../base/assert.ts';
import { errorMessage } from '../../base/errors.ts';
import { clientCertificateError, noResumption, peerCertificate } from '../../base/pki/verify-peer.ts';
import { addressMismatch, exclusionReason } from './certificate-rules.ts';
import { revokedSerials } from './revocation-list.ts';
import { readTlsFiles, tlsFilesStamp } from './tls-files.ts';
import type { TlsPolicy } from './tls-policy.ts';

/**
 * How often the certificate files are checked for changes. New connections use renewed certificates; existing ones
 * continue.
 */
export const renewalCheckMs = 5000;

/** Applies a policy to a port. The files are read again when they change, so renewed certificates need no restart. */
export class ServerTls {
  readonly #policy: TlsPolicy;
  #stamp = '';
  #ca: SecureContextOptions['ca'];
  constructor(policy: TlsPolicy) {
    this.#policy = policy;
  }
  /** Throws when a file cannot be read. The server must call `verify` for each connection. */
  options(): TlsOptions {
    checkLaterFiles(this.#policy);
    this.#stamp = tlsFilesStamp(this.#policy);
    const context = this.#readContext();
    this.#ca = context.ca;
    return { ...context, requestCert: context.ca !== undefined, rejectUnauthorized: false };
  }
  /** Updates the server and returns true if a file has changed. Throws when a file is incomplete; call again later. */
  renew(server: Server): boolean {
    const stamp = tlsFilesStamp(this.#policy);
    if (stamp === this.#stamp) return false;
    const context = this.#readContext();
    server.setSecureContext(context);
    this.#stamp = stamp;
    this.#ca = context.ca;
    return true;
  }
  /** Calls `accept` or `reject`, unless the connection ends first. */
  verify(socket: TLSSocket, accept: () => void, reject: (reason: string) => void): void {
    socket.on('error', () => socket.destroy());
    void this.#rejectionReason(socket)
      .catch(errorMessage)
      .then((reason) => {
        if (reason !== undefined) reject(reason);
        else if (!socket.destroyed) accept();
      });
  }

  async #rejectionReason(socket: TLSSocket): Promise<string | undefined> {
    if (this.#ca === undefined) return undefined;
    const chainError = clientCertificateError(socket, this.#ca);
    if (chainError !== undefined) return chainError.message;
    const certificate = must(peerCertificate(socket), 'a verified caller has a certificate');
    const reason = exclusionReason(certificate, this.#policy);
    if (reason !== undefined || !this.#policy.verifiesAddress) return reason;
    if (socket.remoteAddress === undefined) return 'the connection has ended';
    return addressMismatch(certificate, socket.remoteAddress);
  }
  #readContext(): SecureContextOptions {
    return { ...readTlsFiles(this.#policy), ...this.#policy.protocol, ...noResumption };
  }
}

/** Throws now for an unusable file that would otherwise fail each connection. */
function checkLaterFiles({ crlFile, clientCertFile, clientKeyFile, trustedCaFile }: TlsPolicy): void {
  if (crlFile !== undefined) revokedSerials(crlFile);
  if (clientCertFile === undefined) return;
  createSecureContext(readTlsFiles({ certFile: clientCertFile, keyFile: clientKeyFile, trustedCaFile }));
}
