import { readFileSync, statSync } from 'node:fs';
import { type SecureContextOptions, type Server, type TLSSocket, type TlsOptions } from 'node:tls';
import type { ClientTlsRules } from './client-config.ts';
import type { TlsFiles } from './config.ts';
import { allowedHostError, clientCertificateError, noResumption } from '../pki/verify-peer.ts';

/**
 * How often the certificate files are checked for changes. New connections use renewed certificates; existing ones
 * continue.
 */
export const renewalCheckMs = 5000;

/** The peer port has no flags for these settings. */
const noRules: ClientTlsRules = {
  crlFile: undefined,
  allowedHostnames: [],
  ciphers: undefined,
  minVersion: 'TLSv1.2',
  maxVersion: 'TLSv1.3',
};

export function contextOf(files: TlsFiles, rules = noRules): SecureContextOptions {
  return {
    cert: readFileSync(files.certFile ?? ''),
    key: readFileSync(files.keyFile ?? ''),
    ...noResumption,
    minVersion: rules.minVersion,
    maxVersion: rules.maxVersion,
    ...(files.trustedCaFile === undefined ? {} : { ca: readFileSync(files.trustedCaFile) }),
    ...(rules.crlFile === undefined ? {} : { crl: readRevocationList(rules.crlFile) }),
    ...(rules.ciphers === undefined ? {} : { ciphers: rules.ciphers }),
  };
}

/** Upstream reads a revocation list as DER, and Node only as PEM. */
function readRevocationList(file: string): Buffer | string {
  const content = readFileSync(file);
  if (content.includes('-----BEGIN')) return content;
  const lines = content.toString('base64').match(/.{1,64}/g) ?? [];
  return ['-----BEGIN X509 CRL-----', ...lines, '-----END X509 CRL-----'].join('\n');
}

/** Returns a string that changes when a file is written or replaced. */
export function stampOf(files: TlsFiles, rules = noRules): string {
  return [files.certFile, files.keyFile, files.trustedCaFile, rules.crlFile]
    .map((file) => {
      if (file === undefined) return '';
      const { mtimeMs, ino, size } = statSync(file);
      return `${mtimeMs}/${ino}/${size}`;
    })
    .join();
}

/**
 * The TLS settings of a port. The files are read again when they change, so that renewed certificates need no
 * restart.
 */
export class ServerTls {
  readonly #files: TlsFiles;
  readonly #rules: ClientTlsRules;
  #stamp = '';
  #ca: SecureContextOptions['ca'];
  constructor(files: TlsFiles, rules = noRules) {
    this.#files = files;
    this.#rules = rules;
  }
  /** Throws when a file cannot be read. */
  options(): TlsOptions {
    this.#stamp = stampOf(this.#files, this.#rules);
    const context = contextOf(this.#files, this.#rules);
    this.#ca = context.ca;
    return {
      ...context,
      requestCert: this.#files.clientCertAuth,
      // `rejectionReason` verifies clients against the CA file. Only OpenSSL checks revocation lists.
      rejectUnauthorized: this.#files.clientCertAuth && (context.ca === undefined || context.crl !== undefined),
    };
  }
  /** Updates the server and returns true if a file has changed. Throws when a file is incomplete; call again later. */
  renew(server: Server): boolean {
    const stamp = stampOf(this.#files, this.#rules);
    if (stamp === this.#stamp) return false;
    const context = contextOf(this.#files, this.#rules);
    server.setSecureContext(context);
    this.#stamp = stamp;
    this.#ca = context.ca;
    return true;
  }
  /** Returns the reason to reject a client; undefined when it is accepted. */
  rejectionReason(socket: TLSSocket): string | undefined {
    const fault =
      this.#files.clientCertAuth && this.#ca !== undefined ? clientCertificateError(socket, this.#ca) : undefined;
    if (fault !== undefined) return fault.message;
    return allowedHostError(socket, this.#rules.allowedHostnames, '--client-cert-allowed-hostname');
  }
}
