import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, test } from '@jest/globals';

/** An export as JWK allocates memory while it holds the key's lock, so a garbage collection soon begins inside one. */
const readNewKeys = `
  const { generateKeysSync } = require(process.argv[1]);
  for (let keys = 0; keys < 4; keys++) {
    const { privateKey, publicKey } = generateKeysSync(process.argv[2]);
    const key = keys % 2 === 0 ? privateKey : publicKey;
    for (let reads = 0; reads < 10_000; reads++) key.export({ format: 'jwk' });
  }
`;

test.each(['ECDSA-P256', 'Ed25519', 'RSA-2048'])(
  'a garbage collection during a read of a new %s key does not block the process',
  (algorithm) => {
    const flags = ['--max-semi-space-size=1', '--eval', readNewKeys];
    const { status, signal, stderr } = spawnSync(
      process.execPath,
      [...flags, path.join(__dirname, '../../../pkg/base/pki/keys.ts'), algorithm],
      { encoding: 'utf8', timeout: 120_000, killSignal: 'SIGKILL' },
    );
    expect({ status, signal, stderr }).toMatchObject({ status: 0, signal: null });
  },
);
