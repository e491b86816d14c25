import protobuf from 'protobufjs/light.js';
import { recordedFacts } from '../../../base/testing/recorded.ts';
import { decodeKms, encodeKms, type KmsMessage } from './kms-messages.ts';

interface FieldFact {
  readonly name: string;
  readonly number: number;
  readonly type: string;
  readonly map?: string;
}

interface Facts {
  readonly packages: Readonly<Record<string, { readonly messages: Readonly<Record<string, readonly FieldFact[]>> }>>;
}

const { messages = {} } = recordedFacts<Facts>('kubelet-plugin-facts').packages['kms/v2 (package v2)'] ?? {};

const camelCase = (name: string): string => name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());

function sampleOf({ name, type, map }: FieldFact): unknown {
  const value = type === 'bytes' ? Buffer.from(name) : name;
  return map === undefined ? value : { key: value };
}

test('the recorded facts have a request and a response for each of the three methods', () => {
  expect(Object.keys(messages)).toHaveLength(6);
});

test.each(Object.entries(messages))("%s has the fields of upstream's KMS v2 API", (name, facts) => {
  const fields = facts.map(({ name: field, number, type, map }) => [
    camelCase(field),
    { id: number, type, ...(map !== undefined && { keyType: map }) },
  ]);
  const upstream = protobuf.Type.fromJSON(name, { fields: Object.fromEntries(fields) as protobuf.IType['fields'] });
  const value = Object.fromEntries(facts.map((fact) => [camelCase(fact.name), sampleOf(fact)]));
  const wire = Buffer.from(upstream.encode(value).finish());
  expect(encodeKms(name as KmsMessage, value)).toEqual(wire);
  expect(decodeKms(name as KmsMessage, wire)).toEqual(value);
});
