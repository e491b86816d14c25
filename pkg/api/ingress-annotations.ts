/** The annotations of ingress-nginx that Coxswain's ingress controller rejects, apart from the `auth-*` ones. */
import { annotationPrefix } from './ingress-auth.ts';

/** Returns the values by their names without the prefix. Charts render unset values as empty strings. */
export function nginxAnnotations(annotations: Readonly<Record<string, string>> = {}): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(annotations)
      .filter(([name, value]) => name.startsWith(annotationPrefix) && value.trim() !== '')
      .map(([name, value]) => [name.slice(annotationPrefix.length), value.trim()]),
  );
}

/** Accepts the spellings of Go's `strconv.ParseBool`. */
export function parseFlag(text: string | undefined): boolean | undefined {
  if (/^(?:1|t|true)$/i.test(text ?? '')) return true;
  return /^(?:0|f|false)$/i.test(text ?? '') ? false : undefined;
}

/** ingress-nginx does not rewrite a path that equals the target. */
export function rewriteTarget(values: ReadonlyMap<string, string>, path: string): string | undefined {
  const target = values.get('rewrite-target');
  return target === path ? undefined : target;
}

/** One such path makes all paths of its host regular expressions. */
export function needsRegex(values: ReadonlyMap<string, string>, path: string): boolean {
  return rewriteTarget(values, path) !== undefined || parseFlag(values.get('use-regex')) === true;
}

export interface Directive {
  readonly name: string;
  readonly args: readonly string[];
}

const snippetToken = /\s+|#.*|"((?:[^"\\]|\\[\s\S])*)"|'((?:[^'\\]|\\[\s\S])*)'|([;{}]|(?:\$\{\w+\}|[^\s;{}])+)/g;

/** Splits nginx configuration into directives. A block's header is one too, with the brace as its last argument. */
export function parseSnippet(text: string): readonly Directive[] {
  const directives: Directive[] = [];
  let words: string[] = [];
  for (const [, doubleQuoted, singleQuoted, bare] of text.matchAll(snippetToken)) {
    const word = (doubleQuoted ?? singleQuoted)?.replace(/\\(["'\\])/g, '$1') ?? bare;
    if (word === undefined) continue;
    if (bare !== ';') words.push(word);
    if (bare === ';' || bare === '{') {
      directives.push({ name: words[0] ?? ';', args: words.slice(1) });
      words = [];
    }
  }
  return words[0] === undefined ? directives : [...directives, { name: `${words[0]} without a semicolon`, args: [] }];
}

const snippetDirectives = [
  'add_header',
  'more_set_headers',
  'more_clear_headers',
  'proxy_hide_header',
  'proxy_set_header',
];

/** There is no cache, responses are never buffered, and backends get HTTP/1.1. */
export function hasNoEffect({ name, args }: Directive): boolean {
  return (
    ['proxy_cache_bypass', 'proxy_no_cache', 'proxy_buffering', 'proxy_request_buffering'].includes(name) ||
    ['proxy_http_version 1.1', 'proxy_cache off', 'proxy_redirect off'].includes([name, ...args].join(' '))
  );
}

const unsupported = new Set([
  'server-snippet',
  'stream-snippet',
  'modsecurity-snippet',
  'custom-headers',
  'custom-http-errors',
  'default-backend',
  'mirror-target',
  'proxy-ssl-secret',
]);

const accessChecks = [/^(?:white|allow|deny)list-source-range$/, /^auth-type$/, /^auth-url$/];

function rejection(name: string, value: string, values: ReadonlyMap<string, string>): string | undefined {
  switch (name) {
    case 'configuration-snippet': {
      const other = parseSnippet(value).find((row) => !snippetDirectives.includes(row.name) && !hasNoEffect(row));
      return other && `${other.name} is not supported, only ${snippetDirectives.join(', ')}`;
    }
    case 'backend-protocol':
      return /^(?:FCGI|AUTO_HTTP)$/i.test(value) ? `${value} is not supported` : undefined;
    case 'proxy-http-version':
      return value === '1.0' ? 'only 1.1 is supported' : undefined;
    case 'upstream-hash-by-subset':
      return parseFlag(value) ? 'it is not supported' : undefined;
    case 'limit-rate':
      // nginx limits the rate only of buffered responses.
      return value !== '0' && values.get('proxy-buffering') === 'on' ? 'it is not supported' : undefined;
    case 'satisfy': {
      const checks = accessChecks.filter((pattern) => [...values.keys()].some((other) => pattern.test(other)));
      return value === 'any' && checks.length > 1 ? 'only "all" is supported' : undefined;
    }
    default:
      return unsupported.has(name) ? 'it is not supported' : undefined;
  }
}

/** Returns the first annotation whose result the controller cannot reproduce, and the reason. */
export function rejectedAnnotation(values: ReadonlyMap<string, string>): readonly [string, string] | undefined {
  for (const [name, value] of values) {
    const reason = rejection(name, value, values);
    if (reason !== undefined) return [name, reason];
  }
  return undefined;
}
