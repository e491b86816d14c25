import type { KindRow, SubresourceRow } from '../../generated/schema-types.ts';
import { findType } from '../codec/find-type.ts';
import { deletionReturnsObject } from '../deletion-response.ts';
import { mediaTypeLists, optionFields, querySets } from './parameters.ts';

export type Gvk = readonly [group: string, version: string, kind: string];

/** One HTTP operation, in the form that both OpenAPI v2 and v3 are written from. */
export interface Operation {
  readonly path: string;
  readonly method: 'get' | 'put' | 'post' | 'patch' | 'delete' | 'head' | 'options';
  readonly id: string;
  /** One of list, get, post, put, patch, delete, deletecollection, watch, watchlist and connect. */
  readonly action?: string;
  readonly gvk?: Gvk;
  readonly query: readonly string[];
  /** The full type name. */
  readonly body?: string;
  readonly bodyRequired?: true;
  readonly codes: readonly number[];
  /** The full type name, or `string`. */
  readonly response?: string;
  readonly consumes: readonly string[];
  readonly produces: readonly string[];
}

const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1';
const statusType = `${meta}.Status`;
const deleteOptionsType = `${meta}.DeleteOptions`;
const watchEventType = `${meta}.WatchEvent`;

/**
 * Returns the group's part of an operation id: RbacAuthorization for rbac.authorization.k8s.io, Core for the legacy
 * group.
 */
export function groupTitle(group: string): string {
  if (group === '') return 'Core';
  return group
    .replace(/\.k8s\.io$/, '')
    .split('.')
    .map(title)
    .join('');
}

function title(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}

export function groupVersionPath(group: string, version: string): string {
  return group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
}

export function requiredTypeName(group: string, version: string, kind: string): string {
  const found = findType(group, version, kind);
  if (!found) throw new Error(`no type for ${group}/${version} ${kind}`);
  return found.name;
}

interface Naming {
  /** Group and version in an operation id, such as CoreV1. */
  readonly prefix: string;
  readonly scope: string;
  readonly kind: KindRow;
  readonly gvk: Gvk;
  readonly type: string;
  readonly typeOf: TypeNamer;
  /** The paths of the collection and of one object. */
  readonly collection: string;
  readonly item: string;
}

/** Returns the full type name of a kind; throws when there is none. */
export type TypeNamer = (group: string, version: string, kind: string) => string;

/** Returns every operation of a kind: on the collection, the object, watches and subresources. */
export function operationsOfKind(kind: KindRow, nameOf: TypeNamer = requiredTypeName): readonly Operation[] {
  const base = groupVersionPath(kind.group, kind.version);
  const collection = kind.namespaced ? `${base}/namespaces/{namespace}/${kind.plural}` : `${base}/${kind.plural}`;
  const naming: Naming = {
    prefix: groupTitle(kind.group) + title(kind.version),
    scope: kind.namespaced ? 'Namespaced' : '',
    kind,
    gvk: [kind.group, kind.version, kind.kind],
    type: nameOf(kind.group, kind.version, kind.kind),
    typeOf: nameOf,
    collection,
    item: `${collection}/{name}`,
  };
  return [
    ...collectionOperations(naming),
    ...itemOperations(naming),
    ...(kind.verbs.includes('watch') ? watchOperations(naming, base) : []),
    ...(kind.subresources ?? []).flatMap((subresource) => subresourceOperations(naming, subresource)),
  ];
}

/** How the operations of a verb differ from those of other verbs. */
type Form = Pick<Operation, 'method' | 'action' | 'query'> &
  Partial<Pick<Operation, 'body' | 'bodyRequired' | 'codes' | 'consumes' | 'produces'>>;

const streamed = { method: 'get', query: querySets.list, produces: mediaTypeLists.stream } as const;

const forms = {
  read: { method: 'get', action: 'get', query: querySets.get },
  list: { ...streamed, action: 'list' },
  watch: { ...streamed, action: 'watch' },
  watchList: { ...streamed, action: 'watchlist' },
  log: { method: 'get', action: 'get', query: querySets.log, produces: mediaTypeLists.log },
  create: { method: 'post', action: 'post', query: querySets.write, bodyRequired: true, codes: [200, 201, 202] },
  replace: { method: 'put', action: 'put', query: querySets.write, bodyRequired: true, codes: [200, 201] },
  patch: {
    method: 'patch',
    action: 'patch',
    query: querySets.patch,
    body: `${meta}.Patch`,
    bodyRequired: true,
    codes: [200, 201],
    consumes: mediaTypeLists.patches,
  },
  delete: { method: 'delete', action: 'delete', query: querySets.delete, body: deleteOptionsType, codes: [200, 202] },
  deleteCollection: {
    method: 'delete',
    action: 'deletecollection',
    query: querySets.deleteCollection,
    body: deleteOptionsType,
  },
} satisfies Record<string, Form>;

/** A required body has the type of the response, unless the form names another. */
function operation(form: Form, path: string, id: string, gvk: Gvk, response: string): Operation {
  return {
    path,
    id,
    gvk,
    response,
    codes: [200],
    consumes: mediaTypeLists.any,
    produces: mediaTypeLists.objects,
    ...(form.bodyRequired && { body: response }),
    ...form,
  };
}

function collectionOperations({ prefix, scope, kind, gvk, type, typeOf, collection }: Naming): readonly Operation[] {
  const found: Operation[] = [];
  const has = (verb: string): boolean => kind.verbs.includes(verb);
  if (has('list')) {
    const list = typeOf(kind.group, kind.version, `${kind.kind}List`);
    found.push(operation(forms.list, collection, `list${prefix}${scope}${kind.kind}`, gvk, list));
    if (kind.namespaced) {
      const all = `${groupVersionPath(kind.group, kind.version)}/${kind.plural}`;
      found.push(operation(forms.list, all, `list${prefix}${kind.kind}ForAllNamespaces`, gvk, list));
    }
  }
  if (has('create')) found.push(operation(forms.create, collection, `create${prefix}${scope}${kind.kind}`, gvk, type));
  if (has('deletecollection'))
    found.push(
      operation(forms.deleteCollection, collection, `delete${prefix}Collection${scope}${kind.kind}`, gvk, statusType),
    );
  return found;
}

function itemOperations({ prefix, scope, kind, gvk, type, item }: Naming): readonly Operation[] {
  const found: Operation[] = [];
  const id = (verb: string): string => `${verb}${prefix}${scope}${kind.kind}`;
  const has = (verb: string): boolean => kind.verbs.includes(verb);
  if (has('get')) found.push(operation(forms.read, item, id('read'), gvk, type));
  if (has('update')) found.push(operation(forms.replace, item, id('replace'), gvk, type));
  if (has('patch')) found.push(operation(forms.patch, item, id('patch'), gvk, type));
  const returnsObject = deletionReturnsObject.has(kind.group === '' ? kind.plural : `${kind.plural}.${kind.group}`);
  if (has('delete')) found.push(operation(forms.delete, item, id('delete'), gvk, returnsObject ? type : statusType));
  return found;
}

/** Returns the operations below /watch, which are deprecated but served. */
function watchOperations({ prefix, scope, kind, gvk, item, collection }: Naming, base: string): readonly Operation[] {
  const below = (path: string): string => `${base}/watch${path.slice(base.length)}`;
  const watch = (path: string, id: string, form: Form): Operation => operation(form, path, id, gvk, watchEventType);
  return [
    watch(below(item), `watch${prefix}${scope}${kind.kind}`, forms.watch),
    watch(below(collection), `watch${prefix}${scope}${kind.kind}List`, forms.watchList),
    ...(kind.namespaced
      ? [watch(`${base}/watch/${kind.plural}`, `watch${prefix}${kind.kind}ListForAllNamespaces`, forms.watchList)]
      : []),
  ];
}

const connectMethods: Readonly<Record<string, Operation['method']>> = {
  create: 'post',
  delete: 'delete',
  get: 'get',
  patch: 'patch',
  update: 'put',
};

function subresourceOperations(
  { prefix, scope, kind, gvk, typeOf, item }: Naming,
  subresource: SubresourceRow,
): readonly Operation[] {
  const path = `${item}/${subresource.name}`;
  const target: Gvk = [
    subresource.version === '' ? kind.group : subresource.group,
    subresource.version || kind.version,
    subresource.kind,
  ];
  const name = `${prefix}${scope}${kind.kind}${title(subresource.name)}`;
  if (subresource.name === 'log') return [operation(forms.log, path, `read${name}`, gvk, 'string')];
  if (subresource.kind.endsWith('Options'))
    return connectOperations(path, prefix, `${scope}${kind.kind}${title(subresource.name)}`, target, subresource);
  const type = typeOf(...target);
  const found: Operation[] = [];
  for (const verb of subresource.verbs) {
    if (verb === 'get') found.push(operation(forms.read, path, `read${name}`, target, type));
    else if (verb === 'update') found.push(operation(forms.replace, path, `replace${name}`, target, type));
    else if (verb === 'patch') found.push(operation(forms.patch, path, `patch${name}`, target, type));
    else if (verb === 'create') found.push(operation(forms.create, path, `create${name}`, target, type));
    else throw new Error(`unknown subresource verb ${verb}`);
  }
  return found;
}

/**
 * Returns the operations of exec, attach, portforward and proxy, whose responses have no schema. A subresource that
 * serves DELETE also serves HEAD, OPTIONS and every path below it.
 */
function connectOperations(
  path: string,
  prefix: string,
  name: string,
  gvk: Gvk,
  subresource: SubresourceRow,
): readonly Operation[] {
  const methods = subresource.verbs.map((verb) => connectMethods[verb] as Operation['method']);
  const proxy = methods.includes('delete');
  if (proxy) methods.push('head', 'options');
  const query = optionFields(requiredTypeName(...gvk));
  const build = (at: string, suffix: string): readonly Operation[] =>
    methods.map((method) => {
      const form = { method, action: 'connect', query, produces: mediaTypeLists.any };
      return operation(form, at, `connect${prefix}${title(method)}${name}${suffix}`, gvk, 'string');
    });
  return [...build(path, ''), ...(proxy ? build(`${path}/{path}`, 'WithPath') : [])];
}
