import { controlPath, controlRoutes } from '../../../pkg/embedded/server/control-handler.ts';
import type { ApiRoute } from '../../../pkg/embedded/server/route.ts';
import type { Names } from './names.ts';

const fieldsOf = (part: string, body: ApiRoute['request'] = {}): readonly string[] =>
  body === 'file' ? [`${part} file`] : Object.keys(body).map((field) => `${part}.${field}`);

/** The routes of the control plane's HTTP API, with the fields of their bodies. */
export function routeNames(): Names {
  return Object.fromEntries(
    controlRoutes.map(({ method, path, request, response }) => [
      `${method} ${controlPath}${path}`,
      [...fieldsOf('request', request), ...fieldsOf('response', response)],
    ]),
  );
}
