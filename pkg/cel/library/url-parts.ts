/** The parts of a URL, split like Go's net/url does. */
export interface UrlParts {
  readonly scheme: string;
  /** With the port and without user information. */
  readonly host: string;
  readonly path: string;
  readonly query: string;
}

/** A parse failure, with the message of Go's net/url. */
export class UrlParseError extends Error {
  override readonly name = 'UrlParseError';
  /** True if the input is empty or a relative reference, which url.Parse accepts and url.ParseRequestURI does not. */
  readonly isRelative: boolean;

  constructor(input: string, reason: string, isRelative: boolean) {
    super(`parse ${JSON.stringify(input)}: ${reason}`);
    this.isRelative = isRelative;
  }
}

/** Splits an absolute URL or a path. Returns an error if the string is neither. */
export function parseRequestUri(text: string): UrlParts | UrlParseError {
  const fail = (reason: string, isRelative = false): UrlParseError => new UrlParseError(text, reason, isRelative);
  if ([...text].some((char) => char < ' ' || char === '\x7f')) return fail('net/url: invalid control character in URL');
  if (text === '') return fail('empty url', true);
  if (text === '*') return { scheme: '', host: '', path: '*', query: '' };
  if (text.startsWith(':')) return fail('missing protocol scheme');
  const scheme = schemeOf(text);
  const rest = scheme === '' ? text : text.slice(scheme.length + 1);
  const question = rest.indexOf('?');
  const hierarchy = question < 0 ? rest : rest.slice(0, question);
  const query = question < 0 ? '' : rest.slice(question + 1);
  if (!hierarchy.startsWith('/')) {
    return scheme === ''
      ? fail('invalid URI for request', true)
      : { scheme: scheme.toLowerCase(), host: '', path: '', query };
  }
  const hasAuthority = hierarchy.startsWith('//') && (scheme !== '' || !hierarchy.startsWith('///'));
  const slash = hasAuthority ? hierarchy.indexOf('/', 2) : 0;
  const authority = hasAuthority ? hierarchy.slice(2, slash < 0 ? undefined : slash) : '';
  const path = hasAuthority ? (slash < 0 ? '' : hierarchy.slice(slash)) : hierarchy;
  const host = authority.slice(authority.lastIndexOf('@') + 1);
  const problem = hostProblem(host) ?? escapeProblem(path);
  return problem === undefined ? { scheme: scheme.toLowerCase(), host, path, query } : fail(problem);
}

/** Like parseRequestUri, for a string that may end with a #fragment. */
export function parseUrl(text: string): UrlParts | UrlParseError {
  const checked = parseRequestUri(text);
  const hash = text.indexOf('#');
  return checked instanceof UrlParseError || hash < 0 ? checked : parseRequestUri(text.slice(0, hash));
}

function schemeOf(text: string): string {
  const colon = text.indexOf(':');
  return colon > 0 && /^[A-Za-z][A-Za-z0-9+.-]*$/.test(text.slice(0, Math.min(colon, 64))) ? text.slice(0, colon) : '';
}

function hostProblem(host: string): string | undefined {
  const closing = host.lastIndexOf(']');
  if (host.lastIndexOf('[') > 0) return 'invalid IP-literal';
  if (host.startsWith('[') && closing < 0) return "missing ']' in host";
  const colon = host.indexOf(':', Math.max(0, closing));
  const port = host.startsWith('[') ? host.slice(closing + 1) : colon < 0 ? '' : host.slice(colon);
  if (port !== '' && !/^:\d*$/.test(port)) return `invalid port ${JSON.stringify(port)} after host`;
  if (host.startsWith('[') && !URL.canParse(`http://[${hostnameOf(host).split('%25')[0] ?? ''}]`))
    return 'invalid IP-literal';
  const bad = /[ #\\^`{|}]/.exec(host);
  if (bad !== null) return `invalid character ${JSON.stringify(bad[0])} in host name`;
  return escapeProblem(host);
}

function escapeProblem(text: string): string | undefined {
  for (let at = text.indexOf('%'); at >= 0; at = text.indexOf('%', at + 1)) {
    const escape = text.slice(at, at + 3);
    if (!/^%[0-9A-Fa-f]{2}$/.test(escape)) return `invalid URL escape ${JSON.stringify(escape)}`;
  }
  return undefined;
}

export function hostnameOf(host: string): string {
  if (host.startsWith('[')) return host.slice(1, host.lastIndexOf(']'));
  const colon = host.lastIndexOf(':');
  return colon < 0 ? host : host.slice(0, colon);
}

export function portOf(host: string): string {
  const after = host.startsWith('[') ? host.slice(host.lastIndexOf(']') + 1) : host;
  const colon = after.lastIndexOf(':');
  return colon < 0 ? '' : after.slice(colon + 1);
}

/** Escapes the characters that a path may not contain as %XX. */
export function escapedPath(path: string): string {
  let escaped = '';
  for (const char of path) escaped += /[A-Za-z0-9\-._~!$&'()*+,;=:@/%[\]]/.test(char) ? char : percent(char);
  return escaped;
}

function percent(char: string): string {
  return [...Buffer.from(char, 'utf8')].map((byte) => `%${byte.toString(16).toUpperCase().padStart(2, '0')}`).join('');
}

/** Returns every key with its values; pairs that cannot be decoded are left out. */
export function queryValues(query: string): Map<string, string[]> {
  const values = new Map<string, string[]>();
  for (const pair of query.split('&')) {
    if (pair === '' || pair.includes(';')) continue;
    const equals = pair.indexOf('=');
    const key = decode(equals < 0 ? pair : pair.slice(0, equals));
    const value = decode(equals < 0 ? '' : pair.slice(equals + 1));
    if (key === undefined || value === undefined) continue;
    values.set(key, [...(values.get(key) ?? []), value]);
  }
  return values;
}

function decode(text: string): string | undefined {
  if (escapeProblem(text) !== undefined) return undefined;
  const bytes = Buffer.from(text.replaceAll('+', ' '), 'utf8').toString('latin1');
  return Buffer.from(
    bytes.replace(/%([0-9A-Fa-f]{2})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))),
    'latin1',
  ).toString('utf8');
}
