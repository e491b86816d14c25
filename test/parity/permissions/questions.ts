import { team } from './users.ts';

/** A row of discovery: `pods`, `pods/exec`. */
export interface Resource {
  readonly base: string;
  readonly group: string;
  readonly version: string;
  readonly name: string;
  readonly namespaced: boolean;
  readonly kind: string;
  readonly verbs: readonly string[];
}

export interface Form {
  readonly method: string;
  readonly query?: string;
  readonly type?: string;
  /** `whole`: the least object of the kind, with the name of the path. */
  readonly body?: 'empty' | 'none' | 'whole';
  readonly upgrade?: 'websocket' | 'SPDY/3.1';
}

/** Nothing is changed by any of them: bodies are empty, preconditions wrong, or it is a dry run. */
export const forms = {
  get: { method: 'GET' },
  head: { method: 'HEAD' },
  options: { method: 'OPTIONS' },
  // Versions are read after the request has been authorized and routed, so that no watch begins.
  watch: { method: 'GET', query: 'watch=1&resourceVersion=x' },
  socket: { method: 'GET', query: 'watch=1&resourceVersion=x', upgrade: 'websocket' },
  post: { method: 'POST', body: 'empty' },
  'post-dry': { method: 'POST', query: 'dryRun=All', body: 'empty' },
  spdy: { method: 'POST', upgrade: 'SPDY/3.1' },
  put: { method: 'PUT', body: 'empty' },
  'put-dry': { method: 'PUT', query: 'dryRun=All', body: 'whole' },
  json: { method: 'PATCH', type: 'application/json-patch+json', body: 'none' },
  merge: { method: 'PATCH', type: 'application/merge-patch+json', body: 'empty' },
  strategic: { method: 'PATCH', type: 'application/strategic-merge-patch+json', body: 'empty' },
  apply: { method: 'PATCH', type: 'application/apply-patch+yaml', query: 'dryRun=All&fieldManager=m', body: 'whole' },
  delete: { method: 'DELETE', query: 'labelSelector=absent' },
  'delete-dry': { method: 'DELETE', query: 'labelSelector=absent&dryRun=All' },
} as const satisfies Readonly<Record<string, Form>>;

export type FormName = keyof typeof forms;
export const formNames = Object.keys(forms) as readonly FormName[];

/** One path, asked in all forms. */
export interface Place {
  readonly path: string;
  readonly resource?: Resource;
  /** The path has no use of its own: few forms suffice to see that it leads nowhere, or nowhere else. */
  readonly brief?: boolean;
}

/** The name of every object that is asked for. Only the namespace exists. */
export const nameIn = (resource: string): string => (resource === 'namespaces' ? team : 'x');

/** Returns the paths of a resource: its own scope and the wrong one, and the old ones that begin with `watch`. */
function placesOf(resource: Resource): readonly Place[] {
  const { base, name } = resource;
  const [plural = '', subresource] = name.split('/');
  const object = `${plural}/${nameIn(plural)}`;
  const below = `namespaces/${team}`;
  const [paths, brief] =
    subresource === undefined
      ? [
          [plural, object, `${below}/${plural}`, `${below}/${object}`],
          [`watch/${plural}`, `watch/${below}/${object}`],
        ]
      : [[`${object}/${subresource}`, `${below}/${object}/${subresource}`], [`${below}/${object}/${subresource}/more`]];
  return [
    ...paths.map((path) => ({ path: `${base}/${path}`, resource })),
    ...brief.map((path) => ({ path: `${base}/${path}`, resource, brief: true })),
  ];
}

const pages = ['/', '/api', '/apis', '/api/v1', '/apis/apps', '/apis/apps/v1', '/version', '/healthz', '/metrics'];

export function placesFor(resources: readonly Resource[]): readonly Place[] {
  return [...pages.map((path) => ({ path })), ...resources.flatMap(placesOf)];
}

const byEverybody: ReadonlySet<FormName> = new Set(['get', 'watch', 'post', 'put-dry', 'apply', 'delete']);
const briefForms: ReadonlySet<FormName> = new Set(['get', 'socket', 'post', 'delete']);
/** Of the forms that differ from others in what follows the authorization only. */
const askersOfVariants = 3;

/**
 * Tells whether an asker asks this question. The verbs of a path are asked by everybody; the other spellings of a verb by
 * some, who change from path to path.
 */
export function isAsked(
  { path, resource, brief = false }: Place,
  form: FormName,
  asker: number,
  askers: number,
): boolean {
  if (brief && !briefForms.has(form)) return false;
  if (byEverybody.has(form) || (form === 'socket' && resource?.name.includes('/') === true)) return true;
  const first = (path.length * 5 + formNames.indexOf(form) * 3) % askers;
  return (asker - first + askers) % askers < askersOfVariants;
}

export interface Sent {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export function sentFor({ path, resource }: Place, name: FormName): Sent {
  const form: Form = forms[name];
  const upgrade =
    form.upgrade === undefined
      ? {}
      : {
          connection: 'Upgrade',
          upgrade: form.upgrade,
          ...(form.upgrade === 'websocket'
            ? { 'sec-websocket-version': '13', 'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==' }
            : { 'x-stream-protocol-version': 'v4.channel.k8s.io' }),
        };
  return {
    method: form.method,
    url: `${path}?${form.query ?? (path.includes('/watch/') ? 'resourceVersion=x' : '')}`.replace(/\?$/, ''),
    headers: { 'content-type': form.type ?? 'application/json', ...upgrade },
    body: bodyOf(form, resource),
  };
}

function bodyOf({ method, body }: Form, resource: Resource | undefined): string {
  if (method === 'DELETE') return JSON.stringify({ preconditions: { uid: 'absent' } });
  if (body === 'none') return '[]';
  if (body === 'empty' || (body === 'whole' && resource === undefined)) return '{}';
  if (body === undefined || resource === undefined) return '';
  const { base, kind, name } = resource;
  const apiVersion = base.replace(/^\/apis?\//, '');
  return JSON.stringify({ apiVersion, kind, metadata: { name: nameIn(name.split('/')[0] as string) } });
}
