import { sign } from 'node:crypto';
import { readTime } from '../api/decode/scalars.ts';
import { parseDay } from '../api/legacy-tokens.ts';
import { parseTime } from '../api/meta/time.ts';
import { generateKeysSync } from '../base/pki/keys.ts';
import { responseOf } from './admission/webhook/review.ts';
import { hasSigned } from './authentication/token-signature.ts';
import { logQuery } from './streams/pod-location.ts';
import { nodeTarget } from './streams/proxy-target.ts';

/** Input that JavaScript's parsers accept, or read differently, and Go's do not. */

test.each([
  ['2024-02-29T01:02:03Z', Date.UTC(2024, 1, 29, 1, 2, 3)],
  ['2024-01-01T01:00:00,5+01:00', Date.UTC(2024, 0, 1) + 500],
  ['2023-02-29T00:00:00Z', undefined],
  ['2024-04-31T00:00:00Z', undefined],
  ['2024-01-01T24:00:00Z', undefined],
  ['2024-01-01T00:00:00', undefined],
  ['2024-01-01 00:00:00Z', undefined],
  ['2024-01-01', undefined],
  ['build 1', undefined],
])('the time %s is %s', (text, ms) => {
  expect(parseTime(text)).toBe(ms);
});

test('a day must exist', () => {
  expect(['2024-02-29', '2024-02-30', undefined].map(parseDay)).toEqual([Date.UTC(2024, 1, 29), undefined, undefined]);
});

test('a zone cannot move a time beyond the year 9999', () => {
  expect(() => readTime('9999-12-31T23:59:59-01:00', false)).toThrow('year out of range');
});

test.each(['0x50', '8e1', ' 80', '80.0'])('the proxy port "%s" is rejected', (port) => {
  expect(() => nodeTarget('192.0.2.1', { scheme: '', name: 'a', port })).toThrow('invalid port');
});

test('a log option keeps all 64 bits, and has no more', () => {
  const query = 'limitBytes=9223372036854775807';
  expect(logQuery(new URLSearchParams(query), 'a')).toBe(query);
  expect(() => logQuery(new URLSearchParams(`${query}000`), 'a')).toThrow('value out of range');
});

test.each(['W10', 'W1_-', 'W10=!'])("a webhook's patch %s is not base64", (patch) => {
  const review = { response: { allowed: true, patch } };
  expect(responseOf(review, '', 'v1beta1', true)).toEqual({ fault: expect.stringContaining('illegal base64 data') });
});

test("a token's signature may not contain other characters than base64", () => {
  const { publicKey, privateKey } = generateKeysSync('ECDSA-P256');
  const signature = sign('sha256', Buffer.from('a.b'), { key: privateKey, dsaEncoding: 'ieee-p1363' });
  const key = publicKey.export({ format: 'jwk' }) as Parameters<typeof hasSigned>[0];
  const token = `a.b.${signature.toString('base64url')}`;
  expect([token, `${token}!`].map((text) => hasSigned(key, text, 'ES256'))).toEqual([true, false]);
});
