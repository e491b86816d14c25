import type { Exchange } from '../responses/exchange.ts';

/** Reports whether an origin may call the API, according to --cors-allowed-origins. */
export type OriginCheck = (origin: string) => boolean;

/** Throws for a pattern that is not a valid RE2 expression, or is not anchored to the host. */
export async function originCheck(patterns: readonly string[]): Promise<OriginCheck> {
  const { RE2JS } = await import('re2js');
  const compiled = patterns.map((pattern) => {
    if (!/^(\^|\/\/|\\\/\\\/)/.test(pattern) || !/(\$|\(:\|\$\)|\(\$\|:\))$/.test(pattern))
      throw new Error(
        `--cors-allowed-origins has a regular expression that does not pin to the start and end of the host in the origin header, pattern: ${JSON.stringify(pattern)}`,
      );
    try {
      return RE2JS.compile(pattern);
    } catch (cause) {
      throw new Error(`--cors-allowed-origins: ${JSON.stringify(pattern)} is not a regular expression`, { cause });
    }
  });
  return (origin) => compiled.some((pattern) => pattern.matcher(origin).find());
}

/** Adds the CORS headers. Returns true for a preflight request, whose response consists of these headers only. */
export function allowOrigin(exchange: Exchange, check: OriginCheck): boolean {
  const { origin } = exchange.headers;
  if (origin === undefined || !check(origin)) return false;
  Object.assign(exchange.responseHeaders, {
    'access-control-allow-origin': origin,
    'access-control-allow-methods': 'POST, GET, OPTIONS, PUT, DELETE, PATCH',
    'access-control-allow-headers':
      'Content-Type, Content-Length, Accept-Encoding, X-CSRF-Token, Authorization, X-Requested-With, If-Modified-Since',
    'access-control-expose-headers': 'Date',
    'access-control-allow-credentials': 'true',
  });
  return exchange.info.method === 'OPTIONS';
}
