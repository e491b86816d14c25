import type { Action, Backend } from '../model.ts';
import { anyOf, escapeRegex, line, literal, word } from './quoting.ts';

/** Used in place of no timeout, because HAProxy warns about a proxy without one. */
const noTimeoutMs = 24 * 3_600_000;

/** The lines of a backend, without its servers. */
export function backendRules({ actions = [], ...backend }: Backend): readonly string[] {
  const { serverTimeoutMs, connectTimeoutMs, stickyCookie } = backend;
  return [
    ...(serverTimeoutMs === undefined
      ? []
      : [`timeout server ${serverTimeoutMs === 0 ? noTimeoutMs : Math.min(serverTimeoutMs, noTimeoutMs)}ms`]),
    ...(connectTimeoutMs === undefined ? [] : [`timeout connect ${Math.min(connectTimeoutMs, noTimeoutMs)}ms`]),
    // The value is computed from the endpoint's address, so it stays valid when the list of endpoints changes.
    ...(stickyCookie === undefined
      ? []
      : [`cookie ${word(stickyCookie)} insert indirect nocache httponly dynamic`, 'dynamic-cookie-key endpoint']),
    ...actions.flatMap(rulesOf),
  ];
}

function rulesOf(action: Action): readonly string[] {
  switch (action.kind) {
    case 'set-header':
    case 'add-header':
      return [`http-${action.on} ${action.kind} ${word(action.name)} ${word(literal(action.value))}`];
    case 'remove-header':
      return [`http-${action.on} del-header ${word(action.name)}`];
    case 'set-path':
      return [`http-request set-path ${word(literal(action.value))}`];
    case 'replace-path':
      return [`http-request replace-path ${word(action.pattern)} ${word(literal(action.value))}`];
    case 'replace-prefix':
      return [replacePrefix(action.prefix, action.value)];
    case 'mirror': {
      const share = action.share >= 1 ? '' : ` if { rand(1000000) lt ${Math.round(action.share * 1_000_000)} }`;
      return [
        'http-request wait-for-body time 1s if { req.body_size gt 0 }',
        `http-request lua.mirror ${word(action.url)}${share}`,
      ];
    }
    case 'allow-from':
      return [
        ...anyOf('allowed-source', 'src', action.ranges),
        'http-request deny deny_status 403 unless allowed-source',
      ];
    case 'limit-body':
      return [
        `http-request deny deny_status 413 if { req.hdr_val(content-length) gt ${Math.min(action.bytes, Number.MAX_SAFE_INTEGER)} }`,
      ];
    case 'require-https':
      return [`http-request redirect scheme https code ${action.status} unless { ssl_fc }`];
    case 'redirect':
      return [redirect(action)];
    case 'allow-origins':
      return [
        'http-request return status 204 if { method OPTIONS } { req.hdr(access-control-request-method) -m found }',
        ...action.headers.map(
          ([name, value]) => `http-after-response set-header ${word(name)} ${word(literal(value))}`,
        ),
      ];
    case 'answer':
      return [`http-request return status ${action.status} content-type text/plain string ${line(action.text)}`];
  }
}

/** `/a` becomes `/b`, `/a/x` becomes `/b/x`; with an empty value `/` and `/x`. */
function replacePrefix(prefix: string, value: string): string {
  const [from, to] = [escapeRegex(prefix.replace(/\/+$/, '')), literal(value.replace(/\/+$/, ''))];
  return to === ''
    ? `http-request replace-path ${word(`^${from}/?(.*)$`)} /\\1`
    : `http-request replace-path ${word(`^${from}(/.*)?$`)} ${word(`${to}\\1`)}`;
}

function redirect({ scheme, host, port, status, location, onlyPath }: Extract<Action, { kind: 'redirect' }>): string {
  const condition = onlyPath === undefined ? '' : ` if { path -m str -- ${word(onlyPath)} }`;
  if (location !== undefined)
    return `http-request redirect code ${status} location ${word(literal(location))}${condition}`;
  const origin = [
    scheme ?? '%[var(txn.scheme)]',
    '://',
    host === undefined ? '%[var(txn.host)]' : literal(host),
    port === undefined ? '' : `:${port}`,
  ].join('');
  return `http-request redirect code ${status} location ${word(`${origin}%[pathq]`)}${condition}`;
}
