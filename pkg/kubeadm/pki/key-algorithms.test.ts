import { createPrivateKey } from 'node:crypto';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createCa } from '../../pki/certificates.ts';
import { parseCluster } from '../cluster/session.ts';
import { clusterText } from '../config/print.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { createFixture, nodeOf, settingsOf, startMs, type NodeFixture } from '../testing/fixture.ts';
import { caSpecs, ensureCa, type CaSpec } from './certificates.ts';
import { componentKeyAlgorithm } from './key-algorithms.ts';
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
  ['scheduler', '', 'ec'],
  ['admin', 'encryptionAlgorithm: ECDSA-P256', 'ec'],
  ['admin', 'featureGates: {PublicKeysECDSA: true}', 'ec'],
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

test('components get RSA keys if a file asks for them, or if the CA has one', async () => {
  const ecdsaCa = await createCa('kubernetes', 0, startMs);
  const rsaCa = await createCa('kubernetes', 0, startMs, 'RSA-2048');
  const { cluster } = configured('encryptionAlgorithm: RSA-2048');
  const stored = parseCluster(clusterText(cluster));
  expect(componentKeyAlgorithm(cluster, ecdsaCa)).toBe('RSA-2048');
  expect(componentKeyAlgorithm(stored, rsaCa)).toBe('RSA-2048');
  expect(componentKeyAlgorithm(stored, ecdsaCa)).toBe('ECDSA-P256');
}, 60_000);
