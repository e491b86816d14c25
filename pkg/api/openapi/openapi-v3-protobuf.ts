import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { Sliced } from '../../base/work.ts';
import {
  doubleField,
  encodeDocument,
  flagField,
  integerField,
  messageField,
  textField,
  textsField,
  type Messages,
} from './protobuf-document.ts';

/**
 * OpenAPI 3.0 as `application/com.github.proto-openapi.spec.v3.v1.0+protobuf`: the message openapi.v3.Document of the
 * gnostic project.
 */
const messages: Messages = {
  Document: {
    fields: {
      openapi: textField(1),
      info: messageField(2, 'Info'),
      paths: messageField(4, 'Paths'),
      components: messageField(5, 'Components'),
    },
  },
  Info: { fields: { title: textField(1), description: textField(2), version: textField(6) } },
  Components: { fields: { schemas: messageField(1, 'Schemas'), securitySchemes: messageField(7, 'SecuritySchemes') } },
  Schemas: { fields: {}, entries: { number: 1, message: 'SchemaOrReference' } },
  SecuritySchemes: { fields: {}, entries: { number: 1, message: 'SecurityScheme', wrappers: [1] } },
  SecurityScheme: { fields: { type: textField(1), description: textField(2), name: textField(3), in: textField(4) } },
  Paths: { fields: {}, entries: { number: 1, message: 'PathItem' } },
  PathItem: {
    fields: {
      get: messageField(4, 'Operation'),
      put: messageField(5, 'Operation'),
      post: messageField(6, 'Operation'),
      delete: messageField(7, 'Operation'),
      options: messageField(8, 'Operation'),
      head: messageField(9, 'Operation'),
      patch: messageField(10, 'Operation'),
      parameters: { kind: 'messages', number: 13, message: 'Parameter', wrappers: [1] },
    },
  },
  Operation: {
    fields: {
      tags: textsField(1),
      description: textField(3),
      operationId: textField(5),
      parameters: { kind: 'messages', number: 6, message: 'Parameter', wrappers: [1] },
      requestBody: messageField(7, 'RequestBody', 1),
      responses: messageField(8, 'Responses'),
    },
    extensions: 13,
  },
  Parameter: {
    fields: {
      name: textField(1),
      in: textField(2),
      description: textField(3),
      required: flagField(4),
      schema: messageField(10, 'SchemaOrReference'),
    },
  },
  RequestBody: {
    fields: { description: textField(1), content: messageField(2, 'MediaTypes'), required: flagField(3) },
  },
  Responses: { fields: {}, entries: { number: 2, message: 'Response', wrappers: [1] } },
  Response: { fields: { description: textField(1), content: messageField(3, 'MediaTypes') } },
  MediaTypes: { fields: {}, entries: { number: 1, message: 'MediaType' } },
  MediaType: { fields: { schema: messageField(1, 'SchemaOrReference') } },
  SchemaOrReference: {
    fields: {},
    choose: (value) =>
      isJsonObject(value) && value['$ref'] !== undefined
        ? { message: 'Reference', wrappers: [2] }
        : { message: 'Schema', wrappers: [1] },
  },
  Reference: { fields: { $ref: textField(1) } },
  Items: { fields: {}, choose: nestedSchema },
  AdditionalProperties: {
    fields: {},
    choose: (value) => (typeof value === 'boolean' ? { message: 'Scalar', wrappers: [] } : nestedSchema(value)),
  },
  ExternalDocs: { fields: { description: textField(1), url: textField(2) } },
  Schema: {
    fields: {
      nullable: flagField(1),
      externalDocs: messageField(6, 'ExternalDocs'),
      example: { kind: 'value', number: 7 },
      title: textField(9),
      multipleOf: doubleField(10),
      maximum: doubleField(11),
      exclusiveMaximum: flagField(12),
      minimum: doubleField(13),
      exclusiveMinimum: flagField(14),
      maxLength: integerField(15),
      minLength: integerField(16),
      pattern: textField(17),
      maxItems: integerField(18),
      minItems: integerField(19),
      uniqueItems: flagField(20),
      maxProperties: integerField(21),
      minProperties: integerField(22),
      required: textsField(23),
      enum: { kind: 'values', number: 24 },
      type: textField(25),
      allOf: { kind: 'messages', number: 26, message: 'SchemaOrReference' },
      oneOf: { kind: 'messages', number: 27, message: 'SchemaOrReference' },
      anyOf: { kind: 'messages', number: 28, message: 'SchemaOrReference' },
      not: messageField(29, 'Schema'),
      items: messageField(30, 'Items'),
      properties: messageField(31, 'Schemas'),
      additionalProperties: messageField(32, 'AdditionalProperties'),
      default: messageField(33, 'Scalar'),
      description: textField(34),
      format: textField(35),
    },
    extensions: 36,
  },
};

/** A schema or a reference, nested in one more message. */
function nestedSchema(value: JsonValue): { readonly message: string; readonly wrappers: readonly number[] } {
  return isJsonObject(value) && value['$ref'] !== undefined
    ? { message: 'Reference', wrappers: [1, 2] }
    : { message: 'Schema', wrappers: [1, 1] };
}

/** Encodes a document. Throws TypeError when it has parts that the table above does not describe. */
export function encodeOpenApiV3(document: JsonObject): Sliced<Buffer> {
  return encodeDocument(messages, 'Document', document);
}
