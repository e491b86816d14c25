/** The annotations of ingress-nginx, apart from the `auth-*` ones. It ignores all other names. */

/** The controller applies or rejects these. */
const handled = `
  affinity affinity-canary-behavior allowlist-source-range app-root backend-protocol canary canary-by-cookie
  canary-by-header canary-by-header-pattern canary-by-header-value canary-weight canary-weight-total
  configuration-snippet cors-allow-credentials cors-allow-headers cors-allow-methods cors-allow-origin
  cors-expose-headers cors-max-age custom-headers custom-http-errors default-backend denylist-source-range enable-cors
  force-ssl-redirect from-to-www-redirect limit-allowlist limit-burst-multiplier limit-connections limit-rate limit-rpm
  limit-rps limit-whitelist mirror-target modsecurity-snippet permanent-redirect permanent-redirect-code
  preserve-trailing-slash proxy-body-size proxy-buffer-size proxy-connect-timeout proxy-cookie-domain proxy-cookie-path
  proxy-http-version proxy-next-upstream proxy-next-upstream-tries proxy-read-timeout proxy-redirect-from
  proxy-redirect-to proxy-ssl-secret rewrite-target satisfy server-alias server-snippet session-cookie-domain
  session-cookie-expires session-cookie-max-age session-cookie-name session-cookie-path session-cookie-samesite
  session-cookie-secure ssl-passthrough ssl-redirect stream-snippet temporal-redirect temporal-redirect-code
  upstream-hash-by upstream-hash-by-subset upstream-vhost use-regex whitelist-source-range x-forwarded-prefix`;

/** These take effect only together with an annotation that is rejected. */
const dependent = `
  disable-proxy-intercept-errors fastcgi-index fastcgi-params-configmap limit-rate-after mirror-host mirror-request-body
  proxy-ssl-ciphers proxy-ssl-name proxy-ssl-protocols proxy-ssl-server-name proxy-ssl-verify proxy-ssl-verify-depth
  upstream-hash-by-subset-size`;

/** These concern logs, traces and global settings. Without a snippet, ModSecurity only logs. */
const observing = `
  enable-access-log enable-global-auth enable-modsecurity enable-opentelemetry enable-owasp-core-rules
  enable-rewrite-log modsecurity-transaction-id opentelemetry-operation-name opentelemetry-trust-incoming-span`;

/** These tune buffers and connections, the choice among equal endpoints, or the spelling of a redirect's URL. */
const tuning = `
  affinity-mode client-body-buffer-size connection-proxy-header http2-push-preload load-balance proxy-buffering
  proxy-buffers-number proxy-busy-buffers-size proxy-max-temp-file-size proxy-next-upstream-timeout
  proxy-request-buffering proxy-send-timeout relative-redirects service-upstream session-cookie-change-on-failure
  session-cookie-conditional-samesite-none ssl-ciphers ssl-prefer-server-ciphers use-port-in-redirects`;

const names = new Set([handled, dependent, observing, tuning].join('').trim().split(/\s+/));

export const isNginxAnnotation = (name: string): boolean => names.has(name) || name.startsWith('auth-');
