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
 * Swagger 2.0 as `application/com.github.proto-openapi.spec.v2.v1.0+protobuf`: the message openapi.v2.Document of the
 * gnostic project, which kubectl before 1.27 asks for. The table describes only the parts that our document has; any
 * other key is a bug and throws.
 */
const messages: Messages = {
  Document: {
    fields: {
      swagger: textField(1),
      info: messageField(2, 'Info'),
      paths: messageField(8, 'Paths'),
      definitions: messageField(9, 'Definitions'),
      security: { kind: 'messages', number: 12, message: 'SecurityRequirement' },
      securityDefinitions: messageField(13, 'SecurityDefinitions'),
    },
  },
  Info: { fields: { title: textField(1), version: textField(2) } },
  Paths: { fields: {}, entries: { number: 2, message: 'PathItem' } },
  Definitions: { fields: {}, entries: { number: 1, message: 'Schema' } },
  Properties: { fields: {}, entries: { number: 1, message: 'Schema' } },
  Responses: { fields: {}, entries: { number: 1, message: 'Response', wrappers: [1] } },
  SecurityRequirement: { fields: {}, entries: { number: 1, message: 'StringArray' } },
  SecurityDefinitions: { fields: {}, entries: { number: 1, message: 'ApiKeySecurity', wrappers: [2] } },
  ApiKeySecurity: { fields: { type: textField(1), name: textField(2), in: textField(3), description: textField(4) } },
  PathItem: {
    fields: {
      get: messageField(2, 'Operation'),
      put: messageField(3, 'Operation'),
      post: messageField(4, 'Operation'),
      delete: messageField(5, 'Operation'),
      options: messageField(6, 'Operation'),
      head: messageField(7, 'Operation'),
      patch: messageField(8, 'Operation'),
      parameters: { kind: 'messages', number: 9, message: 'Parameter' },
    },
  },
  Operation: {
    fields: {
      tags: textsField(1),
      description: textField(3),
      operationId: textField(5),
      produces: textsField(6),
      consumes: textsField(7),
      parameters: { kind: 'messages', number: 8, message: 'Parameter' },
      responses: messageField(9, 'Responses'),
      schemes: textsField(10),
    },
    extensions: 13,
  },
  Parameter: { fields: {}, choose: parameterMessage },
  BodyParameter: {
    fields: {
      description: textField(1),
      name: textField(2),
      in: textField(3),
      required: flagField(4),
      schema: messageField(5, 'Schema'),
    },
  },
  QueryParameter: {
    fields: {
      required: flagField(1),
      in: textField(2),
      description: textField(3),
      name: textField(4),
      type: textField(6),
      uniqueItems: flagField(20),
    },
  },
  PathParameter: {
    fields: {
      required: flagField(1),
      in: textField(2),
      description: textField(3),
      name: textField(4),
      type: textField(5),
      uniqueItems: flagField(19),
    },
  },
  Response: { fields: { description: textField(1), schema: messageField(2, 'Schema', 1) } },
  Schema: {
    fields: {
      $ref: textField(1),
      format: textField(2),
      title: textField(3),
      description: textField(4),
      default: { kind: 'value', number: 5 },
      multipleOf: doubleField(6),
      maximum: doubleField(7),
      exclusiveMaximum: flagField(8),
      minimum: doubleField(9),
      exclusiveMinimum: flagField(10),
      maxLength: integerField(11),
      minLength: integerField(12),
      pattern: textField(13),
      maxItems: integerField(14),
      minItems: integerField(15),
      uniqueItems: flagField(16),
      maxProperties: integerField(17),
      minProperties: integerField(18),
      required: textsField(19),
      enum: { kind: 'values', number: 20 },
      additionalProperties: messageField(21, 'Schema', 1),
      type: { kind: 'text-list', number: 22 },
      items: messageField(23, 'Schema', 1),
      allOf: { kind: 'messages', number: 24, message: 'Schema' },
      properties: messageField(25, 'Properties'),
    },
    extensions: 31,
  },
};

/**
 * The field numbers of ParametersItem.parameter, of body_parameter or non_body_parameter, and of the parameter's
 * location.
 */
const parameterPlaces: Readonly<Record<string, { readonly message: string; readonly wrappers: readonly number[] }>> = {
  body: { message: 'BodyParameter', wrappers: [1, 1] },
  query: { message: 'QueryParameter', wrappers: [1, 2, 3] },
  path: { message: 'PathParameter', wrappers: [1, 2, 4] },
};

function parameterMessage(parameter: JsonValue): { readonly message: string; readonly wrappers: readonly number[] } {
  const place = isJsonObject(parameter) ? parameterPlaces[String(parameter['in'])] : undefined;
  if (place === undefined) throw new TypeError('unknown location of a parameter');
  return place;
}

/** Encodes a document. Throws TypeError when it has parts that the table above does not describe. */
export function encodeOpenApiV2(document: JsonObject): Sliced<Buffer> {
  return encodeDocument(messages, 'Document', document);
}
