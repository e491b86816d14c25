import { decodeMessage, encodeMessage } from '../../../../pkg/api/codec/codec.ts';
import { CodecError } from '../../../../pkg/api/codec/codec-error.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import type { KubernetesVersion } from '../../../../pkg/base/kubernetes-version.ts';
import type { FieldRow } from '../../../../pkg/generated/schema-types.ts';
import { types } from '../../../../pkg/generated/schema.ts';
import { typeIn } from '../../../../pkg/generated/versioned-schema.ts';
import { nullIfRejected, type Answers, type Difference, type KnownDifferences } from '../oracle.ts';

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

const typeOf = ({ input }: Difference): string => (input as Input).type;
const mentions = (difference: Difference, field: string): boolean => JSON.stringify(difference).includes(`"${field}"`);

export const knownDifferences: KnownDifferences = [
  {
    reason: 'Alpha APIs and unserved beta APIs are not declared',
    applies: (difference) => difference.got === null && /alpha|beta/.test(typeOf(difference)),
  },
  {
    reason: 'A CSINode has no empty status, so that 1.36 does not write one',
    applies: (difference) =>
      /\.CSINode(List)?$/.test(typeOf(difference)) && (difference.input as Input).version !== '1.36',
  },
  {
    reason: "The codec sets the kind of a StatefulSet's claim templates, as upstream's conversion does",
    applies: (difference) => difference.kind === 'toJson' && mentions(difference, 'volumeClaimTemplates'),
  },
  {
    reason: 'The codec has the fields of all versions, and this alpha field changed its own',
    applies: (difference) =>
      difference.kind !== 'fields' &&
      (difference.input as Input).version === '1.37' &&
      mentions(difference, 'nodeAllocatableResourceClaimStatuses'),
  },
  {
    reason: 'The codec reads a counter requirement as a counter, without the alpha field valueFrom',
    applies: (difference) =>
      difference.kind !== 'fields' &&
      (difference.input as Input).version === '1.38' &&
      mentions(difference, 'consumesCounters'),
  },
];
