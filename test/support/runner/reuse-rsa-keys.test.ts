import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import { generateKeys, privateKeyPem } from '../../../pkg/base/pki/keys.ts';

test('a test file never gets the same RSA key twice', async () => {
  const concurrentPairs = await Promise.all([generateKeys('RSA-2048'), generateKeys('RSA-2048')]);
  const synchronousPair = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const pairs = [...concurrentPairs, synchronousPair, await generateKeys('RSA-2048')];
  expect(new Set(pairs.map(({ privateKey }) => privateKeyPem(privateKey))).size).toBe(4);
});

test.each([
  { options: { modulusLength: 1024 }, details: { modulusLength: 1024, publicExponent: 65537n } },
  { options: { modulusLength: 2048, publicExponent: 3 }, details: { modulusLength: 2048, publicExponent: 3n } },
])('a key with $options is generated as requested', ({ options, details }) => {
  const keyPem = privateKeyPem(generateKeyPairSync('rsa', options).privateKey);
  expect(createPrivateKey(keyPem).asymmetricKeyDetails).toEqual(details);
});
