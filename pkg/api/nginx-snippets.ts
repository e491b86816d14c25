/** The nginx configuration in the `*-snippet` annotations, and the part of it that the ingress controller supports. */

export interface Directive {
  readonly name: string;
  readonly args: readonly string[];
  readonly block?: readonly Directive[];
}

const token = /\s+|#.*|"((?:[^"\\]|\\[\s\S])*)"|'((?:[^'\\]|\\[\s\S])*)'|([;{}]|(?:\$\{\w+\}|[^\s;{}])+)/g;
const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

const unescaped = (text: string): string => text.replace(/\\(["'\\nrt])/g, (_, code: string) => escapes[code] ?? code);

/** There is no cache, responses are never buffered, backends get HTTP/1.1, and clients read a body with any framing. */
function hasNoEffect({ name, args }: Directive): boolean {
  return (
    ['proxy_cache_bypass', 'proxy_no_cache', 'proxy_buffering', 'proxy_request_buffering'].includes(name) ||
    ['access_log', 'log_not_found', 'chunked_transfer_encoding'].includes(name) ||
    ['proxy_http_version 1.1', 'proxy_cache off', 'proxy_redirect off'].includes([name, ...args].join(' '))
  );
}

/** Returns the directives that have an effect. A syntax error becomes a directive with a name that describes it. */
export function parseSnippet(text = ''): readonly Directive[] {
  const top: Directive[] = [];
  const openBlocks = [top];
  let words: string[] = [];
  for (const [, doubleQuoted, singleQuoted, bare] of text.matchAll(token)) {
    const word = doubleQuoted ?? singleQuoted ?? bare;
    if (word === undefined) continue;
    if (bare === '}') {
      if (words.length > 0 || openBlocks.length === 1) return [{ name: 'an unexpected brace', args: [] }];
      openBlocks.pop();
    } else if (bare === ';' || bare === '{') {
      const block: Directive[] = [];
      const directive = { name: words[0] ?? bare, args: words.slice(1), ...(bare === '{' && { block }) };
      if (bare === '{' || !hasNoEffect(directive)) openBlocks.at(-1)?.push(directive);
      if (bare === '{') openBlocks.push(block);
      words = [];
    } else {
      words.push(unescaped(word));
    }
  }
  if (words.length > 0) return [{ name: `${words[0]} without a semicolon`, args: [] }];
  return openBlocks.length > 1 ? [{ name: 'an unclosed block', args: [] }] : top;
}

const responseHeaders = ['add_header', 'more_set_headers', 'more_clear_headers'];
const requestHeaders = ['proxy_set_header', 'more_set_input_headers', 'more_clear_input_headers'];
const outcomes = ['allow', 'deny', 'return'];

const supported = {
  'configuration-snippet': [...responseHeaders, 'proxy_hide_header', ...requestHeaders, ...outcomes],
  'server-snippet': [...responseHeaders, 'location'],
  'auth-snippet': ['proxy_set_header'],
  location: [...responseHeaders, ...outcomes],
};

/** Describes the first directive that is not supported in a context. */
export function unsupportedDirective(
  context: keyof typeof supported,
  directives: readonly Directive[],
): string | undefined {
  const names = supported[context];
  for (const { name, block } of directives) {
    if (!names.includes(name) || (name === 'location') !== (block !== undefined)) {
      return `${name} is not supported${context === 'location' ? ' in a location' : ''}, only ${names.join(', ')}`;
    }
    const inner = block && unsupportedDirective('location', block);
    if (inner !== undefined) return inner;
  }
  return undefined;
}
