import { X509Certificate } from 'node:crypto';

/** Returns the PEM blocks of a file, each with its BEGIN and END lines. */
export function pemBlocks(text: string): readonly string[] {
  return text.match(/-----BEGIN [^-]+-----[\s\S]+?-----END [^-]+-----/g) ?? [];
}

/** Caches the last parse result. Control planes in one process share their keys and certificates. */
export function memoizeLast<Parsed>(read: (text: string) => Parsed): (text: string) => Parsed {
  let last: { readonly text: string; readonly parsed: Parsed } | undefined;
  return (text) => {
    if (last?.text !== text) last = { text, parsed: read(text) };
    return last.parsed;
  };
}

export const parseCertificates: (text: string) => readonly X509Certificate[] = memoizeLast((text) =>
  pemBlocks(text)
    .filter((block) => block.startsWith('-----BEGIN CERTIFICATE-----'))
    .map((block) => new X509Certificate(block)),
);

/** Throws unless the bytes are exactly one DER-encoded certificate. */
export function parseDerCertificate(der: Buffer): X509Certificate {
  const certificate = new X509Certificate(der);
  // OpenSSL also accepts PEM and trailing bytes.
  if (!certificate.raw.equals(der)) throw new Error('not a single DER-encoded certificate');
  return certificate;
}
