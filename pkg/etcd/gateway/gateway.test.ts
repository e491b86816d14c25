import { readFileSync } from 'node:fs';
import path from 'node:path';
import { decodeJson, encodeJson, JsonFormError, parseGatewayJson } from './json-form.ts';
import { JsonSplitter } from './json-stream.ts';
import { gatewayRoutes } from './routes.ts';

describe('the JSON form', () => {
  test('has 64-bit numbers and bytes as strings and omits zeros', () => {
    expect(
      encodeJson('etcdserverpb.RangeResponse', {
        header: { revision: 7, raft_term: '18446744073709551615' },
        kvs: [{ key: Buffer.from([0, 255]), version: 0, lease: '-5' }],
      }),
    ).toEqual({ header: { revision: '7', raft_term: '18446744073709551615' }, kvs: [{ key: 'AP8=', lease: '-5' }] });
    expect(encodeJson('etcdserverpb.AlarmResponse', { alarms: [{ memberID: '1', alarm: 'NOSPACE' }] })).toEqual({
      alarms: [{ memberID: '1', alarm: 'NOSPACE' }],
    });
  });
  test('accepts both spellings of names, numbers of any length, and enums by name or number', () => {
    expect(
      decodeJson(
        'etcdserverpb.RangeRequest',
        parseGatewayJson('{"key":"YQ==","rangeEnd":"Yg==","limit":"5","sort_order":2,"sortTarget":"MOD"}'),
      ),
    ).toMatchObject({
      key: Buffer.from('a'),
      range_end: Buffer.from('b'),
      limit: '5',
      sort_order: 'DESCEND',
      sort_target: 'MOD',
    });
    expect(
      decodeJson<{ ID: string }>('etcdserverpb.LeaseRevokeRequest', parseGatewayJson('{"ID":7587869678687123411}')).ID,
    ).toBe('7587869678687123411');
    expect(parseGatewayJson('{"a":"has 12345678901234567890 in it","b":1.5}')).toEqual({
      a: 'has 12345678901234567890 in it',
      b: 1.5,
    });
  });
  test('unknown fields and names are ignored', () => {
    expect(
      decodeJson('etcdserverpb.RangeRequest', parseGatewayJson('{"key":"YQ==","nope":{"x":1},"sort_order":"LATER"}')),
    ).toEqual({ key: Buffer.from('a') });
  });
  test.each([
    ['{"key":5}', 'key: 5 is not base64'],
    ['{"prev_kv":"yes"}', 'prev_kv: "yes" is not a valid bool'],
    ['{"lease":1.5}', 'lease: 1.5 is not a valid int64'],
    ['[]', 'the body must be an object'],
    ['{"key":"a b"}', 'key: "a b" is not base64'],
    ['{"lease":"9223372036854775808"}', 'lease: "9223372036854775808" is not a valid int64'],
    ['{"lease":1e30}', 'lease: 1e+30 is not a valid int64'],
  ])('rejects %s', (text, message) => {
    expect(() => decodeJson('etcdserverpb.PutRequest', parseGatewayJson(text))).toThrow(message);
  });
  test.each([
    ['AuthRoleAddRequest', '{"name":"a\\ud800"}', 'name: "a\\ud800" is not a valid string'],
    ['AlarmRequest', '{"memberID":18446744073709551616}', 'memberID: "18446744073709551616" is not a valid uint64'],
    ['TxnRequest', '{"success":[{"request_range":{},"request_put":{}}]}', 'another field of request is set'],
    ['TxnRequest', '{"success":[null]}', 'success[0] must not be null'],
    ['TxnRequest', `${'{"success":[{"request_txn":'.repeat(90)}{}${'}]}'.repeat(90)}`, 'max depth exceeded'],
  ])('rejects a %s that could not be logged as it was sent: %.60s', (type, text, message) => {
    expect(() => decodeJson(`etcdserverpb.${type}`, parseGatewayJson(text))).toThrow(message);
    expect(() => decodeJson(`etcdserverpb.${type}`, parseGatewayJson(text))).toThrow(JsonFormError);
  });
  test('Object.prototype property names are unknown fields', () => {
    expect(
      decodeJson('etcdserverpb.PutRequest', parseGatewayJson('{"constructor":1,"__proto__":{"key":"YQ=="}}')),
    ).toEqual({});
  });
});

test('splits a stream into objects, whatever the chunks', () => {
  const text = '{"a":"}{"} {"b":{"c":[{}]}}\n{"d":"\\"}"}';
  const splitter = new JsonSplitter();
  const whole = [...text].flatMap((char) => splitter.push(char)).map((one) => one.trim());
  expect(whole).toEqual(['{"a":"}{"}', '{"b":{"c":[{}]}}', '{"d":"\\"}"}']);
  expect(splitter.rest).toBe('');
  expect(new JsonSplitter().push(text)).toHaveLength(3);
});

test("the routes are those of upstream's .proto files", () => {
  const wanted = new Map<string, string>();
  for (const file of ['rpc.proto', 'v3lock.proto', 'v3election.proto']) {
    const proto = readFileSync(path.resolve(__dirname, '../../../proto/etcd', file), 'utf8');
    const name = /^package (\w+);/m.exec(proto)?.[1];
    for (const service of proto.matchAll(/^service (\w+) \{(.*?)^\}/gms)) {
      for (const method of (service[2] as string).split(/\brpc /).slice(1)) {
        for (const route of method.matchAll(/http_post\) = "([^"]+)"/g))
          wanted.set(route[1] as string, `${name}.${service[1]}/${/^\w+/.exec(method)?.[0]}`);
      }
    }
  }
  expect(wanted.size).toBeGreaterThan(40);
  expect(new Map([...gatewayRoutes].map(([route, [service, method]]) => [route, `${service}/${method}`]))).toEqual(
    wanted,
  );
});
