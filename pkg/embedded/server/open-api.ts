import type { JsonObject } from '../../../pkg/base/json.ts';
import type { BodyFields, Field } from './fields.ts';
import { statusOfSuccess, type ApiRoute } from './route.ts';

const schemaOf = ({ type, prose, oneOf }: Field): JsonObject =>
  type === 'strings'
    ? { type: 'array', items: { type: 'string' }, description: prose }
    : {
        type,
        description: prose,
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

/** The name of a call for programs that are generated from the document: postFaultsRefusedWrites. */
const operationOf = ({ method, path }: ApiRoute): string =>
  method.toLowerCase() + path.replace(/[{}]/g, '').replace(/[/-](\w)/g, (_, letter: string) => letter.toUpperCase());

/** The OpenAPI document, version 3.0, of the calls below `base`. */
export function openApiDocument(base: string, routes: readonly ApiRoute[]): JsonObject {
  const paths: Record<string, Record<string, JsonObject>> = {};
  for (const route of routes) {
    const named = route.path.includes('{name}');
    (paths[`${base}${route.path}`] ??= {})[route.method.toLowerCase()] = {
      operationId: operationOf(route),
      description: route.prose,
      ...(named && { parameters: [{ name: 'name', in: 'path', required: true, schema: { type: 'string' } }] }),
      ...(route.takes !== undefined && { requestBody: { content: contentOf(route.takes) } }),
      responses: {
        [statusOfSuccess(route)]: { description: 'Done.', content: contentOf(route.gives ?? {}) },
        default: { description: 'A Status, as the Kubernetes API has it.' },
      },
    };
  }
  return { openapi: '3.0.3', info: { title: 'Coxswain control plane', version: 'v1' }, paths };
}
