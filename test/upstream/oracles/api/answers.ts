import { decodeMessage, encodeMessage } from '../../../../pkg/api/codec/codec.ts';
import { CodecError } from '../../../../pkg/api/codec/codec-error.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import type { KubernetesVersion } from '../../../../pkg/base/kubernetes-version.ts';
import type { FieldRow } from '../../../../pkg/generated/schema-types.ts';
import { types } from '../../../../pkg/generated/schema.ts';
import { typeIn } from '../../../../pkg/generated/versioned-schema.ts';
import { nullIfRejected, type Answers } from '../oracle.ts';

export { knownDifferences } from './known-differences.ts';
export { programs } from './programs.ts';

interface Input {
  readonly version: KubernetesVersion;
  readonly type: string;
}

/** Answers null for a type that the version lacks. */
function ifDeclared<Given extends Input>(answer: (input: Given, fields: readonly FieldRow[]) => unknown) {
  return (input: Given): unknown => {
    const row = typeIn(types[input.type], input.version);
    return row === undefined ? null : answer(input, row.fields ?? []);
  };
}

function wireField({ name, number, type, repeated, map, inline, pointer, omit }: FieldRow): object {
  return { name: inline ? '' : name, number, type, repeated, map, inline, pointer, omit };
}

export const answers: Answers = {
  fields: ifDeclared((_, fields) => fields.map(wireField)),
  toJson: ifDeclared(
    ({ type, protobuf }: Input & { protobuf: string }) =>
      nullIfRejected(CodecError, () => decodeMessage(type, Buffer.from(protobuf, 'base64'))) ?? 'rejected',
  ),
  toProtobuf: ifDeclared(({ type, json }: Input & { json: JsonObject }) =>
    encodeMessage(type, json).toString('base64'),
  ),
};
