import type { Action, Backend, CrossOriginPolicy, Retries } from '../model.ts';
import { basicAuthRules, clientCertificateRules, externalAuthRules } from './auth-rules.ts';
import { digestOf, type ConfigFiles } from './config-files.ts';
import { errorPageRules } from './error-pages.ts';
import {
  allowOriginsRules,
  formatHeaderRules,
  forwardRules,
  limitBodyRules,
  rateLimitRules,
  requireHttpsRules,
  returnRules,
  rewriteRules,
  stickyCookieRules,
} from './ingress-rules.ts';
import { anyOf, escapeRegex, line, literal, word } from './quoting.ts';
import { format } from './templates.ts';

/** Used in place of no timeout, because HAProxy warns about a proxy without one. */
const noTimeoutMs = 24 * 3_600_000;

/** The lines of a backend, without its servers. */
export function backendRules({ actions = [], ...backend }: Backend, config: ConfigFiles): readonly string[] {
  const { serverTimeoutMs, deadlineMs, connectTimeoutMs, tunnelTimeoutMs, stickyCookie, hashKey, retries } = backend;
  const timeout = (name: string, ms: number | undefined): readonly string[] =>
    ms === undefined ? [] : [`timeout ${name} ${Math.min(ms || noTimeoutMs, noTimeoutMs)}ms`];
  return [
    ...timeout('server', deadlineMs ?? serverTimeoutMs),
    ...(deadlineMs === undefined
      ? []
      : ['filter lua.deadline', `http-request set-var(txn.deadline_ms) int(${Math.min(deadlineMs, noTimeoutMs)})`]),
    ...(actions.some(({ kind }) => kind === 'mirror') ? ['filter lua.mirror-body'] : []),
    ...(backend.endsWithClient === true ? ['option abortonclose'] : []),
    ...timeout('connect', connectTimeoutMs),
    ...timeout('tunnel', tunnelTimeoutMs),
    ...(stickyCookie === undefined ? [] : stickyCookieRules(stickyCookie)),
    ...(hashKey === undefined
      ? []
      : [`http-request set-var-fmt(txn.key) ${format(hashKey)}`, 'balance hash var(txn.key)', 'hash-type consistent']),
    ...(retries === undefined ? [] : retryRules(retries)),
    ...actions.flatMap((action) => rulesOf(action, backend, config)),
    ...repetitionRules(backend),
  ];
}

const retryEvents = {
  connect: ['conn-failure'],
  error: ['conn-failure', 'empty-response'],
  timeout: ['conn-failure', 'response-timeout'],
  invalid_header: ['junk-response'],
} as const;

function retryRules({ count, failures, statuses }: Retries): readonly string[] {
  const events = new Set([...failures.flatMap((failure) => retryEvents[failure]), ...statuses]);
  return [`retries ${count}`, `retry-on ${[...events].join(' ') || 'none'}`];
}

/** Failed connection attempts are retried in any case. A request can be sent again only if the proxy has all of it. */
function repetitionRules({ service, external, protocol, retries }: Backend): readonly string[] {
  if (protocol === 'tcp' || (service ?? external) === undefined) return [];
  return retries?.repeatsAllMethods === true
    ? ['http-request wait-for-body time 60s if { req.hdr_val(content-length) gt 0 }']
    : ['http-request disable-l7-retry if { method POST PATCH }'];
}

/** `http-response` does not see the responses of the proxy itself. */
const headerPhases = { request: 'http-request', response: 'http-response', redirect: 'http-after-response' } as const;

function rulesOf(action: Action, backend: Backend, config: ConfigFiles): readonly string[] {
  const deny = backend.protocol === 'tcp' ? 'tcp-request content reject' : 'http-request deny deny_status 403';
  switch (action.kind) {
    case 'set-header':
    case 'add-header':
      return [`${headerPhases[action.on]} ${action.kind} ${word(action.name)} ${word(literal(action.value))}`];
    case 'remove-header':
      return [`${headerPhases[action.on]} del-header ${word(action.name)}`];
    case 'set-path':
      return [`http-request set-path ${word(literal(action.value))}`];
    case 'format-header':
      return formatHeaderRules(action);
    case 'replace-header':
      return [`http-response replace-header ${action.name} ${word(action.pattern)} ${word(literal(action.value))}`];
    case 'rewrite':
      return rewriteRules(action);
    case 'forward':
      return forwardRules(action, backend);
    case 'describe-rule':
      return Object.entries(action.values).map(
        ([name, value]) => `http-request set-var(txn.${name}) ${word(`str(${value})`)}`,
      );
    case 'error-pages':
      return errorPageRules(action, config);
    case 'return':
      return returnRules(action, config);
    case 'replace-prefix':
      return [replacePrefix(action.prefix, action.value)];
    case 'mirror': {
      const share = action.share >= 1 ? '' : ` if { rand(1000000) lt ${Math.round(action.share * 1_000_000)} }`;
      return [`http-request lua.mirror ${word(action.address)}${share}`];
    }
    case 'allow-from':
      return [...anyOf('allowed-source', 'src', action.ranges), `${deny} unless allowed-source`];
    case 'deny-from': {
      const { ranges, except = [] } = action;
      const acl = `denied-${digestOf(JSON.stringify(action))}`;
      return [
        ...anyOf(acl, 'src', ranges),
        ...anyOf(`${acl}-exempt`, 'src', except),
        `${deny} if ${acl}${except.length === 0 ? '' : ` !${acl}-exempt`}`,
      ];
    }
    case 'basic-auth':
      return basicAuthRules(action, config);
    case 'external-auth':
      return externalAuthRules(action, config);
    case 'client-certificate':
      return clientCertificateRules(action);
    case 'cors':
      return corsRules(action);
    case 'limit-body':
      return limitBodyRules(action);
    case 'limit-response-headers':
      return [`http-response deny deny_status 502 if { res.hdrs,length gt ${Math.min(action.bytes, 2 ** 31)} }`];
    case 'limit-requests':
    case 'limit-connections':
      return rateLimitRules(action, config);
    case 'require-https':
      return requireHttpsRules(action);
    case 'redirect':
      return redirectRules(action);
    case 'redirect-to':
      return [`http-request redirect code ${action.status} location ${format(action.location)}`];
    case 'allow-origins':
      return allowOriginsRules(action);
    case 'answer':
      return [`http-request return status ${action.status} content-type text/plain string ${line(action.text)}`];
  }
}

/** `*` stands for any labels of the host, and an origin may name its scheme's default port. */
function originPattern(origin: string): string {
  if (origin === '*') return '.';
  const [, scheme = '', host = '', port] = /^(\w+):\/\/([^:]*)(?::(\d+))?$/.exec(origin) ?? [];
  const usual = scheme === 'https' ? '443' : '80';
  const hosts = escapeRegex(host).replace('\\*', '[a-z0-9.-]+');
  return `^${scheme}://${hosts}${(port ?? usual) === usual ? `(:${usual})?` : `:${port}`}$`;
}

/** The proxy responds to preflight requests itself. Responses to other origins get no CORS headers. */
function corsRules(policy: CrossOriginPolicy): readonly string[] {
  const isPreflight =
    '{ method OPTIONS } { req.hdr(origin) -m found } { req.hdr(access-control-request-method) -m found }';
  const set = (name: string, value: string, variable = 'origin'): readonly string[] =>
    value === ''
      ? []
      : [
          `http-after-response set-header Access-Control-${name} ${word(value)} if { var(txn.cors_origin) -m found } { var(txn.cors_${variable}) -m found }`,
        ];
  const allow = (name: string, values: readonly string[], variable: string): readonly string[] =>
    values.includes('*')
      ? set(name, `%[var(txn.cors_${variable})]`, variable)
      : set(name, literal(values.join(', ')), 'method');
  return [
    ...anyOf('allowed-origin', 'req.fhdr(origin) -m reg -i', policy.origins.map(originPattern)),
    ...(policy.origins.length === 0
      ? []
      : ['http-request set-var(txn.cors_origin) req.fhdr(origin) if allowed-origin']),
    `http-request set-var(txn.cors_method) req.fhdr(access-control-request-method) if ${isPreflight}`,
    `http-request set-var(txn.cors_headers) req.fhdr(access-control-request-headers) if ${isPreflight}`,
    `http-request return status 204 if ${isPreflight}`,
    'http-after-response add-header Vary Origin',
    ...set('Allow-Origin', '%[var(txn.cors_origin)]'),
    ...set('Allow-Credentials', policy.allowsCredentials ? 'true' : ''),
    ...set('Expose-Headers', literal(policy.exposedHeaders.join(', '))),
    ...allow('Allow-Methods', policy.methods, 'method'),
    ...allow('Allow-Headers', policy.headers, 'headers'),
    ...set('Max-Age', String(policy.maxAgeSeconds), 'method'),
  ];
}

/** `/a` becomes `/b`, `/a/x` becomes `/b/x`; with an empty value `/` and `/x`. */
function replacePrefix(prefix: string, value: string): string {
  const [from, to] = [escapeRegex(prefix.replace(/\/+$/, '')), literal(value.replace(/\/+$/, ''))];
  return to === ''
    ? `http-request replace-path ${word(`^${from}/?(.*)$`)} /\\1`
    : `http-request replace-path ${word(`^${from}(/.*)?$`)} ${word(`${to}\\1`)}`;
}

function redirectRules(action: Extract<Action, { kind: 'redirect' }>): readonly string[] {
  const { scheme, host, port, status, publishedPorts = [] } = action;
  const origin = `${scheme}://${host === undefined ? '%[var(txn.host)]' : literal(host)}`;
  const redirect = (to: number): string => {
    const suffix = to === (scheme === 'https' ? 443 : 80) ? '' : `:${to}`;
    return `http-request redirect code ${status} location ${word(`${origin}${suffix}%[pathq]`)}`;
  };
  return [
    ...publishedPorts
      .toReversed()
      .map(({ requested, redirected }) => `${redirect(redirected)} if { var(txn.port) -m str ${requested} }`),
    redirect(port),
  ];
}
