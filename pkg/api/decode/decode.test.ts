import * as fc from 'fast-check';
import { jsonText, textOf } from '../../base/json-text.ts';
import { canonicalObject, decodeTyped } from './decode.ts';
import { DecodeError } from './errors.ts';
import { parseJson, plainValue, readJson } from './json-text.ts';

const pod = 'io.k8s.api.core.v1.Pod';
const configMap = 'io.k8s.api.core.v1.ConfigMap';
const decode = (typeName: string, text: string): ReturnType<typeof decodeTyped> =>
  decodeTyped(typeName, parseJson(text));

describe('parseJson', () => {
  test('accepts what JSON.parse accepts', async () => {
    await fc.assert(
      fc.property(fc.json(), (text) => {
        expect(JSON.parse(jsonText(plainValue(parseJson(text).value)))).toEqual(JSON.parse(text));
      }),
    );
  });

  test.each([
    ['', 'unexpected end of JSON input'],
    ['{', 'unexpected end of JSON input'],
    ['garbage', "invalid character 'g' looking for beginning of value"],
    ['{} x', "invalid character 'x' after top-level value"],
    ['{"a" 1}', "invalid character '1' after object key"],
    ['[1 2]', "invalid character '2' after array element"],
    ['{a:1}', "invalid character 'a' looking for beginning of object key string"],
    ['tru', 'unexpected end of JSON input'],
  ])('%j: %s', (text, message) => {
    expect(() => parseJson(text)).toThrow(new DecodeError('syntax', message));
  });

  test('a long number is found at any position', () => {
    for (let before = 0; before < 40; before++)
      expect(readJson(`${' '.repeat(before)}[9007199254740993, 1]`)).toEqual([9007199254740993n, 1]);
    expect(readJson('9007199254740993')).toBe(9007199254740993n);
    expect(readJson(`{"a":"${'1'.repeat(100_000)}","b":-9007199254740993}`)).toMatchObject({ b: -9007199254740993n });
    expect(readJson('{"a":"9007199254740993","b":"\\ud800x","c":123456789012345}')).toEqual({
      a: '9007199254740993',
      b: '\ufffdx',
      c: 123456789012345,
    });
  });

  test('nesting is limited', () => {
    expect(() => parseJson(`${'['.repeat(5000)}${']'.repeat(5000)}`)).toThrow('exceeded max depth');
  });
});

describe('decodeTyped', () => {
  test('reports unknown and repeated fields with their paths', () => {
    const text =
      '{"metadata":{"name":"x","name":"y","labels":{"a":"1","a":"2"}},"spec":{"containers":[{"name":"c","imag":"z"}],"foo":1}}';
    expect(decode(pod, text).strict).toEqual([
      'duplicate field "metadata.name"',
      'duplicate field "metadata.labels.a"',
      'unknown field "spec.containers[0].imag"',
      'unknown field "spec.foo"',
    ]);
  });

  test('required bytes stay when they are empty', () => {
    const request = decode(
      'io.k8s.api.certificates.v1.CertificateSigningRequest',
      '{"metadata":{"name":"x"},"spec":{"request":"","signerName":"s"}}',
    );
    expect(request.object['spec']).toEqual({ request: '', signerName: 's' });
  });

  test.each([
    [pod, '{"spec":"x"}', 'json: cannot unmarshal string into Go struct field Pod.spec of type v1.PodSpec'],
    [
      pod,
      '{"spec":{"containers":[{"command":"s"}]}}',
      'json: cannot unmarshal string into Go struct field Container.spec.containers.command of type []string',
    ],
    [
      pod,
      '{"spec":{"containers":[{"securityContext":{"capabilities":{"add":"A"}}}]}}',
      'json: cannot unmarshal string into Go struct field Capabilities.spec.containers.securityContext.capabilities.add of type []v1.Capability',
    ],
    [
      pod,
      '{"spec":{"priority":3000000000}}',
      'json: cannot unmarshal number 3000000000 into Go struct field PodSpec.spec.priority of type int32',
    ],
    [
      pod,
      '{"spec":{"priority":1.0}}',
      'json: cannot unmarshal number 1.0 into Go struct field PodSpec.spec.priority of type int32',
    ],
    [
      pod,
      '{"metadata":{"generation":9223372036854775808}}',
      'json: cannot unmarshal number 9223372036854775808 into Go struct field ObjectMeta.metadata.generation of type int64',
    ],
    [configMap, '{"data":{"a":1}}', 'json: cannot unmarshal number into Go struct field ConfigMap.data of type string'],
    [configMap, '{"binaryData":{"a":"***"}}', 'illegal base64 data at input byte 0'],
    [
      configMap,
      '{"metadata":{"creationTimestamp":"x"}}',
      'parsing time "x" as "2006-01-02T15:04:05Z07:00": cannot parse "x" as "2006"',
    ],
    [configMap, '[]', 'json: cannot unmarshal array into Go value of type v1.ConfigMap'],
  ])('%s %s', (typeName, text, message) => {
    expect(() => decode(typeName, text)).toThrow(message);
  });

  test('__proto__ is data in a map and an unknown field elsewhere', () => {
    const data = decode(configMap, '{"data":{"__proto__":"x","constructor":"y"},"__proto__":{"a":1}}');
    expect(Object.entries(data.object['data'] as object)).toEqual([
      ['__proto__', 'x'],
      ['constructor', 'y'],
    ]);
    expect(data.strict).toEqual(['unknown field "__proto__"']);
    expect(({} as Record<string, unknown>)['a']).toBeUndefined();
  });

  test('writes what upstream writes: nulls, zero structs, canonical scalars, no empty lists', () => {
    const { object } = decode(
      pod,
      '{"spec":{"containers":null,"hostNetwork":false,"tolerations":[],"overhead":{"cpu":"0.5"},"terminationGracePeriodSeconds":0}}',
    );
    expect(JSON.stringify(canonicalObject(pod, object))).toBe(
      '{"metadata":{},"spec":{"containers":null,"terminationGracePeriodSeconds":0,"overhead":{"cpu":"500m"}},"status":{}}',
    );
    expect(decode(configMap, '{"data":{"a":null},"binaryData":{"b":null}}').object).toMatchObject({
      data: { a: '' },
      binaryData: { b: '' },
    });
  });

  test('64-bit integers are exact, also without a schema', () => {
    const text =
      '{"metadata":{"name":"x","generation":9223372036854775807},"data":{"a":-9223372036854775808,"b":9223372036854775808,"c":[9007199254740993]},"revision":9007199254740993}';
    const { object } = decode('io.k8s.api.apps.v1.ControllerRevision', text);
    expect(object).toMatchObject({
      metadata: { generation: 9223372036854775807n },
      data: { a: -9223372036854775808n, b: 9223372036854775808, c: [9007199254740993n] },
      revision: 9007199254740993n,
    });
    expect(readJson(jsonText(object))).toEqual(object);
  });

  test('a raw extension keeps its source text', () => {
    const data = '{"spec": {"b":1.0,"10":"<","9":"a"}}';
    const { object } = decode(
      'io.k8s.api.apps.v1.ControllerRevision',
      `{"metadata":{"name":"x"},"data": ${data} ,"revision":1}`,
    );
    const written = canonicalObject('io.k8s.api.apps.v1.ControllerRevision', object);
    expect(textOf(written['data'])).toBe(data);
    expect(jsonText(written)).toBe(
      '{"metadata":{"name":"x"},"data":{"spec":{"b":1.0,"10":"\\u003c","9":"a"}},"revision":1}',
    );
  });

  test('the fields of a schema are sorted by key', () => {
    const { object } = decode(
      'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps',
      '{"default":{"b":{"d":1,"c":[{"f":1,"e":2}]},"a":1}}',
    );
    expect(jsonText(object)).toBe('{"default":{"a":1,"b":{"c":[{"e":2,"f":1}],"d":1}}}');
  });

  test('canonicalObject is a fixed point', () => {
    const text =
      '{"kind":"Pod","metadata":{"labels":{"b":"1","a":"2"}},"spec":{"containers":[{"name":"c","ports":[{"containerPort":80}],"resources":{"limits":{"memory":"1024Mi"}}}]}}';
    const once = canonicalObject(pod, decode(pod, text).object);
    expect(JSON.stringify(canonicalObject(pod, once))).toBe(JSON.stringify(once));
  });
});
