import type { X509Certificate } from 'node:crypto';
import { sha256 } from '../../base/digest.ts';
import type { Authenticator, RequestCredentials } from '../contracts/authenticator.ts';
import { type User, credentialIdKey } from '../contracts/user.ts';
import type { CertificateVerifier } from './certificate-verifier.ts';
import { unauthorized } from '../contracts/api-error.ts';
import { detailsOf } from '../../base/crypto/parse-certificates.ts';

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
    const { commonName: name, organizations: groups, uids } = detailsOf(certificate).subject;
    if (name === '') return Promise.resolve(undefined);
    if (uids.length > 1) return Promise.reject(unauthorized('the client certificate contains more than one uid'));
    if (uids[0] === '') return Promise.reject(unauthorized('the client certificate contains an empty uid'));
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

function fingerprint(certificate: X509Certificate): string {
  return sha256(certificate.raw).toString('hex');
}
