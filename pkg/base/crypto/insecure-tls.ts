import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';

/**
 * For a connection that OpenSSL does not verify. With any other `ca`, and without one, Node.js first parses its 140
 * root certificates, which takes 40 ms.
 */
export const noRoots: Readonly<Pick<SecureContextOptions, 'ca'>> = { ca: [] };

let context: SecureContext | undefined;

/**
 * Returns HTTPS options that skip certificate verification, for local requests such as health checks. The secure
 * context is cached, because creating one accounts for a third of the cost of a request.
 */
export function insecureTlsOptions(): { readonly rejectUnauthorized: false; readonly secureContext: SecureContext } {
  context ??= createSecureContext(noRoots);
  return { rejectUnauthorized: false, secureContext: context };
}
