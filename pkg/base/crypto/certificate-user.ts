import type { X509Certificate } from 'node:crypto';

/** Returns the user of a client certificate: CN is the name, each O a group. */
export function certificateUser(cert: X509Certificate): { readonly name: string; readonly groups: readonly string[] } {
  const fields = cert.subject
    .split('\n')
    .map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)] as const);
  const of = (key: string): string[] => fields.filter(([name]) => name === key).map(([, value]) => value);
  return { name: of('CN')[0] ?? '', groups: of('O') };
}
