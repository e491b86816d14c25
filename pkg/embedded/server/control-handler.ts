import type { Answer, Exchange } from '../../../pkg/apiserver/answers/exchange.ts';
import { ApiError, methodNotAllowed } from '../../../pkg/apiserver/contracts/api-error.ts';
import { programPath } from '../../../pkg/apiserver/contracts/request-info.ts';
import type { SitePage } from '../../../pkg/apiserver/site/site.ts';
import { faultRoutes } from './fault-routes.ts';
import { readFields } from './fields.ts';
import { nodeRoutes } from './node-routes.ts';
import { openApiDocument } from './open-api.ts';
import type { ControlActions } from './control-actions.ts';
import { statusOfSuccess, type ApiRoute } from './route.ts';
import { stateRoutes } from './state-routes.ts';
import { timeRoutes } from './time-routes.ts';

const base = `${programPath}v1`;
const routes: readonly ApiRoute[] = [...stateRoutes, ...timeRoutes, ...nodeRoutes, ...faultRoutes];
const document = JSON.stringify(openApiDocument(base, routes));

/** A saved cluster with thousands of objects has some megabytes. */
const bodyBytesMax = 512 * 1024 * 1024;

async function readWhole(request: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of request) {
    length += chunk.length;
    if (length > bodyBytesMax)
      throw new ApiError(413, 'RequestEntityTooLarge', `Request entity too large: limit is ${bodyBytesMax}`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** Returns the value of {name}, '' where the path has none; undefined when the path is another one. */
function nameIn(pattern: string, path: string): string | undefined {
  const [before = '', after] = pattern.split('{name}');
  if (after === undefined) return path === pattern ? '' : undefined;
  if (!path.startsWith(before) || !path.endsWith(after)) return undefined;
  const name = path.slice(before.length, path.length - after.length);
  return name === '' || name.includes('/') ? undefined : name;
}

const json = (status: number, body: string): Answer => ({
  kind: 'bytes',
  status,
  contentType: 'application/json',
  body: `${body}\n`,
});

async function answer(
  { info, request, cancellation }: Exchange,
  plane: ControlActions | undefined,
): Promise<Answer | undefined> {
  const path = info.path.slice(base.length).replace(/\/+$/, '');
  if (path === '/openapi.json' && info.method === 'GET') return json(200, document);
  const found = routes.flatMap((route) => {
    const name = nameIn(route.path, path);
    return name === undefined ? [] : [{ route, name }];
  });
  if (found.length === 0) return undefined;
  const { route, name } = found.find((row) => row.route.method === info.method) ?? {};
  if (route === undefined || name === undefined) throw methodNotAllowed();
  if (plane === undefined) throw new ApiError(503, 'ServiceUnavailable', 'the control plane is still starting');
  const bytes = await readWhole(request);
  const takesFile = route.takes === 'file';
  const body = route.takes === 'file' ? {} : readFields(route.takes ?? {}, bytes);
  const result = await route.run({
    plane,
    name,
    body,
    signal: cancellation.signal,
    file: takesFile ? bytes : Buffer.alloc(0),
  });
  return Buffer.isBuffer(result)
    ? { kind: 'bytes', status: 200, contentType: 'application/octet-stream', body: result }
    : json(statusOfSuccess(route), JSON.stringify(result ?? {}));
}

/** What Kubernetes has no API for. Who may use it is decided as for every path: administrators may. */
export function controlHandler(plane: () => ControlActions | undefined): SitePage {
  return {
    path: `${base}/*`,
    also: () => [`${base}/openapi.json`],
    answer: (exchange) => answer(exchange, plane()),
  };
}
