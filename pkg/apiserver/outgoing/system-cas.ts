import { readFileSync } from 'node:fs';

/** Where distributions keep the authorities of the machine, in the order in which Go's programs look for them. */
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
      if (text.includes('-----BEGIN CERTIFICATE-----')) return text;
    } catch {
      // Other distributions have other files.
    }
  }
  return undefined;
}

let found: { readonly pem: string | undefined } | undefined;

/**
 * Returns the authorities that this machine trusts, among them those that a company has added. Node has a list of its
 * own, which counts only where the machine has none. They are read once, as Go does.
 */
export function systemCas(): string | undefined {
  found ??= { pem: readCas(bundles) };
  return found.pem;
}
