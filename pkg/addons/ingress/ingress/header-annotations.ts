/** The annotations that change the headers of requests and responses. */
import { hasNoEffect, parseSnippet, type Directive } from '../../../api/ingress-annotations.ts';
import { escapeRegex } from '../haproxy/quoting.ts';
import type { Action, Side } from '../model.ts';
import { InvalidAnnotation, validTemplate, type AnnotationValues } from './annotation-values.ts';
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
  const incomplete = origins.find((origin) => origin !== 'null' && !origin.includes('://'));
  if (incomplete !== undefined) values.warn(name, `"${incomplete}" has no scheme, so no origin matches it`);
  return origins.map((origin) => `^${escapeRegex(origin).replace('\\*', '[a-z0-9-]+')}$`);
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
  return [{ kind: 'allow-origins', origins: allowedOrigins(values), headers }];
}

function snippetHeader(on: Side, name: string, text: string, adds?: 'always' | 'on-success'): Action {
  const annotation = 'configuration-snippet';
  if (!/^\w[\w-]*$/.test(name) || /^(?:content-length|transfer-encoding)$/i.test(name)) {
    throw new InvalidAnnotation(annotation, `the header "${name}" cannot be changed`);
  }
  if (text === '' && adds === undefined) return { kind: 'remove-header', on, name };
  const value = validTemplate(annotation, parseValueTemplate(text.replace(/\s*\n\s*/g, ' ')));
  return { kind: 'format-header', on, name, value, ...(adds !== undefined && { adds }) };
}

function directiveActions({ name: directive, args }: Directive): readonly Action[] {
  const [name = '', value = '', flag] = args;
  if (directive === 'more_set_headers') {
    return args.map((header) => {
      const [field = '', ...rest] = header.split(':');
      return snippetHeader('response', field.trim(), rest.join(':').trim());
    });
  }
  if (directive === 'more_clear_headers' || directive === 'proxy_hide_header') {
    return args.map((header) => snippetHeader('response', header, ''));
  }
  const isAlways = directive === 'add_header' && flag === 'always';
  if (args.length !== (isAlways ? 3 : 2)) {
    throw new InvalidAnnotation('configuration-snippet', `${directive} needs a name and a value`);
  }
  if (directive === 'add_header') return [snippetHeader('response', name, value, isAlways ? 'always' : 'on-success')];
  // The proxy passes WebSocket upgrades on by itself.
  return /^(?:upgrade|connection)$/i.test(name) ? [] : [snippetHeader('request', name, value)];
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
  }
  for (const attribute of ['path', 'domain']) {
    const name = `proxy-cookie-${attribute}`;
    const before = `.*?; *(?i:${attribute})=`;
    if (isSet(name)) actions.push(replacement(name, 'Set-Cookie', before, values.list(name)));
  }
  return actions;
}

export function headerActions(values: AnnotationValues): Readonly<Record<Side, readonly Action[]>> {
  const directives = parseSnippet(values.text('configuration-snippet') ?? '');
  const actions = directives.filter((directive) => !hasNoEffect(directive)).flatMap(directiveActions);
  const host = values.text('upstream-vhost');
  if (host !== undefined) {
    const value = validTemplate('upstream-vhost', parseValueTemplate(host));
    actions.push({ kind: 'format-header', on: 'request', name: 'Host', value });
  }
  const on = (side: Side): readonly Action[] => actions.filter((action) => 'on' in action && action.on === side);
  // A snippet hides a backend's header in order to add its own, in any order.
  const isRemoval = (action: Action): number => Number(action.kind === 'remove-header');
  const response = on('response').toSorted((a, b) => isRemoval(b) - isRemoval(a));
  return { request: on('request'), response: [...responseReplacements(values), ...response] };
}
