import type { X509Certificate } from 'node:crypto';
import { sha256 } from '../../base/digest.ts';
import type { Authenticator, RequestCredentials } from '../contracts/authenticator.ts';
import { type User, credentialIdKey } from '../contracts/user.ts';
import type { CertificateVerifier } from './certificate-verifier.ts';
import { unauthorized } from '../contracts/api-error.ts';
import { certificateUser } from '../../base/crypto/certificate-user.ts';

/**
 * Authenticates client certificates: the common name is the user, each organization a group. Rejects certificates that
 * are expired, not signed by the client CA, or not meant for clients.
 */
export class CertificateAuthenticator implements Authenticator {
  readonly #verifier: CertificateVerifier;
  readonly #users = new WeakMap<X509Certificate, User>();
  constructor(verifier: CertificateVerifier) {
    this.#verifier = verifier;
  }

  authenticate({ certificate }: RequestCredentials, nowMs: number): Promise<User | undefined> {
    if (certificate === undefined) return Promise.resolve(undefined);
    if (!this.#verifier.signed(certificate))
      return Promise.reject(
        unauthorized('the client certificate is not signed by the client CA for client authentication'),
      );
    if (!this.#verifier.isCurrent(certificate, nowMs))
      return Promise.reject(unauthorized('the client certificate has expired or is not yet valid'));
    const known = this.#users.get(certificate);
    if (known !== undefined) return Promise.resolve(known);
    const { name, groups } = certificateUser(certificate);
    const uids = uidsOf(certificate);
    if (uids.length > 1) return Promise.reject(unauthorized('the client certificate contains more than one uid'));
    if (name === '') return Promise.resolve(undefined);
    const user: User = {
      name,
      uid: uids[0] ?? '',
      groups,
      extra: { [credentialIdKey]: [`X509SHA256=${fingerprint(certificate)}`] },
    };
    this.#users.set(certificate, user);
    return Promise.resolve(user);
  }
}

/**
 * The subject attribute for the uid of a user, which Kubernetes has defined; Node prints unknown attributes by their
 * number.
 */
const uidAttribute = '1.3.6.1.4.1.57683.2=';

function uidsOf(certificate: X509Certificate): readonly string[] {
  return certificate.subject
    .split('\n')
    .flatMap((line) => (line.startsWith(uidAttribute) ? [line.slice(uidAttribute.length)] : []));
}

function fingerprint(certificate: X509Certificate): string {
  return sha256(certificate.raw).toString('hex');
}
