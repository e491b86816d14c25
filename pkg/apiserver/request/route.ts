import { subresourceRow, type ServedResource } from '../resources/served-resource.ts';
import {
  ApiError,
  badRequest,
  methodNotAllowed,
  methodNotSupported,
  notFound,
  unknownResource,
} from '../contracts/api-error.ts';
import { methodVerb } from '../contracts/request-info.ts';
import { checkObjectKey } from './check-object-key.ts';
import { warnIfDeprecated } from './deprecations.ts';
import { negotiate } from '../responses/negotiate.ts';
import type { ServerContext } from './server-context.ts';
import { Routes } from '../routes/routes.ts';
import { findSubresource } from '../subresources/subresources.ts';
import { connect } from '../verbs/connect.ts';
import { create } from '../verbs/create.ts';
import { remove } from '../verbs/delete.ts';
import { deleteCollection } from '../verbs/delete-collection.ts';
import { get } from '../verbs/get.ts';
import { list } from '../verbs/list.ts';
import { patch } from '../verbs/patch.ts';
import { update } from '../verbs/update.ts';
import { createVirtual } from '../verbs/create-virtual.ts';
import { watch } from '../verbs/watch.ts';
import type { ApiResponse, Exchange } from '../responses/exchange.ts';
import type { Target } from '../objects/target.ts';

type Verb = (target: Target) => Promise<ApiResponse>;

const verbs: Readonly<Record<string, Verb>> = {
  get,
  list,
  watch,
  create,
  update,
  patch: (target) => patch(target),
  delete: remove,
  deletecollection: deleteCollection,
};

const collectionTransforms: ReadonlySet<string> = new Set(['Table', 'PartialObjectMetadataList']);
const objectTransforms: ReadonlySet<string> = new Set(['Table', 'PartialObjectMetadata']);

/** Finds the handler of the request and runs it. Throws 404, 405 and 406. */
export async function route(exchange: Exchange, server: ServerContext): Promise<ApiResponse> {
  const { info } = exchange;
  if (!info.resourceRequest) return (await server.site.handle(exchange)) ?? pageNotFound(server);
  const served = server.table.find(info.group, info.version, info.resource);
  if (served === undefined) {
    if (!server.table.hasGroup(info.group) || info.path.startsWith('/apis//')) return pathNotFound(exchange, server);
    throw unknownResource();
  }
  // An empty segment before the group leads to no group at all.
  if (info.path.startsWith('//') || info.path.startsWith('/apis//')) return pathNotFound(exchange, server);
  if (served.custom !== undefined) {
    const rejection = customPathError(exchange, served);
    if (rejection === 'absent') return pathNotFound(exchange, server);
    if (rejection !== undefined) throw rejection;
  }
  // The request was authorized only for that namespace, but the object is cluster-scoped.
  if (info.inNamespace && !served.namespaced && served.custom === undefined) throw unknownResource();
  const handler =
    info.subresource === '' ? objectVerb(exchange, server, served) : subresourceVerb(exchange, server, served);
  checkObjectKey(info, served);
  warnIfDeprecated(exchange, served);
  return handler(targetOf(exchange, server, served));
}

/** A request for an upgrade gets errors only as a Status. */
function pathNotFound({ upgrade }: Exchange, server: ServerContext): ApiResponse {
  if (upgrade !== undefined) throw unknownResource();
  return pageNotFound(server);
}

/** Throws from 1.38 on, so that the response is a Status. */
function pageNotFound({ table }: ServerContext): ApiResponse {
  if (table.features.atLeast('1.38')) throw new ApiError(404, 'NotFound', '404 page not found');
  return Routes.notFound;
}

/**
 * Returns the error for a path that a custom kind does not serve. 'absent' means the plain-text 404 of an unknown path;
 * errors about subresources have a Status.
 */
function customPathError({ info }: Exchange, served: ServedResource): 'absent' | Error | undefined {
  const inNamespace = info.namespace !== '';
  const acrossNamespaces = info.verb === 'list' || info.verb === 'watch';
  if (inNamespace !== served.namespaced && !(served.namespaced && acrossNamespaces)) return 'absent';
  if (info.parts.length > 3) return 'absent';
  if (info.subresource !== '' && subresourceRow(served, info.subresource) === undefined)
    return notFound(served, info.name);
  const allowed = info.subresource === '' ? served.row.verbs : subresourceRow(served, info.subresource)?.verbs;
  if (allowed?.includes(info.verb) !== true) return methodNotSupported(served, info.verb);
  return info.name === '' && (info.verb === 'update' || info.verb === 'patch')
    ? badRequest('name must be provided')
    : undefined;
}

function targetOf(exchange: Exchange, server: ServerContext, served: ServedResource): Target {
  const { info, headers } = exchange;
  const transforms = info.verb === 'list' || info.verb === 'deletecollection' ? collectionTransforms : objectTransforms;
  const streams = server.connect.some((handler) => isFor(handler, served, info.subresource));
  const representation = streams
    ? ({ format: 'json', pretty: false } as const)
    : negotiate(headers.accept, headers['user-agent'] ?? '', info.query, {
        transforms: hasTable(served, info.subresource) ? allTransforms : metadataTransforms,
        stream: info.verb === 'watch',
        collection: info.verb === 'list' || info.verb === 'watch',
        ...(served.custom === undefined || info.subresource === 'scale' ? {} : { plainFormats: customFormats }),
      });
  checkTransform(served, info.verb, representation.transform?.kind, transforms);
  const namespace = served.namespaced ? info.namespace : '';
  return { exchange, server, served, subresource: info.subresource, namespace, name: info.name, representation };
}

/** Custom objects have no protobuf form; their metadata and tables do. */
const customFormats = ['json', 'yaml'] as const;
const allTransforms: ReadonlySet<string> = new Set([...collectionTransforms, ...objectTransforms]);
const metadataTransforms: ReadonlySet<string> = new Set(['PartialObjectMetadata', 'PartialObjectMetadataList']);

/** Write-only resources, such as reviews, tokens and bindings, have no rows to show. */
function hasTable(served: ServedResource, subresource: string): boolean {
  const allowed = subresource === '' ? served.row.verbs : (subresourceRow(served, subresource)?.verbs ?? []);
  return allowed.includes('get') || allowed.includes('list');
}

/** Throws 406 if the client requests list metadata for a single object, or the reverse. */
function checkTransform(
  served: ServedResource,
  verb: string,
  requested: string | undefined,
  fits: ReadonlySet<string>,
): void {
  if (requested === undefined || fits.has(requested)) return;
  const group = served.group === '' ? 'core' : (served.group.split('.')[0] ?? '');
  const type = served.custom === undefined ? `${group}.${served.kind}` : 'unstructured.Unstructured';
  const list = verb === 'list' || verb === 'deletecollection';
  throw new ApiError(
    406,
    'NotAcceptable',
    `you requested ${requested}, but the requested object is ${list ? 'a list' : 'not a list'} (*${type}${list ? 'List' : ''})`,
  );
}

function isFor(
  handler: { readonly group: string; readonly resource: string; readonly subresource: string },
  served: ServedResource,
  subresource: string,
): boolean {
  return handler.group === served.group && handler.resource === served.resource && handler.subresource === subresource;
}

/** The old form of a watch: /api/v1/watch/pods. */
const watchPath = /^\/+(?:api|apis\/+[^/]+)\/+[^/]+\/+watch\//;

/** Throws 404 for a path that the resource does not have, 405 for a method that the path does not support. */
function objectVerb({ info, upgrade }: Exchange, server: ServerContext, served: ServedResource): Verb {
  if (info.parts.length > 2 && info.verb !== 'proxy') throw unknownResource();
  // Bindings and local access reviews exist in a namespace only; other kinds can at least be listed for all of them.
  if (served.namespaced && !info.inNamespace && !served.row.verbs.includes('list')) throw unknownResource();
  if (watchPath.test(info.path) && !served.row.verbs.includes('watch')) throw unknownResource();
  const named = info.parts.length > 1;
  if (named && !['get', 'update', 'patch', 'delete', 'watch'].some((verb) => served.row.verbs.includes(verb)))
    throw unknownResource();
  if (named && served.namespaced && !info.inNamespace) throw unknownResource();
  const isCustom = served.custom !== undefined;
  if ((info.method === 'HEAD' && !isCustom) || (info.verb === 'watch' && info.method !== 'GET'))
    throw methodNotAllowed();
  // Upstream ignores the upgrade. Here only a watch can respond on an upgraded connection.
  if (upgrade !== undefined && info.verb !== 'watch') throw methodNotAllowed();
  const virtual = server.virtual.find((handler) => isFor(handler, served, ''));
  if (virtual !== undefined) {
    if (info.verb !== 'create' || named) throw methodNotAllowed();
    return (target) => createVirtual(target, virtual);
  }
  const verb = verbs[info.verb];
  // A custom object may also be created at the path of an object; the name in the body counts.
  const fitsPath =
    info.verb === 'watch' ||
    named === ['get', 'update', 'patch', 'delete'].includes(info.verb) ||
    (isCustom && info.verb === 'create');
  const needsNamespace =
    served.namespaced && !info.inNamespace && (info.verb === 'create' || info.verb === 'deletecollection');
  const special = findSubresource(served, '', server.table.features);
  if (special !== undefined && info.verb in special) return special[info.verb as 'create'] as Verb;
  if (info.verb === 'watch' && served.row.verbs.includes('list') && !served.row.verbs.includes('watch'))
    throw methodNotSupported(served, 'watch');
  if (
    verb === undefined ||
    !fitsPath ||
    needsNamespace ||
    !served.row.verbs.includes(info.verb) ||
    served.storage === undefined
  )
    throw methodNotAllowed();
  return verb;
}

function subresourceVerb({ info, upgrade }: Exchange, server: ServerContext, served: ServedResource): Verb {
  const row = subresourceRow(served, info.subresource);
  const endsHere = info.parts.length <= 3 || info.subresource === 'proxy';
  if (row === undefined || !endsHere || (served.namespaced && !info.inNamespace)) throw unknownResource();
  // With an empty name, the request's verb is that of a collection.
  const verbName = methodVerb(info.method);
  if (info.method === 'HEAD' && info.subresource !== 'proxy' && served.custom === undefined) throw methodNotAllowed();
  const handler = server.connect.find((candidate) => isFor(candidate, served, info.subresource));
  if (handler !== undefined) {
    const isProxiedOptions = info.subresource === 'proxy' && info.method === 'OPTIONS';
    if (!row.verbs.includes(verbName) && !isProxiedOptions) throw methodNotAllowed();
    return (target) => connect(target, handler);
  }
  const virtual = server.virtual.find((candidate) => isFor(candidate, served, info.subresource));
  if (virtual !== undefined && info.verb === 'create') return (target) => createVirtual(target, virtual);
  const subresource = findSubresource(served, info.subresource, server.table.features);
  const verb = subresource?.[verbName as keyof typeof subresource];
  if (verb === undefined || upgrade !== undefined || !row.verbs.includes(verbName)) throw methodNotAllowed();
  return verb;
}
