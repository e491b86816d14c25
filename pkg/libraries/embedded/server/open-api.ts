import type { JsonObject } from '../../../base/json.ts';
import type { BodyFields, Field } from './fields.ts';
import { successStatus, type ApiRoute } from './route.ts';

const schemaOf = ({ type, description, oneOf }: Field): JsonObject =>
  type === 'strings' || type === 'objects'
    ? { type: 'array', items: { type: type.slice(0, -1) }, description }
    : {
        type,
        description,
        ...(oneOf !== undefined && { enum: oneOf }),
        ...(type === 'integer' && oneOf === undefined && { minimum: 0 }),
      };

function contentOf(what: BodyFields | 'file'): JsonObject {
  if (what === 'file') return { 'application/octet-stream': { schema: { type: 'string', format: 'binary' } } };
  const required = Object.keys(what).filter((name) => what[name]?.required);
  const schema = {
    type: 'object',
    properties: Object.fromEntries(Object.entries(what).map(([name, field]) => [name, schemaOf(field)])),
    ...(required.length > 0 && { required }),
  };
  return { 'application/json': { schema } };
}

/** Returns the operation ID for generated clients, such as postFaultsRefusedWrites. */
const operationOf = ({ method, path }: ApiRoute): string =>
  method.toLowerCase() + path.replace(/[{}]/g, '').replace(/[/-](\w)/g, (_, letter: string) => letter.toUpperCase());

/** Returns the OpenAPI 3.0 document for the routes under `base`. */
export function openApiDocument(base: string, routes: readonly ApiRoute[]): JsonObject {
  const paths: Record<string, Record<string, JsonObject>> = {};
  for (const route of routes) {
    const named = route.path.includes('{name}');
    (paths[`${base}${route.path}`] ??= {})[route.method.toLowerCase()] = {
      operationId: operationOf(route),
      description: route.description,
      ...(named && { parameters: [{ name: 'name', in: 'path', required: true, schema: { type: 'string' } }] }),
      ...(route.request !== undefined && { requestBody: { content: contentOf(route.request) } }),
      responses: {
        [successStatus(route)]: { description: 'Success.', content: contentOf(route.response ?? {}) },
        default: { description: 'A Kubernetes Status object.' },
      },
    };
  }
  return { openapi: '3.0.3', info: { title: 'Coxswain control plane', version: 'v1' }, paths };
}
