import type { X509Certificate } from 'node:crypto';
import { certificateUser } from '../../base/crypto/certificate-user.ts';
import type { RequestUser } from '../../client/access-reviews.ts';

/** Returns the user of a client certificate. */
export function requestUser(cert: X509Certificate): RequestUser {
  const { name, groups } = certificateUser(cert);
  return { name, groups: [...groups, 'system:authenticated'] };
}
