import { createSecureContext, type SecureContext } from 'node:tls';

let context: SecureContext | undefined;

/**
 * Returns HTTPS options that skip certificate verification, for local requests such as health checks. The secure
 * context is cached, because creating one accounts for a third of the cost of a request.
 */
export function insecureTlsOptions(): { readonly rejectUnauthorized: false; readonly secureContext: SecureContext } {
  context ??= createSecureContext();
  return { rejectUnauthorized: false, secureContext: context };
}
