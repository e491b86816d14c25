import { SecretValues } from './secret-values.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');

function valuesOf(data: Readonly<Record<string, string>>, type?: string): SecretValues {
  const values = new SecretValues();
  const encoded = Object.entries(data).map(([key, value]) => [key, base64(value)] as const);
  values.addSecret({ type, data: Object.fromEntries(encoded) });
  return values;
}

const password = 'p&ss "wörd"/1!';

test.each([
  ['as it is', password],
  ['in JSON', 'p&ss \\"wörd\\"/1!'],
  ["in Go's JSON", 'p\\u0026ss \\"wörd\\"/1!'],
  ['in a URL', encodeURIComponent(password)],
  ['in a form', 'p%26ss+%22w%C3%B6rd%22%2F1%21'],
  ['in base64', base64(password)],
])('hides a value %s', (_, form) => {
  expect(valuesOf({ password }).redact(`login with ${form} failed`)).toBe('login with [redacted] failed');
});

test.each(['al', 'bob', 'dave'])('hides the password of %s in a header for basic authentication', (user) => {
  const header = base64(`${user}:${password}`);
  const rest = valuesOf({ password }).redact(header).replace('[redacted]', '');
  expect(rest.length).toBeLessThan(header.length - password.length);
});

test.each([
  ['a line break at its end', 'hunter2\n'],
  ['a URL', 'postgres://app:hunter2@db/shop'],
  ['a URL with escapes', 'postgres://app:hunter%32@db/shop'],
  ['a connection string', 'Server=db;Pwd=hunter2;Database=shop'],
  ['a YAML file', 'db:\n  password: "hunter2"\n'],
  ["Docker's logins", '{"auths":{"a":{"password":"first"},"b":{"password":"hunter2"}}}'],
])('hides the password from a value with %s', (_, value) => {
  expect(valuesOf({ value }).redact('got hunter2.')).toBe('got [redacted].');
});

test('leaves no part of values that overlap', () => {
  const values = valuesOf({ first: 'abc-1234', second: '1234-xyz', third: 'abc-12' });
  expect(values.redact('<abc-1234-xyz>')).toBe('<[redacted]>');
});

test('hides a word or a number only where it stands alone', () => {
  const values = valuesOf({ user: 'postgres', port: '5432' });
  expect(values.redact('postgres at postgresql:5432, 0.154329 s')).toBe(
    '[redacted] at postgresql:[redacted], 0.154329 s',
  );
  expect(values.redact('mysql -ppostgres')).toBe('mysql -p[redacted]');
});

test('keeps short values, constants, and the public keys of tokens', () => {
  expect(valuesOf({ count: '1', isSecure: 'true' }).redact('1 is true')).toBe('1 is true');
  const token = valuesOf({ namespace: 'default', token: 'a.b.c' }, 'kubernetes.io/service-account-token');
  expect(token.redact('default has a.b.c')).toBe('default has [redacted]');
});
