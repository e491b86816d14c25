import { readFileSync } from 'node:fs';
import { certificateBlocks } from '../../base/x509/pem.ts';

/** Locations of the system CA bundle on different distributions, in the order that Go's crypto/x509 tries them. */
const bundles: readonly string[] = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/** Returns the first bundle that has certificates; undefined when no file has any. */
export function readCas(files: readonly string[]): string | undefined {
  for (const file of files) {
    try {
      const text = readFileSync(file, 'utf8');
      if (certificateBlocks(text).length > 0) return text;
    } catch {
      // Try the next distribution's path.
    }
  }
  return undefined;
}

let found: { readonly pem: string | undefined } | undefined;

/**
 * Returns the CAs that the host trusts, including any added by an administrator. Node's built-in list is used only if
 * the host has none. They are read once, as in Go.
 */
export function systemCas(): string | undefined {
  found ??= { pem: readCas(bundles) };
  return found.pem;
}
