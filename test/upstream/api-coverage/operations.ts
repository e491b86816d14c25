/** One method and path of upstream's OpenAPI document. */
export interface Operation {
  readonly path: string;
  readonly method: string;
  readonly id: string;
  readonly action: string | undefined;
}

/** The table `paths` of test/upstream/recorded/facts. */
export interface PathFacts {
  readonly version: string;
  readonly paths: Readonly<Record<string, Readonly<Record<string, { readonly id: string; readonly action?: string }>>>>;
}

export function operationsOf({ paths }: PathFacts): readonly Operation[] {
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { id, action }]) => ({ path, method: method.toUpperCase(), id, action })),
  );
}

/** Returns `apps/v1`, `core/v1`, or `other` for paths outside of any group. */
export function groupVersionOf(path: string): string {
  const [, root = '', first = '', second = ''] = path.split('/');
  if (root === 'api' && first !== '') return `core/${first}`;
  if (root === 'apis' && first !== '' && second !== '') return `${first}/${second}`;
  return 'other';
}

/** Returns a harmless URL for the operation: a missing object in a separate namespace. */
export function urlOf({ path, method, action }: Operation): string {
  const filled = path
    .replaceAll('{namespace}', 'coverage')
    .replaceAll('{name}', 'absent')
    .replaceAll('{path}', 'x')
    .replaceAll('{logpath}', 'x');
  const query: string[] = [];
  if (method !== 'GET' && method !== 'HEAD') query.push('dryRun=All');
  if (action === 'deletecollection') query.push('labelSelector=coverage%3Dnone');
  if (action === 'watch' || action === 'watchlist') query.push('timeoutSeconds=1');
  return query.length === 0 ? filled : `${filled}?${query.join('&')}`;
}

export function bodyOf(method: string): { readonly type: string; readonly text: string } | undefined {
  if (method === 'PATCH') return { type: 'application/merge-patch+json', text: '{}' };
  return method === 'POST' || method === 'PUT' ? { type: 'application/json', text: '{}' } : undefined;
}

export type Verdict = { readonly served: true } | { readonly served: false; readonly reason: string };

/**
 * Only `unknown path` and `unknown method` mean that the operation is not served. Any other error comes from its
 * handler.
 */
export function verdictOf(operation: Operation, status: number, text: string): Verdict {
  const unknownPath =
    status === 404 &&
    (text.startsWith('404 page not found') || text.includes('the server could not find the requested resource'));
  if (!unknownPath && status !== 405 && status !== 501) return { served: true };
  return { served: false, reason: reasonOf(operation, status, text) };
}

/** Groups of which no version is served by default. */
const levelOfGroup: Readonly<Record<string, string>> = {
  'internal.apiserver.k8s.io': 'alpha',
  'storagemigration.k8s.io': 'beta',
};

function reasonOf(operation: Operation, status: number, text: string): string {
  const version = groupVersionOf(operation.path);
  const level = /v\d+(alpha|beta)\d+$/.exec(version)?.[1] ?? levelOfGroup[operation.path.split('/')[2] ?? ''];
  if (level !== undefined) return `Not served: ${level} APIs that upstream turns off by default`;
  if (operation.path.startsWith('/logs')) return 'Not implemented, and off by default in upstream';
  return `Responds with ${status}: ${text.trim().slice(0, 160)}`;
}
