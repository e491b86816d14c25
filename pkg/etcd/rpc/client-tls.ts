import { readFileSync, statSync } from 'node:fs';
import { type SecureContextOptions, type TLSSocket, type TlsOptions } from 'node:tls';
import type { ClientTlsRules } from '../client-config.ts';
import type { TlsFiles } from '../config.ts';
import { allowedHostError, clientCertificateError, noResumption } from '../../pki/verify-peer.ts';

function contextOf(files: TlsFiles, rules: ClientTlsRules): SecureContextOptions {
  return {
    cert: readFileSync(files.certFile ?? ''),
    key: readFileSync(files.keyFile ?? ''),
    ...noResumption,
    minVersion: rules.minVersion,
    maxVersion: rules.maxVersion,
    ...(files.trustedCaFile === undefined ? {} : { ca: readFileSync(files.trustedCaFile) }),
    ...(rules.crlFile === undefined ? {} : { crl: readFileSync(rules.crlFile) }),
    ...(rules.ciphers === undefined ? {} : { ciphers: rules.ciphers }),
  };
}

/**
 * The TLS settings of the client port. The files are read again when they change, so that renewed certificates need no
 * restart.
 */
export class ClientTls {
  readonly #files: TlsFiles;
  readonly #rules: ClientTlsRules;
  #stamp = '';
  #ca: SecureContextOptions['ca'];
  /** Throws when a file cannot be read or used. */
  constructor(files: TlsFiles, rules: ClientTlsRules) {
    this.#files = files;
    this.#rules = rules;
  }
  options(): TlsOptions {
    this.#stamp = this.#stampNow();
    const context = contextOf(this.#files, this.#rules);
    this.#ca = context.ca;
    return {
      ...context,
      requestCert: this.#files.clientCertAuth,
      // `rejectionReason` verifies clients against the CA file. Only OpenSSL checks revocation lists.
      rejectUnauthorized: this.#files.clientCertAuth && (context.ca === undefined || context.crl !== undefined),
    };
  }
  /**
   * Returns new settings when a file has changed, otherwise undefined. Throws when a file is incomplete; call again
   * later.
   */
  renewed(): SecureContextOptions | undefined {
    const stamp = this.#stampNow();
    if (stamp === this.#stamp) return undefined;
    const context = contextOf(this.#files, this.#rules);
    this.#stamp = stamp;
    this.#ca = context.ca;
    return context;
  }
  /** Returns the reason to reject a client; undefined when it is accepted. */
  rejectionReason(socket: TLSSocket): string | undefined {
    const fault =
      this.#files.clientCertAuth && this.#ca !== undefined ? clientCertificateError(socket, this.#ca) : undefined;
    if (fault !== undefined) return fault.message;
    return allowedHostError(socket, this.#rules.allowedHostnames, '--client-cert-allowed-hostname');
  }
  #stampNow(): string {
    return [this.#files.certFile, this.#files.keyFile, this.#files.trustedCaFile, this.#rules.crlFile]
      .map((file) => {
        if (file === undefined) return '';
        const { mtimeMs, ino, size } = statSync(file);
        return `${mtimeMs}/${ino}/${size}`;
      })
      .join();
  }
}
