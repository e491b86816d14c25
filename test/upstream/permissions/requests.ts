import { team } from './users.ts';

/** A discovery entry, such as `pods` or `pods/exec`. */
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
  /** `whole` is the minimal object of the kind, named as in the path. */
  readonly body?: 'empty' | 'none' | 'whole';
  readonly upgrade?: 'websocket' | 'SPDY/3.1';
}

/** No form changes anything: it has an empty body, a failing precondition, or is a dry run. */
export const forms = {
  get: { method: 'GET' },
  head: { method: 'HEAD' },
  options: { method: 'OPTIONS' },
  // The resource version is parsed after authorization and routing, so an invalid one prevents the watch from starting.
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

/** A path that is requested in all forms. */
export interface Place {
  readonly path: string;
  readonly resource?: Resource;
  /** The path is not a real route, so a few forms are enough. */
  readonly brief?: boolean;
}

/** The name of the requested objects. Only the namespace exists. */
export const nameIn = (resource: string): string => (resource === 'namespaces' ? team : 'x');

/** Returns the paths of a resource: in the right and the wrong scope, and with the deprecated `watch` prefix. */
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
/** The number of users for forms that differ only after authorization. */
const requestersOfVariants = 3;

/**
 * Reports whether a user sends this request. Every user sends every verb. Variants of a verb are sent by a subset that
 * rotates between paths.
 */
export function isSent(
  { path, resource, brief = false }: Place,
  form: FormName,
  requester: number,
  requesters: number,
): boolean {
  if (brief && !briefForms.has(form)) return false;
  if (byEverybody.has(form) || (form === 'socket' && resource?.name.includes('/') === true)) return true;
  const first = (path.length * 5 + formNames.indexOf(form) * 3) % requesters;
  return (requester - first + requesters) % requesters < requestersOfVariants;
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
