/** The annotations that change the headers of requests and responses. */
import { escapeRegex } from '../haproxy/quoting.ts';
import type { Action, Side } from '../model.ts';
import { InvalidAnnotation, validTemplate, type AnnotationValues } from './annotation-values.ts';
import type { Snippet } from './snippets.ts';
import { parseValueTemplate } from './templates.ts';

const defaultCorsMethods = 'GET, PUT, POST, DELETE, PATCH, OPTIONS';
const defaultCorsHeaders =
  'DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization';

/** Returns regular expressions, or undefined for all origins. */
function allowedOrigins(values: AnnotationValues): readonly string[] | undefined {
  const name = 'cors-allow-origin';
  const origins = values.list(name);
  if (origins.length === 0 || origins.includes('*')) return undefined;
  const malformed = origins.find((origin) => !/^(?:[a-z]+:\/\/)?(?:\*\.)?[A-Za-z\d.-]*(?::\d+)?$/.test(origin));
  if (malformed !== undefined) {
    values.warn(name, `"${malformed}" is not an origin, so all origins are allowed`);
    return undefined;
  }
  const isComplete = (origin: string): boolean => origin === 'null' || origin.includes('://');
  const incomplete = origins.find((origin) => !isComplete(origin));
  if (incomplete !== undefined) values.warn(name, `"${incomplete}" has no scheme, so no origin matches it`);
  return origins.filter(isComplete).map((origin) => `^${escapeRegex(origin).replace('\\*', '[a-z0-9-]+')}$`);
}

export function crossOrigin(values: AnnotationValues): readonly Action[] {
  if (values.flag('enable-cors') !== true) return [];
  const headers = Object.entries({
    'Allow-Credentials': values.flag('cors-allow-credentials') === false ? undefined : 'true',
    'Allow-Methods': values.matching('cors-allow-methods', /^[A-Za-z, ]+$/, 'a list of methods') ?? defaultCorsMethods,
    'Allow-Headers': values.matching('cors-allow-headers', /^[\w, -]+$/, 'a list of headers') ?? defaultCorsHeaders,
    'Expose-Headers': values.matching('cors-expose-headers', /^[\w*, -]+$/, 'a list of headers'),
    'Max-Age': String(values.number('cors-max-age') ?? 1_728_000),
  }).flatMap(([name, value]) => (value === undefined ? [] : [[`Access-Control-${name}`, value] as const]));
  const origins = allowedOrigins(values);
  return origins?.length === 0 ? [] : [{ kind: 'allow-origins', origins, headers }];
}

/** Returns the replacement of a text at the start of a header's value, or after `before`. */
function replacement(annotation: string, name: string, before: string, [from, to]: readonly string[]): Action {
  if (from === undefined || to === undefined || /[~$\\]/.test(from + to)) {
    throw new InvalidAnnotation(annotation, 'only the replacement of one plain text by another is supported');
  }
  return { kind: 'replace-header', name, pattern: `^(${before})${escapeRegex(from)}(.*)`, value: `\\1${to}\\2` };
}

function responseReplacements(values: AnnotationValues): readonly Action[] {
  const isSet = (name: string): boolean => !['off', 'default'].includes(values.text(name) ?? 'off');
  const actions: Action[] = [];
  if (isSet('proxy-redirect-from') && isSet('proxy-redirect-to')) {
    const texts = ['proxy-redirect-from', 'proxy-redirect-to'].map((name) => values.text(name) ?? '');
    actions.push(replacement('proxy-redirect-from', 'Location', '', texts));
    actions.push(replacement('proxy-redirect-from', 'Refresh', '.*?(?i:url)=', texts));
  }
  for (const attribute of ['path', 'domain']) {
    const name = `proxy-cookie-${attribute}`;
    const before = `.*?; *(?i:${attribute})=`;
    if (isSet(name)) actions.push(replacement(name, 'Set-Cookie', before, values.list(name)));
  }
  return actions;
}

export function headerActions(values: AnnotationValues, snippet: Snippet): Readonly<Record<Side, readonly Action[]>> {
  const request: Action[] = [];
  const host = values.text('upstream-vhost');
  if (host !== undefined) {
    const value = validTemplate('upstream-vhost', parseValueTemplate(host));
    request.push({ kind: 'format-header', on: 'request', name: 'Host', value });
  }
  const connection = values.matching('connection-proxy-header', /^(?:close|keep-alive)$/, 'close or keep-alive');
  if (connection !== undefined)
    request.push({ kind: 'set-header', on: 'request', name: 'Connection', value: connection });
  return {
    request: [...snippet.requestHeaders, ...request],
    response: [...responseReplacements(values), ...snippet.responseHeaders],
  };
}
