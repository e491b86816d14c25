import { checkPathSegment } from '../../api/names.ts';
import { exactFieldValue, parseFieldSelector } from '../../api/selectors/field-selector.ts';
import { SelectorError } from '../../api/selectors/label-selector.ts';

/** The parts of a URL that authorization and routing use. */
export interface RequestInfo {
  readonly resourceRequest: boolean;
  readonly path: string;
  readonly method: string;
  /** get list watch create update patch delete deletecollection; the method in lower case for other paths. */
  readonly verb: string;
  /** The deprecated form /api/v1/watch/...: it also names single objects, which no selector applies to. */
  readonly verbInPath: boolean;
  readonly group: string;
  readonly version: string;
  readonly namespace: string;
  /** True if the path is under /namespaces/NAME/. False for a Namespace itself, which also has `namespace` set. */
  readonly inNamespace: boolean;
  readonly resource: string;
  readonly subresource: string;
  readonly name: string;
  /** Path segments after the resource: [pods, name, proxy, a, b]. */
  readonly parts: readonly string[];
  readonly query: URLSearchParams;
}

const methodVerbs: Readonly<Record<string, string>> = {
  POST: 'create',
  GET: 'get',
  HEAD: 'get',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
};

export function methodVerb(method: string): string {
  return methodVerbs[method] ?? '';
}

/** Shared by all requests without a query; never modified. */
const noQuery = new URLSearchParams();

/** Deprecated paths that begin with the verb: /api/v1/watch/..., /api/v1/proxy/... */
const pathVerbs: ReadonlySet<string> = new Set(['watch', 'proxy']);
const namespaceSubresources: ReadonlySet<string> = new Set(['status', 'finalize']);

/** Parses a boolean query parameter: only a missing parameter, `false` and `0` mean false. */
export function queryBool(query: URLSearchParams, name: string): boolean {
  const value = query.get(name);
  return value !== null && value.toLowerCase() !== 'false' && value !== '0';
}

/** Returns the error for a path that cannot be parsed; it is sent before authentication. Undefined for valid paths. */
export function pathError(url: string): { readonly status: 400 | 500; readonly text: string } | undefined {
  if (isMalformedPath(url)) return { status: 400, text: '400 Bad Request' };
  // /api/v1/watch and /apis/apps/v1/proxy have a verb, but no resource.
  if (!/^\/+(?:api|apis\/+[^/?]+)\/+[^/?]+\/+(?:watch|proxy)\/*(?:\?|$)/.test(url)) return undefined;
  const shown = url.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  return {
    status: 500,
    text: `Internal Server Error: ${JSON.stringify(shown)}: failed to create RequestInfo: unable to determine kind and namespace from url, ${shown}\n`,
  };
}

const malformedEscape = /%(?![0-9a-f]{2})/i;

/** Reports whether the path has an invalid percent escape. */
function isMalformedPath(url: string): boolean {
  if (!url.includes('%')) return false;
  const mark = url.indexOf('?');
  return malformedEscape.test(mark < 0 ? url : url.slice(0, mark));
}

/** Ignores parameters that cannot be decoded or contain a semicolon, as Go's library does. */
function queryOf(text: string): URLSearchParams {
  // URLSearchParams would drop a leading question mark, which is part of the first name.
  if (text.startsWith('?')) return queryOf(`&${text}`);
  if (!text.includes(';') && !malformedEscape.test(text)) return new URLSearchParams(text);
  return new URLSearchParams(
    text
      .split('&')
      .filter((pair) => !pair.includes(';') && !malformedEscape.test(pair))
      .join('&'),
  );
}

/** Decodes percent escapes. Each character of the result is one byte. */
export function decodedBytes(path: string): string {
  return path.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

function decodedPath(path: string): string {
  if (!path.includes('%')) return path;
  return new TextDecoder().decode(Uint8Array.from(decodedBytes(path), (byte) => byte.charCodeAt(0)));
}

/** As upstream does, this keeps empty segments except at the ends. Generated clients send them for empty arguments. */
function pathSegments(path: string): readonly string[] {
  let start = 0;
  let end = path.length;
  while (path[start] === '/') start++;
  while (path[end - 1] === '/') end--;
  return path.slice(start, end).split('/');
}

function otherRequest(path: string, method: string, query: URLSearchParams): RequestInfo {
  return {
    resourceRequest: false,
    path,
    method,
    verb: method.toLowerCase(),
    verbInPath: false,
    group: '',
    version: '',
    namespace: '',
    inNamespace: false,
    resource: '',
    subresource: '',
    name: '',
    parts: [],
    query,
  };
}

/**
 * Parses a URL:
 *
 *   GET /api/v1/namespaces/a/pods            list pods in a
 *   GET /api/v1/namespaces//pods             list pods in all namespaces
 *   GET /api/v1/namespaces/a                 get namespaces a (and namespace a)
 *   PUT /apis/apps/v1/namespaces/a/deployments/d/scale
 *   GET /api/v1/watch/namespaces/a/pods/p    watch
 *   GET /api/v1, /apis/apps/v1, /version     not a resource request
 */
export function parseRequestInfo(method: string, url: string): RequestInfo {
  const mark = url.indexOf('?');
  const rawPath = mark < 0 ? url : url.slice(0, mark);
  const query = mark < 0 ? noQuery : queryOf(url.slice(mark + 1));
  const path = decodedPath(rawPath);
  const segments = pathSegments(path);
  const prefix = segments[0];
  if ((prefix !== 'api' && prefix !== 'apis') || segments.length < (prefix === 'api' ? 3 : 4))
    return otherRequest(path, method, query);
  const group = prefix === 'api' ? '' : (segments[1] as string);
  const version = segments[prefix === 'api' ? 1 : 2] as string;
  let parts = segments.slice(prefix === 'api' ? 2 : 3);
  const verbInPath = pathVerbs.has(parts[0] ?? '') && parts.length > 1 ? parts[0] : undefined;
  if (verbInPath !== undefined) parts = parts.slice(1);
  let namespace = '';
  let inNamespace = false;
  if (parts[0] === 'namespaces' && parts.length > 1) {
    namespace = parts[1] as string;
    inNamespace = parts.length > 2 && !namespaceSubresources.has(parts[2] as string);
    if (inNamespace) parts = parts.slice(2);
  }
  const { verb, name } = resolveCollection(verbInPath ?? methodVerb(method), parts[1] ?? '', query);
  return {
    resourceRequest: true,
    path,
    method,
    verb,
    verbInPath: verbInPath !== undefined,
    group,
    version,
    namespace,
    inNamespace,
    resource: parts[0] ?? '',
    subresource: verbInPath === undefined ? (parts[2] ?? '') : '',
    name,
    parts,
    query,
  };
}

function resolveCollection(
  verb: string,
  name: string,
  query: URLSearchParams,
): { readonly verb: string; readonly name: string } {
  if (name !== '') return { verb, name };
  if (verb === 'get') return { verb: queryBool(query, 'watch') ? 'watch' : 'list', name: selectedName(query) };
  return { verb: verb === 'delete' ? 'deletecollection' : verb, name };
}

/** Returns the name that a field selector selects: a list or watch of one object is authorized by its name. */
function selectedName(query: URLSearchParams): string {
  const selector = query.get('fieldSelector') ?? '';
  if (!selector.includes('metadata.name')) return '';
  try {
    const name = exactFieldValue(parseFieldSelector(selector), 'metadata.name') ?? '';
    return checkPathSegment(name).length === 0 ? name : '';
  } catch (err) {
    if (err instanceof SelectorError) return '';
    throw err;
  }
}

/** Endpoints under this path belong to the embedding process and have no request timeout. */
export const programPath = '/coxswain/';
const streaming: ReadonlySet<string> = new Set(['attach', 'exec', 'log', 'portforward', 'proxy']);
/** Reports whether the request has no time limit. */
export function isLongRunning(info: RequestInfo): boolean {
  if (!info.resourceRequest)
    return (
      info.path.startsWith(programPath) || (queryBool(info.query, 'watch') && info.path.startsWith('/debug/steps'))
    );
  return info.verb === 'watch' || info.verb === 'proxy' || streaming.has(info.subresource);
}
