import type { Authenticator, RequestCredentials } from '../contracts/authenticator.ts';
import { headerLines, headersWithPrefix } from '../contracts/header-lines.ts';
import type { User } from '../contracts/user.ts';
import type { CertificateVerifier } from './certificate-verifier.ts';
import { certificateUser } from '../../base/crypto/certificate-user.ts';

export interface RequestHeaderNames {
  /** Empty: any common name. */
  readonly allowedNames: readonly string[];
  readonly usernameHeaders: readonly string[];
  readonly uidHeaders: readonly string[];
  readonly groupHeaders: readonly string[];
  readonly extraHeaderPrefixes: readonly string[];
}

/**
 * Accepts the X-Remote-* headers of a proxy that has a certificate of the request-header CA with an allowed common
 * name.
 */
export class FrontProxyAuthenticator implements Authenticator {
  readonly #verifier: CertificateVerifier;
  readonly #names: RequestHeaderNames;
  constructor(verifier: CertificateVerifier, names: RequestHeaderNames) {
    this.#verifier = verifier;
    this.#names = names;
  }

  authenticate({ certificate, rawHeaders }: RequestCredentials, nowMs: number): Promise<User | undefined> {
    if (
      certificate === undefined ||
      !this.#verifier.signed(certificate) ||
      !this.#verifier.isCurrent(certificate, nowMs)
    )
      return Promise.resolve(undefined);
    const { allowedNames, usernameHeaders, uidHeaders, groupHeaders, extraHeaderPrefixes } = this.#names;
    if (allowedNames.length > 0 && !allowedNames.includes(certificateUser(certificate).name))
      return Promise.resolve(undefined);
    const name = firstValue(rawHeaders, usernameHeaders);
    if (name === '') return Promise.resolve(undefined);
    return Promise.resolve({
      name,
      uid: firstValue(rawHeaders, uidHeaders),
      groups: groupHeaders.flatMap((header) => headerLines(rawHeaders, header)).filter((group) => group !== ''),
      extra: headersWithPrefix(rawHeaders, ...extraHeaderPrefixes),
    });
  }
}

/** The headers with which this server identifies callers to other API servers. */
const ownHeaders = /^(?:authorization$|x-remote-(?:user$|uid$|group$|extra-))/;

/** Returns whether a header, in lower case, identifies a caller here or at another API server. */
export function identifyingHeaders(names: RequestHeaderNames | undefined): (header: string) => boolean {
  const { usernameHeaders = [], uidHeaders = [], groupHeaders = [], extraHeaderPrefixes = [] } = names ?? {};
  const whole = new Set([...usernameHeaders, ...uidHeaders, ...groupHeaders].map((name) => name.toLowerCase()));
  const prefixes = extraHeaderPrefixes.map((prefix) => prefix.toLowerCase());
  return (header) =>
    ownHeaders.test(header) || whole.has(header) || prefixes.some((prefix) => header.startsWith(prefix));
}

/** Returns the first line of the first header that has a value in it. */
function firstValue(rawHeaders: readonly string[], names: readonly string[]): string {
  return names.map((header) => headerLines(rawHeaders, header)[0] ?? '').find((value) => value !== '') ?? '';
}
