import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { generateKeysSync } from '../../base/pki/keys.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { NodeFiles } from '../node/files.ts';
import { claimEarlyKeys, prepareKeys, takeKeys } from './prepared-keys.ts';

const { privateKey } = generateKeysSync('RSA-2048');
const pem = privateKey.export({ format: 'pem', type: 'pkcs8' }).toString();

async function nodeWith(earlyKeys: string) {
  const files = new NodeFiles(temporaryDirectory('early-keys-'));
  await files.write(kubeadmPaths.earlyKeys, earlyKeys);
  return files;
}

async function twoKeys(files: NodeFiles, encryptionAlgorithm = 'RSA-2048') {
  const cluster = { encryptionAlgorithm } as ClusterConfiguration;
  prepareKeys(cluster, 2, await claimEarlyKeys(cluster, files));
  const pairs = [await takeKeys(cluster), await takeKeys(cluster)];
  return pairs.map((pair) => pair.privateKey);
}

test('an early key is used for one certificate of one cluster', async () => {
  const files = await nodeWith(pem);
  const keys = [...(await twoKeys(files)), ...(await twoKeys(files))];
  expect(keys.map((key) => key.equals(privateKey))).toEqual([true, false, false, false]);
});

test('a cluster with another algorithm discards the early keys', async () => {
  const files = await nodeWith(pem);
  const keys = await twoKeys(files, 'ECDSA-P256');
  expect(keys.map((key) => key.asymmetricKeyType)).toEqual(['ec', 'ec']);
  expect(files.exists(kubeadmPaths.earlyKeys)).toBe(false);
});

test('a truncated key is replaced', async () => {
  const keys = await twoKeys(await nodeWith(pem + pem.slice(0, 200)));
  expect(keys.map((key) => key.equals(privateKey))).toEqual([true, false]);
});
