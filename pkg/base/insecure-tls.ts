import { createSecureContext, type SecureContext } from 'node:tls';

let context: SecureContext | undefined;

/**
 * Options of an HTTPS request to a server of this machine whose certificate does not matter, such as that of a health
 * check. The TLS settings are made once: for each request they are a third of its cost.
 */
export function insecureTlsOptions(): { readonly rejectUnauthorized: false; readonly secureContext: SecureContext } {
  context ??= createSecureContext();
  return { rejectUnauthorized: false, secureContext: context };
}
