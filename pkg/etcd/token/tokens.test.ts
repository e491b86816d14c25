import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { SeededRandom } from '../../base/random.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { JwtTokens } from './jwt-tokens.ts';
import { hashPassword, passwordMatches } from './passwords.ts';
import { SimpleTokens } from './simple-tokens.ts';
import { createTokens } from './token-options.ts';

describe('simple tokens', () => {
  const make = (): { readonly clock: VirtualClock; readonly tokens: SimpleTokens } => {
    const clock = new VirtualClock(1000);
    return { clock, tokens: new SimpleTokens(clock, new SeededRandom(1), 300_000) };
  };
  test('are valid while they are used, and expire otherwise', () => {
    const { clock, tokens } = make();
    tokens.opened('abcdefghijklmnop.7', 'u');
    for (let i = 0; i < 3; i++) {
      clock.advance(200_000);
      expect(tokens.verify('abcdefghijklmnop.7', 4)).toEqual({ username: 'u', revision: 4 });
    }
    clock.advance(300_000);
    expect(tokens.verify('abcdefghijklmnop.7', 4)).toBeUndefined();
  });
  test('contain the index of the entry that must be applied first', () => {
    const { tokens } = make();
    expect(tokens.indexOf('abcdefghijklmnop.7')).toBe(7);
    tokens.opened('abcdefghijklmnop.7', 'u');
    expect([tokens.indexOf('abcdefghijklmnop.7'), tokens.indexOf('made up'), tokens.verify('made up', 1)]).toEqual([
      0,
      0,
      undefined,
    ]);
  });
  test('are invalidated with their user, and when auth is disabled', () => {
    const { tokens } = make();
    for (const name of ['u', 'v']) tokens.opened(`token of ${name}`, name);
    tokens.closed('u');
    expect([tokens.verify('token of u', 1), tokens.verify('token of v', 1)?.username]).toEqual([undefined, 'v']);
    tokens.closedAll();
    expect(tokens.verify('token of v', 1)).toBeUndefined();
  });
  test('begin with sixteen random letters', () => {
    const { tokens } = make();
    const prefixes = Array.from({ length: 50 }, () => tokens.newPrefix());
    expect(prefixes.every((prefix) => /^[A-Za-z0-9]{16}$/.test(prefix)) && new Set(prefixes).size === 50).toBe(true);
  });
});

describe('JWT', () => {
  const clock = new VirtualClock(1_000_000);
  const rsa = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const ec = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const pem = (text: string): Buffer => Buffer.from(text);
  test.each([
    ['RS256', rsa],
    ['PS384', rsa],
    ['ES256', ec],
  ] as const)('%s: signed by one member and accepted by all until it expires', async (method, keys) => {
    const signing = new JwtTokens(
      { method, privateKey: pem(keys.privateKey), publicKey: undefined, ttlMs: 60_000 },
      clock,
    );
    const verifying = new JwtTokens(
      { method, privateKey: undefined, publicKey: pem(keys.publicKey), ttlMs: 60_000 },
      clock,
    );
    const token = await signing.issue('u', 5);
    expect(verifying.verify(token)).toEqual({ username: 'u', revision: 5 });
    await expect(verifying.issue('u', 5)).rejects.toThrow('verify-only');
    const [header, , signature] = token.split('.');
    const forged = Buffer.from(JSON.stringify({ username: 'root', revision: 5, exp: 9e9 })).toString('base64url');
    expect(verifying.verify(`${header}.${forged}.${signature}`)).toBeUndefined();
    clock.advance(60_000);
    expect(verifying.verify(token)).toBeUndefined();
  });
  test('rejects a token with another algorithm, or none', async () => {
    const hmac = new JwtTokens(
      { method: 'HS256', privateKey: pem(rsa.publicKey), publicKey: undefined, ttlMs: 60_000 },
      clock,
    );
    const signed = new JwtTokens(
      { method: 'RS256', privateKey: undefined, publicKey: pem(rsa.publicKey), ttlMs: 60_000 },
      clock,
    );
    expect(signed.verify(await hmac.issue('root', 1))).toBeUndefined();
    const none = `${Buffer.from('{"alg":"none"}').toString('base64url')}.${Buffer.from('{"username":"root","revision":1,"exp":9e9}').toString('base64url')}.`;
    expect(signed.verify(none)).toBeUndefined();
  });
  test('checks the options at startup', () => {
    const directory = temporaryDirectory('jwt-');
    const key = path.join(directory, 'key.pem');
    writeFileSync(key, rsa.privateKey);
    const create = (authToken: string) => () => createTokens({ authToken, simpleTtlMs: 1 }, clock, new SeededRandom(1));
    expect(create(`jwt,priv-key=${key},sign-method=RS256,ttl=10m`)).not.toThrow();
    expect(create(`jwt,priv-key=${key},sign-method=ES256`)).toThrow('needs a key of type ec');
    expect(create(`jwt,priv-key=${key}`)).toThrow('sign-method');
    expect(create('jwt,sign-method=RS256')).toThrow('priv-key');
    expect(create(`jwt,priv-key=${directory}/none,sign-method=RS256`)).toThrow('cannot read');
    expect(create('jwt,what=ever')).toThrow('"what=ever"');
    expect(create('cookie')).toThrow('must be simple or jwt');
  });
});

test('a password matches only its own hash', async () => {
  const hash = await hashPassword('s3cret', 4);
  expect(await passwordMatches('s3cret', hash)).toBe(true);
  expect(await passwordMatches('s3cretx', hash)).toBe(false);
  expect(await passwordMatches('', '')).toBe(false);
});
