import { isDeepStrictEqual } from 'node:util';
import { decodeMessage } from '../../../../pkg/api/codec/codec.ts';
import { mapItems, withMembers } from '../../../../pkg/api/strategy.ts';
import { attempt } from '../../../../pkg/base/errors.ts';
import { isJsonObject, objectOrEmpty, type JsonObject, type JsonValue } from '../../../../pkg/base/json.ts';
import type { Difference, KnownDifferences } from '../oracle.ts';

interface Input {
  readonly version: string;
  readonly type: string;
  readonly json?: JsonObject;
}

/** Reports whether the answers are equal once `normalize` has changed each of their objects, at any depth. */
function areEqualAfter(normalize: (object: JsonObject) => JsonObject, { kind, input, want, got }: Difference): boolean {
  const { type, json } = input as Input;
  const normalized = (answer: unknown = null): unknown =>
    JSON.parse(JSON.stringify(answer), (_, value: JsonValue) => (isJsonObject(value) ? normalize(value) : value));
  if (kind !== 'toProtobuf') return isDeepStrictEqual(normalized(want), normalized(got));
  // Go's bytes are those of the input.
  const decoded = attempt(() => decodeMessage(type, Buffer.from(String(got), 'base64')));
  return !isDeepStrictEqual(json, decoded) && isDeepStrictEqual(normalized(json), normalized(decoded));
}

function withOptionalStatus(object: JsonObject): JsonObject {
  if (object['name'] === 'status') return withMembers(object, { pointer: true, omit: undefined });
  return isDeepStrictEqual(object['status'], {}) ? withMembers(object, { status: undefined }) : object;
}

const withClaimKinds = (spec: JsonObject): JsonObject =>
  mapItems(spec, 'volumeClaimTemplates', (claim) => ({ kind: 'PersistentVolumeClaim', apiVersion: 'v1', ...claim }));

const withNullResources = (status: JsonObject): JsonObject =>
  mapItems(status, 'nodeAllocatableResourceClaimStatuses', (claim) => ({ resources: null, ...claim }));

const withCounterValuesOnly = (device: JsonObject): JsonObject =>
  mapItems(device, 'consumesCounters', (consumption) => {
    const counters = Object.entries(objectOrEmpty(consumption['counters']));
    return {
      ...consumption,
      counters: counters.map(([name, counter]) => [name, objectOrEmpty(counter)['value'] ?? '0']),
    };
  });

export const knownDifferences: KnownDifferences = [
  {
    reason: 'Alpha APIs and unserved beta APIs are not declared',
    applies: ({ kind, input, want, got }) =>
      /alpha|beta/.test((input as Input).type) &&
      typeof want === (kind === 'toProtobuf' ? 'string' : 'object') &&
      got === null,
  },
  {
    reason: 'A CSINode has no empty status, so that 1.36 does not write one',
    applies: (difference) => {
      const { type, version } = difference.input as Input;
      return /\.CSINode(List)?$/.test(type) && version !== '1.36' && areEqualAfter(withOptionalStatus, difference);
    },
  },
  {
    reason: "The codec sets the kind of a StatefulSet's claim templates, as upstream's conversion does",
    applies: (difference) => difference.kind === 'toJson' && areEqualAfter(withClaimKinds, difference),
  },
  {
    reason: 'The codec has the fields of all versions, so it adds `resources: null` to this alpha field of 1.37',
    applies: (difference) =>
      (difference.input as Input).version === '1.37' && areEqualAfter(withNullResources, difference),
  },
  {
    reason: 'The codec reads a counter requirement as a counter, so it loses or rejects the alpha field valueFrom',
    applies: (difference) => {
      if ((difference.input as Input).version !== '1.38') return false;
      if (difference.got === 'rejected') return JSON.stringify(difference.want).includes('"valueFrom":{"capacityName"');
      return areEqualAfter(withCounterValuesOnly, difference);
    },
  },
];
