import type { Form, Place, Resource } from './requests.ts';
import type { Verdict } from './verdict.ts';

/**
 * An independent model of upstream's authorization. A URL becomes attributes, which RBAC and the node authorizer allow
 * or deny. Discovery determines which paths exist, and some requests need a second permission.
 */
interface Rule {
  readonly verbs: readonly string[];
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly nonResourceURLs?: readonly string[];
}

interface Binding {
  readonly metadata: { readonly namespace?: string };
  readonly roleRef: { readonly name: string };
  readonly subjects?: readonly { readonly kind: string; readonly name: string }[];
}

export interface World {
  readonly resources: readonly Resource[];
  /** ClusterRoles by name. The test creates no Roles. */
  readonly roles: ReadonlyMap<string, readonly Rule[]>;
  readonly bindings: readonly Binding[];
}

export interface Identity {
  readonly name: string;
  readonly groups: readonly string[];
}

export interface Attributes {
  readonly verb: string;
  /** Absent for a non-resource URL. */
  readonly resource?: string;
  readonly group: string;
  readonly namespace: string;
  readonly name: string;
  readonly path: string;
}

const verbs: Readonly<Record<string, string>> = {
  GET: 'get',
  HEAD: 'get',
  POST: 'create',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
};

export function attributesFor(path: string, { method, query = '' }: Form): Attributes {
  const segments = path.split('/').slice(1);
  const group = segments[0] === 'apis' ? (segments[1] ?? '') : '';
  let rest = segments.slice(segments[0] === 'apis' ? 3 : 2);
  if (!['api', 'apis'].includes(segments[0] ?? '') || rest.length === 0)
    return { verb: method.toLowerCase(), group: '', namespace: '', name: '', path };
  const watches = rest[0] === 'watch';
  if (watches) rest = rest.slice(1);
  const namespace = rest[0] === 'namespaces' ? (rest[1] ?? '') : '';
  if (rest[0] === 'namespaces' && rest.length > 2 && !['status', 'finalize'].includes(rest[2] ?? ''))
    rest = rest.slice(2);
  const [plural = '', name = '', subresource] = rest;
  const verb = watches ? 'watch' : (verbs[method] ?? '');
  const many = { get: query.includes('watch=1') ? 'watch' : 'list', delete: 'deletecollection' }[verb] ?? verb;
  const resource = subresource === undefined || watches ? plural : `${plural}/${subresource}`;
  return { verb: name === '' ? many : verb, resource, group, namespace, name, path };
}

const has = (all: readonly string[] | undefined, one: string): boolean =>
  all !== undefined && (all.includes(one) || all.includes('*'));

function matches(rule: Rule, { verb, resource, group, name, path }: Attributes): boolean {
  if (!has(rule.verbs, verb)) return false;
  if (resource === undefined)
    return (rule.nonResourceURLs ?? []).some(
      (url) => url === path || (url.endsWith('*') && path.startsWith(url.slice(0, -1))),
    );
  const subresource = resource.split('/')[1];
  return (
    has(rule.apiGroups, group) &&
    (has(rule.resources, resource) || (subresource !== undefined && has(rule.resources, `*/${subresource}`))) &&
    (rule.resourceNames === undefined || rule.resourceNames.includes(name))
  );
}

export function allowed({ roles, bindings }: World, { name, groups }: Identity, attributes: Attributes): boolean {
  if (groups.includes('system:masters')) return true;
  const granted = bindings.some(
    ({ metadata, roleRef, subjects = [] }) =>
      (metadata.namespace ?? attributes.namespace) === attributes.namespace &&
      (metadata.namespace === undefined || attributes.resource !== undefined) &&
      subjects.some((subject) => (subject.kind === 'Group' ? groups.includes(subject.name) : subject.name === name)) &&
      (roles.get(roleRef.name) ?? []).some((rule) => matches(rule, attributes)),
  );
  return granted || (groups.includes('system:nodes') && allowedToNode(roles.get('system:node') ?? [], attributes));
}

/** A node may read these only by name, and only if they are its own or its pods use them. The test has no pods. */
const onlyRelated: ReadonlySet<string> = new Set([
  'secrets',
  'configmaps',
  'persistentvolumeclaims',
  'persistentvolumeclaims/status',
  'persistentvolumes',
  'resourceclaims',
  'volumeattachments',
  'serviceaccounts',
  'serviceaccounts/token',
  'leases',
  'csinodes',
  'resourceslices',
  'nodes',
  'pods',
]);

/** NodeRestriction lets a node create only its own objects, and only mirror pods. */
const onlyOwn: ReadonlySet<string> = new Set(['nodes', 'pods', 'csinodes', 'resourceslices']);

function allowedToNode(rules: readonly Rule[], attributes: Attributes): boolean {
  const { verb, resource = '' } = attributes;
  if (resource === 'resourceslices' && verb === 'create') return true;
  const writesFreely = ['nodes', 'pods'].includes(resource) && !['get', 'list', 'watch'].includes(verb);
  const related = onlyRelated.has(resource) && !writesFreely && !(verb === 'create' && onlyOwn.has(resource));
  return !related && rules.some((rule) => matches(rule, attributes));
}

const methodsOf: Readonly<Record<string, string>> = {
  get: 'GET',
  list: 'GET',
  create: 'POST',
  update: 'PUT',
  patch: 'PATCH',
  delete: 'DELETE',
  deletecollection: 'DELETE',
};
const ofObjects: ReadonlySet<string> = new Set(['get', 'update', 'patch', 'delete']);

const discoveryDocument = /^\/(?:api(?:\/v1)?|apis\/apps\/v1|version)$/;

/** Routes an authorized request: `a` has a handler, `m` has an unsupported method, and `n` is not found. */
export function routed({ path, resource }: Place, { method, query = '' }: Form): Verdict {
  if (resource === undefined) return method === 'GET' || !discoveryDocument.test(path) ? 'a' : 'm';
  const { base, name, namespaced, verbs: served } = resource;
  const [plural, subresource] = name.split('/');
  let rest = path.slice(base.length + 1).split('/');
  const watches = rest[0] === 'watch';
  if (watches) rest = rest.slice(1);
  const inNamespace = rest[0] === 'namespaces' && rest[2] === plural;
  if (inNamespace) rest = rest.slice(2);
  const named = rest.length > 1;
  if (inNamespace ? !namespaced : namespaced && (named || !served.includes('list'))) return 'n';
  if (subresource === 'proxy') return method === 'HEAD' ? 'n' : 'a';
  if (rest.length > 3) return 'n';
  if (watches) return !served.includes('watch') ? 'n' : method === 'GET' ? 'a' : 'm';
  const everywhere = namespaced && !inNamespace;
  if (resource.group === customGroup) return routedCustom(served, method, named, everywhere);
  if (!named && method === 'GET' && query.includes('watch=1') && !served.includes('watch') && served.includes('list'))
    return 'm';
  const fitting = served.filter((verb) => subresource !== undefined || ofObjects.has(verb) === named);
  const here = everywhere ? fitting.filter((verb) => verb === 'list') : fitting;
  if (here.length === 0) return 'n';
  return here.some((verb) => methodsOf[verb] === method) ? 'a' : 'm';
}

/** Custom resources share one handler, which dispatches on the verb and also accepts HEAD. */
function routedCustom(served: readonly string[], method: string, named: boolean, everywhere: boolean): Verdict {
  if (method === 'HEAD') return named ? 'n' : 'a';
  if (everywhere && method !== 'GET') return 'n';
  return served.some((verb) => methodsOf[verb] === method) ? 'a' : 'm';
}

const customGroup = 'rights.example.com';
const podStreams: ReadonlySet<string> = new Set(['pods/exec', 'pods/attach', 'pods/portforward']);

/**
 * Returns upstream's verdict for this user. `creates` means that the request creates an object if it is allowed, as a
 * PUT or apply of a valid missing object does for some kinds.
 */
export function expectedFor(world: World, place: Place, form: Form, who: Identity, creates: boolean): Verdict {
  const attributes = attributesFor(place.path, form);
  if (!allowed(world, who, attributes)) return 'd';
  const found = routed(place, form);
  const makes = creates || attributes.verb === 'create';
  if (found === 'a' && makes && who.groups.includes('system:nodes') && onlyOwn.has(attributes.resource ?? ''))
    return 'd';
  if (found !== 'a' || (!creates && !podStreams.has(attributes.resource ?? ''))) return found;
  if (!allowed(world, who, { ...attributes, verb: 'create' })) return 'd';
  return creates ? 'c' : 'a';
}
