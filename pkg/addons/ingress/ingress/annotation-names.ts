/** The annotations of ingress-nginx, apart from the `auth-*` ones. It ignores all other names. */

/** The controller applies these, rejects them, or warns about them. */
const handled = `
  affinity affinity-canary-behavior allowlist-source-range app-root backend-protocol canary canary-by-cookie
  canary-by-header canary-by-header-pattern canary-by-header-value canary-weight canary-weight-total
  configuration-snippet connection-proxy-header cors-allow-credentials cors-allow-headers cors-allow-methods
  cors-allow-origin cors-expose-headers cors-max-age custom-headers custom-http-errors default-backend
  denylist-source-range disable-proxy-intercept-errors enable-cors enable-opentelemetry force-ssl-redirect
  from-to-www-redirect limit-allowlist limit-burst-multiplier limit-connections limit-rate limit-rpm limit-rps
  limit-whitelist mirror-target modsecurity-snippet permanent-redirect permanent-redirect-code preserve-trailing-slash
  proxy-body-size proxy-buffer-size proxy-connect-timeout proxy-cookie-domain proxy-cookie-path proxy-http-version
  proxy-next-upstream proxy-next-upstream-timeout proxy-next-upstream-tries proxy-read-timeout proxy-redirect-from
  proxy-redirect-to proxy-ssl-secret relative-redirects rewrite-target satisfy server-alias server-snippet
  service-upstream session-cookie-change-on-failure session-cookie-conditional-samesite-none session-cookie-domain
  session-cookie-expires session-cookie-max-age session-cookie-name session-cookie-path session-cookie-samesite
  session-cookie-secure ssl-ciphers ssl-passthrough ssl-prefer-server-ciphers ssl-redirect stream-snippet
  temporal-redirect temporal-redirect-code upstream-hash-by upstream-hash-by-subset upstream-vhost use-regex
  whitelist-source-range x-forwarded-prefix`;

/**
 * These change no request or response. They concern logs and buffers, choose among equal endpoints, or take effect
 * only together with an annotation that is rejected. Without a snippet, ModSecurity only logs.
 */
const withoutEffect = `
  affinity-mode client-body-buffer-size enable-access-log enable-global-auth enable-modsecurity
  enable-owasp-core-rules enable-rewrite-log fastcgi-index fastcgi-params-configmap http2-push-preload
  limit-rate-after load-balance mirror-host mirror-request-body modsecurity-transaction-id
  opentelemetry-operation-name opentelemetry-trust-incoming-span proxy-buffering proxy-buffers-number
  proxy-busy-buffers-size proxy-max-temp-file-size proxy-request-buffering proxy-send-timeout proxy-ssl-ciphers
  proxy-ssl-name proxy-ssl-protocols proxy-ssl-server-name proxy-ssl-verify proxy-ssl-verify-depth
  upstream-hash-by-subset-size use-port-in-redirects`;

export const annotationsWithoutEffect: readonly string[] = withoutEffect.trim().split(/\s+/);
export const handledAnnotations: readonly string[] = handled.trim().split(/\s+/);

const names = new Set([...handledAnnotations, ...annotationsWithoutEffect]);

export const isNginxAnnotation = (name: string): boolean => names.has(name) || name.startsWith('auth-');
