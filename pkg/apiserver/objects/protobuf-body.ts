import { CodecError } from '../../api/codec/codec-error.ts';
import { decodeObject } from '../../api/codec/codec.ts';
import { DecodeError } from '../../api/decode/errors.ts';
import { parsedValue } from '../../api/decode/json-text.ts';
import { groupVersion } from '../contracts/stored-resources.ts';
import type { ParsedBody } from './parse-body.ts';
import { checkSize } from './check-size.ts';

/** Reports whether the message is about a missing protobuf prefix; upstream adds nothing to that one. */
export function looksLikeProtobuf(message: string): boolean {
  return message.startsWith('provided data does not appear to be a protobuf message');
}

/** Decodes the protobuf envelope and its object. Throws DecodeError. */
export function decodeProtobuf(
  body: Buffer,
  expected: { readonly group: string; readonly version: string; readonly kind: string },
): ParsedBody {
  try {
    const object = decodeObject(body, {
      apiVersion: groupVersion(expected.group, expected.version),
      kind: expected.kind,
    });
    checkSize(object);
    return { parsed: parsedValue(object), strict: [], binary: true };
  } catch (err) {
    if (err instanceof CodecError) throw new DecodeError('syntax', err.message);
    throw err;
  }
}
