/** Turns the directives of `configuration-snippet` and `server-snippet` into actions. */
import { parseSnippet, type Directive } from '../../../api/nginx-snippets.ts';
import { isPathPattern, toPcre } from '../haproxy/patterns.ts';
import type { Action, Match, Side } from '../model.ts';
import { InvalidAnnotation, isRange, validTemplate } from './annotation-values.ts';
import { parseUrlTemplate, parseValueTemplate } from './templates.ts';

/** The actions by the phase in which nginx runs them, whatever their order in the text. */
export interface Snippet {
  readonly responseHeaders: readonly Action[];
  readonly returns: readonly Action[];
  readonly sourceChecks: readonly Action[];
  readonly requestHeaders: readonly Action[];
}

/** It applies to all Ingresses of its hosts. */
export interface ServerSnippet {
  readonly responseHeaders: readonly Action[];
  readonly locations: readonly { readonly path: Match['path']; readonly actions: readonly Action[] }[];
}

const bodyCharactersMax = 4096;
const allAddresses = ['0.0.0.0/0', '::/0'];

export function isChangeableHeader(name: string): boolean {
  return /^\w[\w-]*$/.test(name) && !/^(?:content-length|transfer-encoding)$/i.test(name);
}

function header(annotation: string, on: Side, name: string, text: string, adds?: 'always' | 'on-success'): Action {
  if (!isChangeableHeader(name)) throw new InvalidAnnotation(annotation, `the header "${name}" cannot be changed`);
  if (text === '' && adds === undefined) return { kind: 'remove-header', on, name };
  const value = validTemplate(annotation, parseValueTemplate(text.replace(/\s*\n\s*/g, ' ')));
  return { kind: 'format-header', on, name, value, ...(adds !== undefined && { adds }) };
}

function headerActions(annotation: string, { name: directive, args }: Directive): readonly Action[] {
  const on = /_input_|^proxy_set_/.test(directive) ? 'request' : 'response';
  if (directive.startsWith('more_set_')) {
    return args.map((line) => {
      const [field = '', ...rest] = line.split(':');
      return header(annotation, on, field.trim(), rest.join(':').trim());
    });
  }
  if (directive.startsWith('more_clear_') || directive === 'proxy_hide_header') {
    return args.map((field) => header(annotation, on, field, ''));
  }
  const [name = '', value = '', flag] = args;
  const isAlways = directive === 'add_header' && flag === 'always';
  if (args.length !== (isAlways ? 3 : 2))
    throw new InvalidAnnotation(annotation, `${directive} needs a name and a value`);
  if (directive === 'add_header') return [header(annotation, on, name, value, isAlways ? 'always' : 'on-success')];
  // The proxy passes WebSocket upgrades on by itself.
  return /^(?:upgrade|connection)$/i.test(name) ? [] : [header(annotation, on, name, value)];
}

function returnAction(annotation: string, { args }: Directive): Action {
  const [code = '', text = '', surplus] = /^(?:https?:|\$scheme)/.test(args[0] ?? '') ? ['302', ...args] : args;
  const status = Number(code);
  if (surplus === undefined && /^30[12378]$/.test(code)) {
    return { kind: 'redirect-to', status, location: validTemplate(annotation, parseUrlTemplate(text)) };
  }
  // For 444, nginx closes the connection.
  const isStatus = /^(?:20[0-4]|[45]\d\d)$/.test(code) && status !== 444;
  if (surplus !== undefined || !isStatus || text.includes('$') || text.length > bodyCharactersMax) {
    throw new InvalidAnnotation(annotation, 'return needs a redirect, or a status and a short text without variables');
  }
  return { kind: 'return', status, body: status === 204 ? '' : text };
}

/** The first `allow` or `deny` that matches a client decides. */
function sourceChecks(annotation: string, directives: readonly Directive[]): readonly Action[] {
  const allowed: string[] = [];
  const checks: Action[] = [];
  for (const { name, args } of directives.filter((directive) => ['allow', 'deny'].includes(directive.name))) {
    const range = args.join(' ');
    if (range !== 'all' && !isRange(range))
      throw new InvalidAnnotation(annotation, `"${range}" is not an address range`);
    const ranges = range === 'all' ? allAddresses : [range];
    if (name === 'allow') allowed.push(...ranges);
    else checks.push({ kind: 'deny-from', ranges, except: [...allowed] });
  }
  return checks;
}

export function readSnippet(annotation: string, directives: readonly Directive[]): Snippet {
  const headers = directives
    .filter(({ name }) => name.includes('header'))
    .flatMap((row) => headerActions(annotation, row));
  const on = (side: Side): readonly Action[] => headers.filter((action) => 'on' in action && action.on === side);
  // A snippet hides a backend's header in order to add its own, in any order.
  const isRemoval = (action: Action): number => Number(action.kind === 'remove-header');
  return {
    responseHeaders: on('response').toSorted((a, b) => isRemoval(b) - isRemoval(a)),
    returns: directives.filter(({ name }) => name === 'return').map((row) => returnAction(annotation, row)),
    sourceChecks: sourceChecks(annotation, directives),
    requestHeaders: on('request'),
  };
}

/** A location inherits the `add_header` directives of its server only if it has none. */
export function withInheritedHeaders(inherited: readonly Action[], own: readonly Action[]): readonly Action[] {
  const isAdded = (action: Action): boolean => 'adds' in action;
  return [...(own.some(isAdded) ? inherited.filter((action) => !isAdded(action)) : inherited), ...own];
}

function locationPath(args: readonly string[]): Match['path'] {
  const [modifier, value = ''] = args.length === 1 ? ['', ...args] : args;
  if (args.length <= 2 && /^[!-~]+$/.test(value)) {
    if (modifier === '' && value.startsWith('/')) return { kind: 'start', value };
    if (modifier === '=') return { kind: 'exact', value };
    if ((modifier === '~' || modifier === '~*') && isPathPattern(value)) {
      return { kind: 'regex', value: toPcre(value), ignoreCase: modifier === '~*' };
    }
  }
  throw new InvalidAnnotation('server-snippet', `location ${args.join(' ')} is not supported`);
}

export function readServerSnippet(text: string | undefined): ServerSnippet {
  const directives = parseSnippet(text);
  const { responseHeaders } = readSnippet('server-snippet', directives);
  const locations = directives.flatMap(({ args, block }) => {
    if (block === undefined) return [];
    const snippet = readSnippet('server-snippet', block);
    const actions: readonly Action[] = [
      ...withInheritedHeaders(responseHeaders, snippet.responseHeaders),
      ...snippet.returns,
      ...snippet.sourceChecks,
      { kind: 'answer', status: 404, text: '404 page not found' },
    ];
    return [{ path: locationPath(args), actions }];
  });
  return { responseHeaders, locations };
}
