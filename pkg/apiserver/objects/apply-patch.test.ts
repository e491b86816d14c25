import { defaultFeatures } from '../../api/testing/default-features.ts';
import { builtInSchema } from '../resources/kind-schema.ts';
import type { FieldValidation } from './request-options.ts';
import { Patch } from './apply-patch.ts';
import { checkRepeatedKeys, parseAppliedConfig } from './applied-config.ts';
import type { Exchange } from '../responses/exchange.ts';
import { runSliced } from '../../base/work.ts';

const expected = {
  group: '',
  version: 'v1',
  kind: 'ConfigMap',
  schema: builtInSchema('io.k8s.api.core.v1.ConfigMap', defaultFeatures),
};
const document = { kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: 'a', uid: 'u' }, data: { k: '1' } };
const exchange = (): Exchange => ({ warnings: [] as string[] }) as unknown as Exchange;
const apply = (
  type: 'json' | 'merge' | 'strategic',
  body: string,
  validation: FieldValidation = 'Warn',
  to = exchange(),
): unknown => runSliced(new Patch(type, Buffer.from(body)).apply(to, document, expected, validation));

test('repeated and unknown fields of a patch cause warnings or an error', () => {
  const to = exchange();
  expect(apply('merge', '{"data":{"k":"2","k":"3"},"x":1}', 'Warn', to)).toMatchObject({ data: { k: '3' } });
  expect(to.warnings).toEqual(['duplicate field "data.k"', 'unknown field "x"']);
  expect(() => apply('merge', '{"data":{"k":"2","k":"3"}}', 'Strict')).toThrow(
    ' "" is invalid: patch: Invalid value: "{\\"apiVersion\\":\\"v1\\",\\"data\\":{\\"k\\":\\"3\\"},\\"kind\\":\\"ConfigMap\\",\\"metadata\\":{\\"name\\":\\"a\\",\\"uid\\":\\"u\\"}}": strict decoding error: duplicate field "data.k"',
  );
  expect(() => apply('strategic', '{"x":1}', 'Strict')).toThrow(
    ' "" is invalid: patch: Invalid value: "map[x:1]": strict decoding error: unknown field "x"',
  );
});

test.each<readonly ['json' | 'merge' | 'strategic', string, FieldValidation, string]>([
  ['merge', '{', 'Warn', 'error decoding patch: unexpected end of JSON input'],
  ['merge', '{', 'Ignore', 'Invalid JSON Patch'],
  ['merge', 'null', 'Warn', 'Invalid JSON Patch'],
  ['strategic', '{', 'Warn', 'unexpected end of JSON input'],
  [
    'strategic',
    '{"data":{"k":5}}',
    'Warn',
    ' "" is invalid: patch: Invalid value: "map[data:map[k:5]]": cannot convert int64 to string',
  ],
  [
    'json',
    '[{"op":"replace","path":"/kind","value":"Pod"}]',
    'Warn',
    'converting (v1.Pod) to (core.ConfigMap): unknown conversion',
  ],
])('%s %s with %s: %s', (type, body, validation, message) => {
  expect(() => apply(type, body, validation)).toThrow(message);
});

test('repeated keys of an applied configuration are reported with the line of the later value', async () => {
  const { strict } = await parseAppliedConfig(
    Buffer.from('data:\n  a: "1"\n  a: "2"\ndata:\n  b: "1"\n'),
    {},
    defaultFeatures,
  );
  expect(strict).toEqual(['line 3: key "a" already set in map', 'line 5: key "data" already set in map']);
  const to = exchange();
  checkRepeatedKeys(to, strict, 'Warn', defaultFeatures);
  expect(to.warnings).toEqual(strict);
  expect(() => {
    checkRepeatedKeys(to, strict, 'Strict', defaultFeatures);
  }).toThrow(
    'error strict decoding patch: error converting YAML to JSON: yaml: unmarshal errors:\n  line 3: key "a" already set in map\n  line 5: key "data" already set in map',
  );
});
