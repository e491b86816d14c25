import { encodeOpenApiV3 } from '../../api/openapi/openapi-v3-protobuf.ts';
import { encodeOpenApiV2 } from '../../api/openapi/swagger-protobuf.ts';
import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { documentBytes, encodeJson } from './document-bytes.ts';
import { heavyLoad } from './slices.ts';

const v2 = (definitions: JsonObject): JsonObject => ({ swagger: '2.0', definitions });
const v3 = (schemas: JsonObject): JsonObject => ({ openapi: '3.0.0', components: { schemas } });

test.each([
  ['v2 as JSON', encodeJson, v2],
  ['v3 as JSON', encodeJson, v3],
  ['v2 as protobuf', encodeOpenApiV2, v2],
  ['v3 as protobuf', encodeOpenApiV3, v3],
] as const)('other work runs between the definitions of OpenAPI %s', async (_, encode, documentOf) => {
  const events: string[] = [];
  const get = (): JsonObject => {
    events.push('definition');
    setImmediate(() => events.push('other'));
    return { type: 'object' };
  };
  const lazy = { get, enumerable: true };
  await documentBytes(heavyLoad(), encode, documentOf(Object.defineProperties({}, { a: lazy, b: lazy })));
  expect(events).toEqual(['definition', 'other', 'definition', 'other']);
});

test('the JSON of a document has all its members', async () => {
  const document = { ...v3({ a: { type: 'object' }, b: {} }), paths: {}, tags: [], absent: undefined };
  expect(String(await documentBytes(heavyLoad(), encodeJson, document))).toBe(JSON.stringify(document));
});

test('the paths of OpenAPI v3 are written like all other JSON', async () => {
  const responses = { 401: { description: '<none>' }, 200: { description: 'OK' } };
  const document = { ...v3({ a: { properties: { 9: {}, 10: {} } } }), paths: { '/a': { get: { responses } } } };
  expect(String(await documentBytes(heavyLoad(), encodeJson, document))).toBe(jsonText(document));
});
