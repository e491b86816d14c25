/** The rules for the actions that only Ingresses have. */
import type { Action, Backend, StickyCookie } from '../model.ts';
import { digestOf, type ConfigFiles } from './config-files.ts';
import { anyOf, escapeRegex, literal, word } from './quoting.ts';
import { format } from './templates.ts';

type ActionOf<Kind extends Action['kind']> = Extract<Action, { readonly kind: Kind }>;

/**
 * Headers in which proxies describe the client, in lower case as HAProxy stores them. CGI-style applications treat an
 * underscore as a hyphen.
 */
const forwardedNames = '^(forwarded|x[-_](forwarded|original[-_]forwarded|real[-_]ip|scheme)([-_].*)?)$';

const nginxRules: readonly string[] = [
  'http-request deny deny_status 400 if { var(txn.is_bad_path) -m bool }',
  // One line of a request must fit into a buffer of 8 KiB.
  'http-request return status 414 if { pathq,length gt 8177 }',
  "http-request deny deny_status 400 if { req.hdrs,length gt 8192 } { req.hdrs -m reg '(?m)^.{8192}' }",
  'http-request del-header _ -m sub',
  'http-request del-header Proxy',
  ...['For', 'Host'].flatMap((name) => [
    `http-request del-header X-Original-Forwarded-${name}`,
    `http-request set-header X-Original-Forwarded-${name} %[req.fhdr(x-forwarded-${name})] if { req.fhdr(x-forwarded-${name}) -m found }`,
  ]),
  'http-response del-header Server',
  // A browser would apply the policy to the HTTP port too, and switch only port 80 to 443.
  "http-after-response set-header Strict-Transport-Security 'max-age=31536000; includeSubDomains' if { ssl_fc } { var(txn.port) -m str 443 }",
];

/**
 * nginx responds with 503 only if there is no endpoint. It responds with 502 if the endpoints refuse the connection,
 * and with 504 if they do not answer. HAProxy does not tell its rules which happened, but the elapsed time does.
 */
function connectionFailureRules({ connectTimeoutMs = 0, retries }: Backend): readonly string[] {
  const hasFailed = '{ status 503 } { srv_id -m found } !{ var(txn.has_response) -m bool }';
  const timedOutMs = Math.round(connectTimeoutMs * ((retries?.count ?? 0) + 0.5));
  return [
    'http-request set-var(txn.start_ms) date(0,ms)',
    'http-response set-var(txn.has_response) bool(1)',
    'http-error status 503 content-type text/plain string "no endpoint is available\\n"',
    `http-after-response set-status 504 if ${hasFailed} { date(0,ms),sub(txn.start_ms) gt ${timedOutMs} }`,
    `http-after-response set-status 502 if ${hasFailed}`,
  ];
}

/** Replaces the headers that describe the client, so that it cannot spoof them. */
export function forwardRules({ isNginx }: ActionOf<'forward'>, backend: Backend): readonly string[] {
  const headers = {
    'X-Forwarded-For': 'client',
    'X-Real-IP': 'client',
    'X-Forwarded-Host': 'authority',
    'X-Forwarded-Port': 'port',
    'X-Forwarded-Proto': 'scheme',
    'X-Forwarded-Scheme': 'scheme',
    'X-Scheme': 'scheme',
    'X-Request-ID': 'requestId',
  } as const;
  return [
    ...(isNginx
      ? [...nginxRules, ...connectionFailureRules(backend)]
      : [`http-request del-header '${forwardedNames}' -m reg`]),
    ...Object.entries(headers).map(([name, variable]) => `http-request set-header ${name} ${format([{ variable }])}`),
  ];
}

export function requireHttpsRules({ status, ports, keepsTrailingSlash }: ActionOf<'require-https'>): readonly string[] {
  const uri = keepsTrailingSlash ? 'pathq' : 'pathq,regsub(/$,)';
  const location = `https://%[req.hdr(host),regsub(:\\d+$,)]%[var(txn.https_port)]%[${uri}]`;
  return [
    ...ports
      .filter(({ https }) => https !== 443)
      .map(
        ({ http, https }) => `http-request set-var(txn.https_port) str(:${https}) if { var(txn.port) -m str ${http} }`,
      ),
    `http-request redirect code ${status} location ${word(location)} unless { ssl_fc }`,
  ];
}

const withGroups = (text: string): string => word(literal(text).replace(/\$\{?(\d)\}?/g, '\\$1'));

/**
 * As in nginx, the target replaces the whole normalized path. The request's query follows that of the target, unless
 * the target ends with a question mark. A URL as the target causes a redirect.
 */
export function rewriteRules({ pattern, target, forwardedPrefix }: ActionOf<'rewrite'>): readonly string[] {
  const regex = word(`(?i)${pattern}`);
  const isAbsolute = target.startsWith('/');
  const rules = [
    'http-request set-var(txn.query) query',
    'http-request set-pathq %[var(txn.path)]',
    `http-request replace-pathq ${regex} ${withGroups(`${isAbsolute ? '' : '/'}${target.replace(/\?$/, '')}`)}`,
  ];
  if (!target.endsWith('?')) {
    const separator = target.includes('?') ? '&' : '?';
    rules.push(`http-request set-pathq %[pathq]${separator}%[var(txn.query)] if { var(txn.query) -m len gt 0 }`);
  }
  if (/^https?:\/\//.test(target)) return [...rules, 'http-request redirect code 302 location %[pathq,bytes(1)]'];
  // The target starts with a group, which may have a slash of its own.
  if (!isAbsolute) rules.push("http-request replace-pathq '^/(/.*)' '\\1'");
  if (forwardedPrefix === undefined) return rules;
  return [
    ...rules,
    'http-request set-header X-Forwarded-Prefix %[var(txn.path)]',
    `http-request replace-header X-Forwarded-Prefix ${regex} ${withGroups(forwardedPrefix)}`,
  ];
}

/** An empty value sets no header. */
export function formatHeaderRules({ on, name, value, adds }: ActionOf<'format-header'>): readonly string[] {
  const verb = adds === undefined ? 'set-header' : 'add-header';
  const variable = `txn.header_${digestOf(JSON.stringify(value))}`;
  const conditions = [
    `{ var(${variable}) -m len gt 0 }`,
    ...(adds === 'on-success' ? ['{ status 200 201 204 206 301:304 307 308 }'] : []),
  ];
  const phase = on === 'request' ? 'http-request' : 'http-after-response';
  return [
    // The request is gone when the response arrives.
    `http-request set-var-fmt(${variable}) ${format(value)}`,
    `${phase} ${verb} ${word(name)} %[var(${variable})] if ${conditions.join(' ')}`,
  ];
}

/** The proxy responds to each OPTIONS request of an allowed origin. Other origins get no CORS headers. */
export function allowOriginsRules({ origins, headers }: ActionOf<'allow-origins'>): readonly string[] {
  const isAllowed = '{ var(txn.cors_origin) -m found }';
  const set = (name: string, value: string): string =>
    `http-after-response set-header ${name} ${word(value)} if ${isAllowed}`;
  return [
    ...anyOf('allowed-origin', 'req.fhdr(origin) -m reg -i', origins ?? []),
    `http-request set-var(txn.cors_origin) ${origins === undefined ? 'str(*)' : 'req.fhdr(origin) if allowed-origin'}`,
    `http-request return status 204 if { method OPTIONS } ${isAllowed}`,
    set('Access-Control-Allow-Origin', '%[var(txn.cors_origin)]'),
    ...headers.map(([name, value]) => set(name, literal(value))),
  ];
}

export function returnRules({ status, body }: ActionOf<'return'>, config: ConfigFiles): readonly string[] {
  const content = body === '' ? '' : ` content-type text/html file ${config.addContents('html', body)}`;
  return [`http-request return status ${status}${content}`];
}

export function limitBodyRules({ bytes }: ActionOf<'limit-body'>): readonly string[] {
  const limit = Math.min(bytes, Number.MAX_SAFE_INTEGER);
  return [
    `http-request deny deny_status 413 if { req.hdr_val(content-length) gt ${limit} }`,
    `http-request set-var(txn.body_limit) int(${limit}) if { req.hdr(transfer-encoding) -m found } || { req.ver 2.0 } !{ req.hdr(content-length) -m found }`,
    'filter lua.limit-body',
    'http-after-response set-status 413 if { var(txn.is_too_large) -m bool }',
  ];
}

/** Responds with 503 to a client that exceeds a limit. */
export function rateLimitRules(
  limit: ActionOf<'limit-requests' | 'limit-connections'>,
  config: ConfigFiles,
): readonly string[] {
  const exempt = anyOf('unlimited-source', 'src', limit.exempt);
  const unlessExempt = exempt.length === 0 ? '' : ' unless unlimited-source';
  const zone = `limit_${digestOf(limit.zone)}`;
  const reject = 'http-request return status 503 content-type text/plain string "too many requests\\n"';
  if (limit.kind === 'limit-requests') {
    const { count, periodSeconds, burst } = limit;
    return [
      ...exempt,
      `http-request lua.limit-requests ${zone}_${periodSeconds} ${count / periodSeconds} ${burst}${unlessExempt}`,
      `${reject} if { var(txn.is_limited) -m bool }`,
    ];
  }
  config.sections.add(`backend ${zone}\n  stick-table type ipv6 size 10k expire 1m store conn_cur`);
  return [
    ...exempt,
    `http-request track-sc0 src table ${zone}${unlessExempt}`,
    `${reject} if { sc0_conn_cur gt ${limit.count} }`,
  ];
}

/** These treat `SameSite=None` as `Strict`, or drop the cookie. */
const oldBrowsers = 'Chrome/[456]|CPU iPhone OS 12|iPad; CPU OS 12|^(?!.*Chrome).*Intel Mac OS X 10_14.*Safari';

/** The value is computed from the endpoint's address, so it stays valid when the list of endpoints changes. */
export function stickyCookieRules(cookie: StickyCookie): readonly string[] {
  const { name, path = '/', domain, sameSite, maxAgeSeconds, expiresSeconds, isSecure } = cookie;
  const attributes = [
    expiresSeconds !== undefined && `Expires=%[date(${expiresSeconds}),http_date]`,
    maxAgeSeconds !== undefined && `Max-Age=${maxAgeSeconds}`,
    domain !== undefined && `Domain=${domain}`,
    `Path=${path}`,
    'HttpOnly',
    sameSite !== undefined && `SameSite=${sameSite}`,
  ].filter((attribute) => attribute !== false);
  const replace = `http-after-response replace-header Set-Cookie ${word(`^(${escapeRegex(name)}=[^;]*)(.*)`)}`;
  return [
    `cookie ${word(name)} insert indirect nocache dynamic`,
    'dynamic-cookie-key endpoint',
    // HAProxy still chooses another endpoint for each retry of a request that has no session.
    ...(cookie.movesOnFailure ? [] : ['option redispatch 1000000']),
    `${replace} ${word(['\\1', ...attributes].join('; '))}`,
    `${replace} '\\1\\2; Secure'${isSecure ? '' : ' if { ssl_fc }'}`,
    ...(cookie.adaptsSameSite
      ? [
          `http-request set-var(txn.is_old_browser) bool(1) if { req.fhdr(user-agent) -m reg ${word(oldBrowsers)} }`,
          `http-after-response replace-header Set-Cookie ${word(`^(${escapeRegex(name)}=.*); SameSite=None(.*)`)} '\\1\\2' if { var(txn.is_old_browser) -m bool }`,
        ]
      : []),
  ];
}
