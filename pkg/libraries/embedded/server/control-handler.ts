import type { ApiResponse, Exchange } from '../../../apiserver/responses/exchange.ts';
import { ApiError, methodNotAllowed } from '../../../apiserver/contracts/api-error.ts';
import { programPath } from '../../../apiserver/contracts/request-info.ts';
import type { RouteHandler } from '../../../apiserver/routes/routes.ts';
import { faultRoutes } from './fault-routes.ts';
import { readFields } from './fields.ts';
import { nodeRoutes } from './node-routes.ts';
import { openApiDocument } from './open-api.ts';
import type { ControlActions } from './control-actions.ts';
import { successStatus, type ApiRoute } from './route.ts';
import { requestLogRoutes } from './request-log-routes.ts';
import { stateRoutes } from './state-routes.ts';
import { timeRoutes } from './time-routes.ts';
import { readBounded } from '../../../base/http/read-bounded.ts';

export const controlPath = `${programPath}v1`;
export const controlRoutes: readonly ApiRoute[] = [
  ...stateRoutes,
  ...timeRoutes,
  ...nodeRoutes,
  ...faultRoutes,
  ...requestLogRoutes,
];
const document = JSON.stringify(openApiDocument(controlPath, controlRoutes));

/** Large enough for a saved state. One with thousands of objects takes a few megabytes. */
const bodyBytesMax = 512 * 1024 * 1024;

const tooLarge = (): ApiError =>
  new ApiError(413, 'RequestEntityTooLarge', `Request entity too large: limit is ${bodyBytesMax}`);

/** Matches a path. Returns the value of {name}, '' if the pattern has none, or undefined if the path does not match. */
function matchPath(pattern: string, path: string): string | undefined {
  const [before = '', after] = pattern.split('{name}');
  if (after === undefined) return path === pattern ? '' : undefined;
  if (!path.startsWith(before) || !path.endsWith(after)) return undefined;
  const name = path.slice(before.length, path.length - after.length);
  return name === '' || name.includes('/') ? undefined : name;
}

const json = (status: number, body: string): ApiResponse => ({
  kind: 'bytes',
  status,
  contentType: 'application/json',
  body: `${body}\n`,
});

async function handle(
  { info, request, cancellation }: Exchange,
  server: ControlActions | undefined,
): Promise<ApiResponse | undefined> {
  const path = info.path.slice(controlPath.length).replace(/\/+$/, '');
  if (path === '/openapi.json' && info.method === 'GET') return json(200, document);
  const found = controlRoutes.flatMap((route) => {
    const name = matchPath(route.path, path);
    return name === undefined ? [] : [{ route, name }];
  });
  if (found.length === 0) return undefined;
  const { route, name } = found.find((row) => row.route.method === info.method) ?? {};
  if (route === undefined || name === undefined) throw methodNotAllowed();
  if (server === undefined) throw new ApiError(503, 'ServiceUnavailable', 'the control plane is still starting');
  const bytes = await readBounded(request, bodyBytesMax, tooLarge);
  const takesFile = route.request === 'file';
  const body = route.request === 'file' ? {} : readFields(route.request ?? {}, bytes);
  const result = await route.run({
    server,
    name,
    body,
    signal: cancellation.signal,
    file: takesFile ? bytes : Buffer.alloc(0),
  });
  return Buffer.isBuffer(result)
    ? { kind: 'bytes', status: 200, contentType: 'application/octet-stream', body: result }
    : json(successStatus(route), JSON.stringify(result ?? {}));
}

/** Serves the control API under /coxswain/v1. It is authorized like any non-resource URL, so only admins can use it. */
export function controlHandler(server: () => ControlActions | undefined): RouteHandler {
  return {
    path: `${controlPath}/*`,
    also: () => [`${controlPath}/openapi.json`],
    handle: (exchange) => handle(exchange, server()),
  };
}
