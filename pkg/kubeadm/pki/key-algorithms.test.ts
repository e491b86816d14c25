import { createPrivateKey } from 'node:crypto';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { parseCluster } from '../cluster/session.ts';
import { clusterText } from '../config/print.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { createFixture, nodeOf, settingsOf, startMs, type NodeFixture } from '../testing/fixture.ts';
import { caSpecs, ensureCa, ensureCertificates, leafCertificates, type CaSpec } from './certificates.ts';
import { contextInUse } from './kubeconfig-file.ts';
import { ensureKubeconfig, kubeconfigRows } from './kubeconfigs.ts';
import { renewableRows, renewCertificate, type RenewableRow } from './renew.ts';

let fixture: NodeFixture;
beforeEach(() => {
  fixture = createFixture();
});
afterEach(() => fixture.remove());

const configured = (fields: string): ControlPlaneNode =>
  nodeOf(settingsOf(`apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n${fields}`));

async function keyTypeIn(file: string): Promise<string | undefined> {
  const { user } = contextInUse(await fixture.files.read(file), file);
  return createPrivateKey(Buffer.from(user['client-key-data'] ?? '', 'base64')).asymmetricKeyType;
}

test.each([
  ['admin', '', 'rsa'],
  ['super-admin', '', 'rsa'],
  ['scheduler', '', 'rsa'],
  ['admin', 'encryptionAlgorithm: ECDSA-P256', 'ec'],
  ['admin', 'kubernetesVersion: v1.36.2\nfeatureGates: {PublicKeysECDSA: true}', 'ec'],
])(
  '%s.conf with the configuration %j has a key of type %s, also after a renewal',
  async (name, fields, type) => {
    const node = configured(fields);
    const context = { ...fixture.context, nowMs: startMs };
    const row = kubeconfigRows.find((each) => each.name === name)!;
    await ensureCa(caSpecs[0] as CaSpec, node.cluster, context);
    await ensureKubeconfig(row, node, context);
    expect(await keyTypeIn(row.file)).toBe(type);

    const renewable = renewableRows.find((each) => each.name === `${name}.conf`) as RenewableRow;
    expect(await renewCertificate(renewable, parseCluster(clusterText(node.cluster)), context)).toBe('renewed');
    expect(await keyTypeIn(row.file)).toBe(type);
  },
  60_000,
);

test('by default, all keys are RSA-2048, and no two are the same', async () => {
  await ensureCertificates(configured(''), { ...fixture.context, nowMs: startMs });
  const names = ['sa', ...[...caSpecs, ...leafCertificates].map(({ base }) => base)];
  const keys = await Promise.all(names.map((name) => fixture.files.read(`/etc/kubernetes/pki/${name}.key`)));
  for (const key of keys) expect(createPrivateKey(key).asymmetricKeyDetails?.modulusLength).toBe(2048);
  expect(new Set(keys).size).toBe(names.length);
}, 60_000);

test.each([
  ['the default gives a component an RSA key', '', '', 'rsa'],
  ["a renewal keeps a component's ECDSA key type", 'encryptionAlgorithm: ECDSA-P256', '', 'ec'],
  [
    'a renewal follows a file that names RSA',
    'encryptionAlgorithm: ECDSA-P256',
    'encryptionAlgorithm: RSA-2048',
    'rsa',
  ],
])(
  'with an ECDSA CA, %s',
  async (_, atCreation, atRenewal, type) => {
    const context = { ...fixture.context, nowMs: startMs };
    const row = kubeconfigRows.find(({ name }) => name === 'scheduler')!;
    await ensureCa(caSpecs[0] as CaSpec, configured('encryptionAlgorithm: ECDSA-P256').cluster, context);
    await ensureKubeconfig(row, configured(atCreation), context);
    const renewable = renewableRows.find(({ name }) => name === 'scheduler.conf')!;
    await renewCertificate(renewable, configured(atRenewal).cluster, context);
    expect(await keyTypeIn(row.file)).toBe(type);
  },
  60_000,
);
