import assert from 'node:assert/strict';
import { CodecError } from '../../../../pkg/api/codec/codec-error.ts';
import { decodeObject, encodeObject } from '../../../../pkg/api/codec/codec.ts';
import { typeOfObject } from '../../../../pkg/api/codec/find-type.ts';
import { canonicalObject, decodeTyped } from '../../../../pkg/api/decode/decode.ts';
import { DecodeError } from '../../../../pkg/api/decode/errors.ts';
import { parseJson, plainValue, type ParsedJson } from '../../../../pkg/api/decode/json-text.ts';
import { yamlText } from '../../../../pkg/api/yaml/yaml-text.ts';
import { parseText } from '../../../../pkg/apiserver/objects/parse-body.ts';
import { isJsonObject, type JsonObject } from '../../../../pkg/base/json.ts';
import { jsonText } from '../../../../pkg/base/json-text.ts';
import { mutateJson } from '../mutate.ts';
import { recordedObjects } from '../recorded-inputs.ts';
import { rejection, utf8, type Target } from '../target.ts';

export const jsonTokens = [
  ...['{', '}', '[', ']', ',', ':', '"', '\\', '{"a":', '"a":1,', 'null', 'true', '-', '-0', '1e400', '1.0', '.5'],
  ...['9223372036854775807', '\\u0000', '\\ud800', '\\udc00', '"__proto__":{},', '\ufeff', Buffer.from([0xc0, 0xff])],
];

/** Decodes a body as its kind, as the API server does before it stores it. */
function typedObject(parsed: ParsedJson): JsonObject | undefined {
  const plain = plainValue(parsed.value);
  if (!isJsonObject(plain) || typeof plain['kind'] !== 'string' || typeof plain['apiVersion'] !== 'string')
    return undefined;
  const { name } = typeOfObject(plain);
  const head = { kind: plain['kind'], apiVersion: plain['apiVersion'] };
  return { ...canonicalObject(name, decodeTyped(name, parsed).object), ...head };
}

/** An object that was stored must be readable, and storing it again must not change it. */
function assertStable(stored: Buffer): void {
  const again = encodeObject(decodeObject(stored));
  assert.equal(jsonText(decodeObject(again)), jsonText(decodeObject(stored)));
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

export function json(): Target {
  return {
    seeds: utf8(recordedObjects().map((object) => JSON.stringify(object))),
    tokens: jsonTokens,
    mutate: mutateJson,
    run(input) {
      const text = input.toString();
      let stored: Buffer;
      try {
        const parsed = parseJson(text);
        assert.ok(isJson(text), 'accepted a text that is not JSON');
        const object = typedObject(parsed);
        if (object === undefined) return 'no kind';
        stored = encodeObject(object);
      } catch (err) {
        assert.ok(!(err instanceof DecodeError && err.code === 'syntax' && isJson(text)), 'rejected valid JSON');
        return rejection(err, DecodeError, CodecError);
      }
      assertStable(stored);
      return 'stored';
    },
  };
}

const yamlSeeds = [
  'base: &b {a: 1, b: [x, y]}\nuse:\n  <<: *b\n  c: *b\nlist:\n- &i one\n- *i\n',
  '%YAML 1.1\n---\na: |+2\n   kept\n\nb: >-\n  folded\n  text\n? [k]\n: v\n...\n---\nc: ~\n',
  "n: [0440, 0x1f, 1_000, -.inf, .nan, 1e3, 1:30, 0b11, yes, Off]\nt: 2001-12-14\nb: !!binary aGk=\ns: !!str 1\nq: 'it''s'\n",
];

export function yaml(): Target {
  const objects = recordedObjects().filter((_object, index) => index % 20 === 0);
  return {
    seeds: utf8([...objects.map(yamlText), ...objects.map((_object, index) => yamlSeeds[index % 3] as string)]),
    tokens: [
      ...[
        '- ',
        '? ',
        ': ',
        '\n',
        '\n  ',
        '\t',
        '\r\n',
        '---\n',
        '...\n',
        '#',
        '|',
        '>',
        "'",
        '&a ',
        '*a',
        '*b ',
        '<<: ',
      ],
      ...['!!binary ', '!!int ', '!!float ', '!!set ', '!!omap ', '!!pairs ', '!!null ', '!x ', '%TAG ! x\n', '\u0085'],
      ...jsonTokens,
    ],
    async run(input) {
      let value: unknown;
      try {
        value = plainValue((await parseText(input, 'yaml')).parsed.value);
      } catch (err) {
        return rejection(err, DecodeError);
      }
      assert.ok(isJson(jsonText(value)), 'the result cannot be written as JSON');
      return 'parsed';
    },
  };
}

export function protobuf(): Target {
  const seeds = recordedObjects().flatMap((object) => {
    try {
      return encodeObject(typedObject(parseJson(JSON.stringify(object))) ?? {});
    } catch (err) {
      // Some recorded objects are invalid, and custom resources have no protobuf form.
      rejection(err, DecodeError, CodecError);
      return [];
    }
  });
  const hex = [
    '0a00',
    '0a7f',
    '0b',
    '0c',
    '08ffffffffffffffffff01',
    '0affffffff0f',
    '0d00',
    '1200',
    '8080',
    '1a020a00',
  ];
  return {
    seeds,
    tokens: hex.map((bytes) => Buffer.from(bytes, 'hex')),
    // Changing a byte in place keeps the lengths of the enclosing messages valid.
    mutate(input, random) {
      const copy = Buffer.from(input);
      copy[Math.floor(random.next() * copy.length)] = random.bytes(1)[0] as number;
      return copy;
    },
    run(input) {
      let stored: Buffer;
      try {
        const object = typedObject({ value: decodeObject(input), duplicates: undefined, hasRawNumbers: true });
        if (object === undefined) return 'no kind';
        stored = encodeObject(object);
      } catch (err) {
        return rejection(err, DecodeError, CodecError);
      }
      assertStable(stored);
      return 'stored';
    },
  };
}
