import type { X509Certificate } from 'node:crypto';
import { detailsOf } from './parse-certificates.ts';

/** Returns the user of a client certificate: CN is the name, each O a group. */
export function certificateUser(cert: X509Certificate): { readonly name: string; readonly groups: readonly string[] } {
  const { commonName, organizations } = detailsOf(cert).subject;
  return { name: commonName, groups: organizations };
}
