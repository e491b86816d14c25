import { existsSync, mkdirSync, readFileSync, renameSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { createCa, type KeyPair } from '../../base/pki/certificates.ts';
import { withKeptCa } from './keep-ca.ts';

const dayMs = 86_400_000;
let root: string;
let pki: string;

function writeCa({ certPem, keyPem }: KeyPair): void {
  writeFileSync(`${pki}/ca.crt`, certPem);
  writeFileSync(`${pki}/ca.key`, keyPem);
}

const reset = (): Promise<void> => withKeptCa(root, () => rm(path.join(root, 'nodes'), { recursive: true }));

beforeEach(async () => {
  root = temporaryDirectory('keep-ca-');
  pki = path.join(root, 'nodes/m-k8s/etc/upper/kubernetes/pki');
  mkdirSync(pki, { recursive: true });
  writeFileSync(path.join(root, 'nodes.json'), JSON.stringify([{ name: 'm-k8s', ip: '192.0.2.10' }]));
  writeCa(await createCa('kubernetes', Date.now() - dayMs, Date.now() + dayMs));
});

test('the empty disk gets the CA, with a private key file', async () => {
  const key = readFileSync(`${pki}/ca.key`, 'utf8');
  await reset();
  expect(readFileSync(`${pki}/ca.key`, 'utf8')).toBe(key);
  expect(statSync(`${pki}/ca.key`).mode & 0o777).toBe(0o600);
});

test.each<[string, () => Promise<void> | void]>([
  ['is damaged', () => writeFileSync(`${pki}/ca.key`, '')],
  ['has expired', async () => writeCa(await createCa('kubernetes', Date.now() - 2 * dayMs, Date.now() - dayMs))],
  [
    'is a link to files of the host',
    () => {
      renameSync(pki, path.join(root, 'host'));
      symlinkSync(path.join(root, 'host'), pki);
    },
  ],
])('a CA that %s is not kept', async (_, change) => {
  await change();
  await reset();
  expect(existsSync(pki)).toBe(false);
});
