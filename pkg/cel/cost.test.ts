import { describe, expect, test } from '@jest/globals';
import { defaultKubernetesVersion } from '../base/kubernetes-version.ts';
import { compile } from './compile.ts';
import { declareEnvironment } from './environment.ts';
import { celTypeOfSchema } from './schema/schema-type.ts';
import type { CelSchema } from './schema/cel-schema.ts';
import { toCel } from './schema/to-cel.ts';
import type { CelType } from './types.ts';

const int: CelSchema = { type: 'integer' };
const num: CelSchema = { type: 'number' };
const str: CelSchema = { type: 'string' };
const bool: CelSchema = { type: 'boolean' };
const format = (name: string): CelSchema => ({ type: 'string', format: name });
const list = (items: CelSchema, extra: Partial<CelSchema> = {}): CelSchema => ({
  type: 'array',
  items,
  ...extra,
});
const setOf = (items: CelSchema): CelSchema => list(items, { 'x-kubernetes-list-type': 'set' });
const keyed = (items: CelSchema, ...keys: string[]): CelSchema =>
  list(items, { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': keys });
const map = (value: CelSchema, extra: Partial<CelSchema> = {}): CelSchema => ({
  type: 'object',
  additionalProperties: value,
  ...extra,
});
const object = (properties: Record<string, CelSchema>, extra: Partial<CelSchema> = {}): CelSchema => ({
  type: 'object',
  properties,
  ...extra,
});
const values = (...types: CelSchema[]): CelSchema =>
  object(Object.fromEntries(types.map((type, index) => [`val${index + 1}`, type])));
const objs = (...all: unknown[]): Record<string, unknown> =>
  Object.fromEntries(all.map((value, index) => [`val${index + 1}`, value]));
const intOrString: CelSchema = { 'x-kubernetes-int-or-string': true };
const preserved: CelSchema = { 'x-kubernetes-preserve-unknown-fields': true };
const nullable = (schema: CelSchema): CelSchema => ({ ...schema, nullable: true });
const kv = object({ k: str, v: str, v2: str });
const allEqual = (literal: string): string =>
  `self.val1 == self.val2 && self.val1 == ${literal} && self.val2 == ${literal}`;

function typeOf(schema: CelSchema, isRoot = false): CelType {
  const type = celTypeOfSchema(schema, defaultKubernetesVersion, isRoot);
  if (type === undefined) throw new Error('schema has no type');
  return type;
}

/** Every rule is true; the number is its cost in a real API server. */
const runs: readonly (readonly [string, CelSchema, unknown, Record<string, number>])[] = [
  [
    'integers',
    values(int, int, int),
    objs(9, 9, 7),
    { [allEqual('9')]: 11, 'type(self.val1) == int': 4, 'self.val3 + 1 == 7 + 1': 5 },
  ],
  [
    'numbers',
    values(num, num, num),
    objs(1.5, 1.5, 1),
    { [allEqual('1.5')]: 11, 'type(self.val1) == double': 4, 'type(self.val3) == double': 4, 'self.val3 == 1.0': 3 },
  ],
  [
    'numeric comparisons',
    values(int, num),
    objs(5, 10),
    {
      'double(self.val1) < self.val2': 6,
      'self.val1 < int(self.val2)': 6,
      'double(5) < 10.0': 1,
      '5 < int(10.0)': 1,
      'double(self.val1) < 10.0': 4,
    },
  ],
  [
    'unicode strings',
    values(str, str),
    objs('Rook takes 👑', 'Rook takes 👑'),
    {
      [allEqual("'Rook takes 👑'")]: 14,
      "self.val1.startsWith('Rook')": 4,
      "!self.val1.startsWith('knight')": 5,
      "self.val1.matches('^[^0-9]*$')": 8,
      "!self.val1.matches('^[0-9]*$')": 7,
      'type(self.val1) == string': 4,
      'size(self.val1) == 12': 4,
      "self.val1.charAt(3) == 'k'": 4,
      "self.val1.indexOf('o') == 1": 4,
      "self.val1.indexOf('o', 2) == 2": 4,
      "self.val1.replace(' ', 'x') == 'Rookxtakesx👑'": 7,
      "self.val1.replace(' ', 'x', 1) == 'Rookxtakes 👑'": 7,
      "self.val1.split(' ') == ['Rook', 'takes', '👑']": 6,
      "self.val1.split(' ', 2) == ['Rook', 'takes 👑']": 6,
      "self.val1.substring(5) == 'takes 👑'": 5,
      "self.val1.substring(0, 4) == 'Rook'": 5,
      "self.val1.substring(4, 10).trim() == 'takes'": 6,
      "self.val1.upperAscii() == 'ROOK TAKES 👑'": 6,
      "self.val1.lowerAscii() == 'rook takes 👑'": 6,
    },
  ],
  [
    'bytes',
    values(format('byte'), format('byte')),
    objs('QUI=', 'QUI='),
    { 'self.val1 == self.val2': 5, "self.val1 == b'AB'": 3, 'type(self.val1) == bytes': 4, 'size(self.val1) == 2': 4 },
  ],
  [
    'booleans',
    values(bool, bool, bool, bool),
    objs(true, true, false, false),
    { [allEqual('true')]: 11, 'self.val1 != self.val4': 5, 'type(self.val1) == bool': 4 },
  ],
  [
    'durations',
    values(format('duration'), format('duration')),
    objs('1h2m3s4ms', '1h2m3s4ms'),
    {
      [allEqual("duration('1h2m3s4ms')")]: 11,
      "self.val1 == duration('1h2m') + duration('3s4ms')": 4,
      'self.val1.getHours() == 1': 4,
      'type(self.val1) == google.protobuf.Duration': 4,
    },
  ],
  [
    'dates',
    values(format('date'), format('date')),
    objs('1997-07-16', '1997-07-16'),
    {
      [allEqual("timestamp('1997-07-16T00:00:00.000Z')")]: 11,
      'self.val1.getDate() == 16': 4,
      'type(self.val1) == google.protobuf.Timestamp': 4,
    },
  ],
  [
    'date-times',
    values(format('date-time'), format('date-time')),
    objs('2011-08-18T19:03:37.010000000+01:00', '2011-08-18T19:03:37.010000000+01:00'),
    {
      [allEqual("timestamp('2011-08-18T19:03:37.010+01:00')")]: 11,
      "self.val1 == timestamp('2011-08-18T00:00:00.000+01:00') + duration('19h3m37s10ms')": 4,
      "self.val1.getDate('01:00') == 18": 4,
    },
  ],
  [
    'enums',
    object({ e: { type: 'string', enum: ['Pending', 'Available'] } }),
    { e: 'Pending' },
    { "self.e == 'Pending'": 3, "self.e in ['Pending', 'Available']": 2 },
  ],
  [
    'conversions',
    values(int, num, bool, str, format('byte'), str, format('duration'), str, format('date-time')),
    objs(
      10,
      10,
      true,
      '10',
      'MTA=',
      '1h2m3s4ms',
      '1h2m3s4ms',
      '2011-08-18T19:03:37.01+01:00',
      '2011-08-18T19:03:37.01+01:00',
    ),
    {
      'int(self.val2) == self.val1': 6,
      'double(self.val1) == self.val2': 6,
      'bytes(self.val4) == self.val5': 6,
      'string(self.val1) == self.val4': 6,
      'string(self.val5) == self.val4': 6,
      'duration(self.val6) == self.val7': 6,
      'timestamp(self.val8) == self.val9': 6,
    },
  ],
  [
    'lists',
    values(list(int), list(int)),
    objs([1, 2, 3], [1, 2, 3]),
    {
      [allEqual('[1, 2, 3]')]: 11,
      '1 in self.val1': 5,
      'self.val2[0] in self.val1': 8,
      '!(0 in self.val1)': 6,
      'self.val1 + self.val2 == [1, 2, 3, 1, 2, 3]': 6,
      'self.val1 + [4, 5] == [1, 2, 3, 4, 5]': 4,
    },
  ],
  [
    'list sets',
    values(setOf(str), setOf(str)),
    objs(['a', 'b', 'c'], ['a', 'c', 'b']),
    {
      "self.val1 == ['c', 'b', 'a']": 3,
      'self.val1 == self.val2': 5,
      "'a' in self.val1": 5,
      'self.val2[0] in self.val1': 8,
      "!('x' in self.val1)": 6,
      "self.val1 + self.val2 == ['a', 'b', 'c']": 6,
      "self.val1 + ['c', 'd'] == ['a', 'b', 'c', 'd']": 4,
    },
  ],
  [
    'list maps',
    object({ objs: list(keyed(object({ k: str, v: str }), 'k')) }),
    {
      objs: [
        [
          { k: 'a', v: '1' },
          { k: 'b', v: '2' },
        ],
        [
          { k: 'b', v: '2' },
          { k: 'a', v: '1' },
        ],
        [
          { k: 'b', v: '3' },
          { k: 'a', v: '1' },
        ],
        [{ k: 'c', v: '4' }],
      ],
    },
    {
      'self.objs[0] == self.objs[1]': 7,
      'self.objs[0] + self.objs[2] == self.objs[2]': 11,
      'self.objs[2] + self.objs[0] == self.objs[0]': 11,
      'self.objs[0] == [self.objs[0][0], self.objs[0][1]]': 22,
      'self.objs[0] == [self.objs[0][1], self.objs[0][0]]': 22,
      'self.objs[2] + [self.objs[0][0], self.objs[0][1]] == self.objs[0]': 26,
      'size(self.objs[0] + [self.objs[3][0]]) == 3': 20,
    },
  ],
  [
    'maps',
    values(map(str), map(str)),
    objs({ k1: 'a', k2: 'b' }, { k2: 'b', k1: 'a' }),
    {
      'self.val1 == self.val2': 5,
      "'k1' in self.val1": 3,
      "!('k3' in self.val1)": 4,
      "self.val1 == {'k1': 'a', 'k2': 'b'}": 3,
    },
  ],
  [
    'object access',
    object({
      a: object({ b: int, c: int, d: nullable(int) }),
      a1: object({ b1: object({ c1: int }), d2: object({ e2: int }) }),
    }),
    { a: { b: 1, d: null }, a1: { b1: { c1: 4 } }, a3: {} },
    {
      'has(self.a.b)': 2,
      'has(self.a1.b1.c1)': 3,
      '!(has(self.a1.d2) && has(self.a1.d2.e2))': 3,
      '!has(self.a1.d2)': 3,
      '!has(self.a.d)': 3,
    },
  ],
  [
    'map access',
    object({ val: map(int) }),
    { val: { b: 1, d: 2 } },
    {
      "!('a' in self.val)": 4,
      "'b' in self.val": 3,
      '!has(self.val.a)': 3,
      'has(self.val.b)': 2,
      'self.val.all(k, self.val[k] > 0)': 17,
      'self.val.exists_one(k, self.val[k] == 2)': 14,
      '!self.val.exists_one(k, self.val[k] > 0)': 17,
      'size(self.val) == 2': 4,
      'size(self.val.filter(k, self.val[k] > 1)) == 1': 26,
    },
  ],
  [
    'list map access',
    object({ listMap: keyed(kv, 'k') }),
    {
      listMap: [
        { k: 'a1', v: 'b1' },
        { k: 'a2', v: 'b2' },
        { k: 'a3', v: 'b3', v2: 'z' },
      ],
    },
    {
      'has(self.listMap[0].v)': 3,
      "self.listMap.all(m, m.k.startsWith('a'))": 21,
      "self.listMap.all(m, !has(m.v2) || m.v2 == 'z')": 21,
      "self.listMap.exists(m, m.k.endsWith('1'))": 13,
      "self.listMap.exists_one(m, m.k == 'a3')": 15,
      "!self.listMap.all(m, m.k.endsWith('1'))": 18,
      "!self.listMap.exists(m, m.v == 'x')": 25,
      "!self.listMap.exists_one(m, m.k.startsWith('a'))": 20,
      "size(self.listMap.filter(m, m.k == 'a1')) == 1": 27,
      "self.listMap.exists(m, m.k == 'a1' && m.v == 'b1')": 16,
      "self.listMap.map(m, m.v).exists(v, v == 'b1')": 55,
      "self.listMap.exists(m, has(m.v2) && m.v2 == 'z')": 21,
      "!self.listMap.all(m, has(m.v2) && m.v2 != 'z')": 10,
      "self.listMap.exists_one(m, has(m.v2) && m.v2 == 'z')": 12,
      "self.listMap.filter(m, has(m.v2) && m.v2 == 'z').size() == 1": 24,
      "self.listMap.map(m, has(m.v2) && m.v2 == 'z', m.v2).size() == 1": 25,
      "self.listMap.filter(m, has(m.v2) && m.v2 == 'z').map(m, m.v2).size() == 1": 39,
      "self.listMap.exists(m, m.v2 == 'z')": 24,
      "!self.listMap.all(m, m.v2 != 'z')": 22,
    },
  ],
  [
    'list access',
    object({ array: list(int) }),
    { array: [1, 1, 2, 2, 3, 3, 4, 5] },
    {
      '2 in self.array': 10,
      'self.array.all(e, e > 0)': 43,
      'self.array.exists(e, e > 2)': 36,
      'self.array.exists_one(e, e > 4)': 22,
      '!self.array.all(e, e < 2)': 21,
      '!self.array.exists(e, e < 0)': 52,
      '!self.array.exists_one(e, e == 2)': 25,
      'size(self.array.filter(e, e%2 == 0)) == 3': 68,
      'self.array.map(e, e * 20).filter(e, e > 50).exists(e, e == 60)': 194,
      'size(self.array) == 8': 4,
    },
  ],
  [
    'int or string: string',
    object({ s: intOrString }),
    { s: '25%' },
    {
      "type(self.s) == int ? self.s == 1 : self.s == '25%'": 7,
      "type(self.s) == string && self.s == '25%'": 7,
      "self.s == '25%'": 3,
      'self.s != 1': 3,
      "self.s == 1 || self.s == '25%'": 6,
      "self.s == '25%' || self.s == 1": 3,
      "self.s != ['anything']": 3,
    },
  ],
  [
    'percent',
    object({ min: intOrString, current: int, available: int }),
    { min: '50%', current: 5, available: 10 },
    {
      "type(self.min) == string && self.min.matches(r'(\\d+(\\.\\d+)?%)')": 10,
      "type(self.min) == int ? self.current <= self.min : double(self.current) / double(self.available) >= double(self.min.replace('%', '')) / 100.0": 17,
    },
  ],
  [
    'unknown fields',
    object({ u: list(object({ known: int }, preserved)) }),
    {
      u: [{ known: 1, x: 'a' }, { known: 1, x: 'b' }, { known: 1, x: 'b' }, { known: 1 }, { known: 1 }, { known: 2 }],
    },
    {
      'self.u[1] == self.u[2]': 7,
      'self.u[0] != self.u[1]': 7,
      'self.u[0] != self.u[3]': 7,
      'self.u[3] == self.u[4]': 7,
      'self.u[4] != self.u[5]': 7,
    },
  ],
  [
    'null in containers',
    object({ m: map(nullable(str)), l: list(nullable(str)) }),
    { m: { a: null, b: 'x' }, l: [null, 'x'] },
    {
      'self.m.size() == 2': 4,
      "'a' in self.m": 3,
      "type(self.m['a']) == null_type": 5,
    },
  ],
  [
    'escaped names',
    object({ objs: list(keyed(object({ 'k!': str, 'k.': str }), 'k!', 'k.')) }),
    {
      objs: [
        [
          { 'k!': 'a', 'k.': '1' },
          { 'k!': 'b', 'k.': '2' },
        ],
        [
          { 'k!': 'b', 'k.': '2' },
          { 'k!': 'a', 'k.': '1' },
        ],
      ],
    },
    { "self.objs[0][0].k__dot__ == '1'": 6 },
  ],
  [
    'optionals',
    object({ obj: object({ field: str, absentField: str }), m: map(str), l: list(str) }),
    { obj: { field: 'a' }, m: { k: 'v' }, l: ['a'] },
    {
      "optional.of('a') != optional.of('b')": 3,
      "optional.of('a') != optional.none()": 3,
      "optional.of('a').hasValue()": 2,
      "optional.of('a').or(optional.of('a')).hasValue()": 2,
      "optional.none().or(optional.of('a')).hasValue()": 3,
      "optional.of('a').optMap(v, v == 'value').hasValue()": 8,
      "self.obj.?field == optional.of('a')": 5,
      'self.obj.?absentField == optional.none()': 4,
      "self.obj.?field.orValue('v') == 'a'": 4,
      "self.m[?'k'] == optional.of('v')": 5,
      "self.l[?0] == optional.of('a')": 5,
      'optional.ofNonZeroValue(1).hasValue()': 2,
    },
  ],
];

describe('cost at run time', () => {
  for (const [name, schema, value, rules] of runs) {
    const type = typeOf(schema);
    const environment = declareEnvironment({ variables: { self: type } });
    test.each(Object.entries(rules))(`${name}: %s`, (rule, cost) => {
      expect(compile(rule, environment).tryEvaluate({ self: toCel(value, type) })).toEqual({
        kind: 'value',
        value: true,
        cost,
      });
    });
  }

  test('the limit ends the evaluation inside any operator', () => {
    const environment = declareEnvironment({ variables: {} });
    const program = compile('[1, 2, 3].all(x, [1, 2, 3].all(y, x + y > 0)) || true', environment);
    expect(program.tryEvaluate({}, { costLimit: 20 })).toMatchObject({
      kind: 'error',
      code: 'cost',
      message: 'operation cancelled: actual cost limit exceeded',
    });
  });
});

const schemaWith = (schema: CelSchema, max: number | undefined): CelSchema => {
  if (max === undefined) return schema;
  if (schema.type === 'array') return { ...schema, maxItems: max };
  return schema.type === 'object' ? { ...schema, maxProperties: max } : { ...schema, maxLength: max };
};

/** The maximum estimate without a size limit, then with one. */
const estimates: readonly (readonly [string, CelSchema, number | undefined, number, number])[] = [
  ['self.all(x, true)', list(num), 4718591, 10, 32],
  ['self.all(x, true)', list(str), 3145727, 20, 62],
  ['self.all(x, true)', list(list(num)), 3145727, 100, 302],
  ['self.all(x, true)', list(object({ required: str }, { required: ['required'] })), undefined, 50, 152],
  ['self.all(x, true)', map(num), 1348169, 10, 32],
  ['self.all(x, true)', map(str), 1179647, 3, 11],
  ['self.all(x, true)', map(bool), 943718, 100, 302],
  ["self.contains('test')", str, 314574, 10, 5],
  ["self.startsWith('test')", str, 2, 15, 2],
  ["self.endsWith('test')", str, 2, 30, 2],
  ['size(self + "hello") > size("hello")', str, 314578, 4, 7],
  ['self[1] == 0.0', list(num), 2, 5000, 2],
  ['self[1] == self[1]', list(str), 314577, 8, 314577],
  ['self.all(x, self.all(y, true))', list(num), undefined, 10, 352],
  ['self.all(x, self.all(y, self.all(z, true)))', list(num), undefined, 10, 3552],
  ['self.matches("x")', str, 314574, 50, 22],
  ['"".matches("(((((((((())))))))))[0-9]")', str, 7, 10, 7],
  ['self.matches("")', str, 1, 100, 1],
  ['self[3] == 0.0', list(num), 2, 0, 2],
  ['self["x"] == 0.0', map(num), 2, 0, 2],
  ['self == "x"', str, 2, 0, 1],
  ['self == b"x"', format('byte'), 2, 0, 1],
  ['self.all(x, x == 0.0)', list(num), 6291454, 6291456, 25165826],
  ['self.all(x, true)', list(intOrString), 4718591, 10, 32],
  ['self[0] == 5', list(intOrString), 3, 10, 3],
  ['self[0] == false', list(bool), 2, 25, 2],
  ['self[0][0] == -1.0', list(list(num)), 3, 51, 3],
  ['self.all(x, x.y == 25.2)', list(map(num)), 6291452, 12, 74],
  ['self[0].x > 2.0', list(map(num)), 4, 3000, 4],
  ['self.all(x, true)', list(format('duration')), 2359295, 5, 17],
  ['self[0].getHours() == 2', list(format('duration')), 4, 525, 4],
  ['self.all(x, true)', list(format('date')), 725936, 15, 47],
  ['self.all(x, true)', list(format('date-time')), 428963, 25, 77],
  ['self.all(x, true)', map(map(num)), 1179647, 10, 32],
  ['self.all(x, true)', map(format('duration')), 1048577, 5, 17],
  ['self.all(x, true)', map(format('date-time')), 349526, 25, 77],
  ["self.find('[0-9]+') == ''", str, 629147, 10, 11],
  ["self.lowerAscii() == 'lower!'", str, 314575, 10, 6],
  ['self["a"] == self["b"]', map(format('date-time')), 8, 7, 8],
  ['self["c"] == self["d"]', map(format('duration')), 8, 42, 8],
  ['self.size() == self.size()', map(int), 5, 10, 5],
];

describe('static estimate', () => {
  const estimate = (rule: string, schema: CelSchema): number =>
    compile(rule, declareEnvironment({ variables: { self: typeOf(schema) } })).estimateCost().max;

  test.each(estimates)('%s over %j', (rule, schema, open, max, bounded) => {
    if (open !== undefined) expect(estimate(rule, schema)).toBe(open);
    expect(estimate(rule, schemaWith(schema, max))).toBe(bounded);
  });

  test.each([
    ["self.join(' ') == 'aa bb'", 329853068905, 43],
    ['self.isSorted() == true', 329854432052, 52],
  ])('%s reads every element', (rule, open, bounded) => {
    expect(estimate(rule, list(str))).toBe(open);
    expect(estimate(rule, list({ ...str, maxLength: 10 }, { maxItems: 10 }))).toBe(bounded);
  });

  test('replace can make a string longer', () => {
    const schema = (maxLength: number | undefined): CelSchema =>
      object({ str: schemaWith(str, maxLength), before: { ...str, maxLength: 2 }, after: { ...str, maxLength: 4 } });
    const rule = "self.str.replace(self.before, self.after) == 'does not matter'";
    expect(estimate(rule, schema(undefined))).toBe(629154);
    expect(estimate(rule, schema(4))).toBe(12);
  });

  test('an enum bounds the length of a string', () => {
    expect(estimate("self.contains('A')", { type: 'string', enum: ['A', 'B', 'LongValue'] })).toBe(2);
  });

  test('two nested loops over unbounded lists exceed every limit', () => {
    expect(estimate('self.all(x, self.all(y, true))', list(num))).toBeGreaterThan(10_000_000);
  });

  test('type names count as large as the value that the rule is for', () => {
    expect(estimate('type(self) == int', intOrString)).toBe(314576);
    expect(estimate('type(self.x) == int', object({ x: intOrString }))).toBe(4);
    expect(estimate("['a'].all(x, x != self.x)", object({ x: str }))).toBeLessThan(20);
  });
});

describe('library costs', () => {
  const environment = declareEnvironment({ variables: {} });
  const ipv4 = "ip('192.168.0.1')";
  const ipv6 = "ip('2001:db8:3333:4444:5555:6666:7777:8888')";
  const network = "cidr('192.168.0.0/16')";
  test.each([
    ['[1, 2, 3, 4, 5].sum()', 15, 15],
    ['[uint(1), uint(2), uint(3), uint(4), uint(5)].sum()', 20, 20],
    ["[duration('1s'), duration('2s'), duration('3s'), duration('4s'), duration('5s')].max()", 20, 20],
    ['[1, 2, 3, 4, 5].indexOf(3)', 15, 15],
    ["'01234567890123456789012345678901234567890123456789'.indexOf('123')", 5, 5],
    ["url('https:://kubernetes.io/').getScheme()", 4, 4],
    ["url('https:://kubernetes.io/') == url('https:://kubernetes.io/')", 7, 9],
    ["url('https:://kubernetes.io/') == url('http://x.b')", 5, 5],
    [ipv4, 2, 2],
    [ipv6, 4, 4],
    [`${ipv4}.family()`, 3, 3],
    [`${ipv6}.isLoopback()`, 5, 5],
    [`${ipv4} == ${ipv4}`, 5, 5],
    ["ip.isCanonical('192.168.0.1')", 3, 3],
    ["ip.isCanonical('2001:db8:3333:4444:5555:6666:7777:8888')", 8, 8],
    [network, 2, 2],
    [`${network}.ip()`, 3, 3],
    [`${network}.masked()`, 3, 3],
    [`${network}.containsCIDR('192.0.0.0/30')`, 7, 11],
    [`${network}.containsIP('192.0.0.1')`, 4, 7],
    [`${network}.containsIP('192.169.0.1')`, 5, 8],
    ["quantity('200M') == quantity('200M')", 3, 3],
    ['[[1, 2], [3]].flatten(1) == [1, 2, 3]', 54, 54],
    ['[[1, 2], [3, 4, 5]].flatten() == [1, 2, 3, 4, 5]', 54, 54],
    ['[1, 1, 1].distinct() == [1]', 50, 50],
    ["['hello', 'hello'].distinct() == ['hello']", 40, 40],
    ['[2, 3, 1].sort() == [1, 2, 3]', 50, 50],
    ["['b', 'a', 'b', 'a', 'c', 'c'].sort() == ['a', 'a', 'b', 'b', 'c', 'c']", 107, 108],
    ["[{'x': 4}, {'x': 3}].sortBy(m, m['x']) == [{'x': 3}, {'x': 4}]", 211, 211],
  ])('%s', (source, cost, estimated) => {
    const program = compile(source, environment, { foldLiterals: false });
    expect(program.tryEvaluate({}).cost).toBe(cost);
    expect(program.estimateCost().max).toBe(estimated);
  });
});
