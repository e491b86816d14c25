import { createSigningRequest } from '../../base/pki/signing-requests.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import type { NodeFiles } from '../node/files.ts';
import { leafCertificates, neededRows } from './certificates.ts';
import { kubeconfig, kubeconfigFile, kubeconfigRows, serverOf } from './kubeconfigs.ts';

interface RequestContext {
  readonly files: NodeFiles;
  readonly printLine: (line: string) => void;
}

async function rejectExisting(files: NodeFiles, names: readonly string[]): Promise<void> {
  const existing = names.find((name) => files.exists(name));
  if (existing !== undefined)
    throw new KubeadmError(
      'bad-input',
      `${existing} already exists: "kubeadm certs generate-csr" does not overwrite keys; choose other directories with --cert-dir and --kubeconfig-dir`,
    );
}

/** Writes keys and CSRs for an external CA. Each key is next to its CSR, and kubeconfigs have no certificate yet. */
export async function writeSigningRequests(
  node: ControlPlaneNode,
  kubeconfigDirectory: string,
  { files, printLine }: RequestContext,
): Promise<void> {
  const { cluster } = node;
  const rows = neededRows(leafCertificates, cluster);
  await rejectExisting(files, [
    ...rows.map(({ base }) => `${cluster.certificatesDir}/${base}.key`),
    ...kubeconfigRows.map((row) => kubeconfigFile(row, kubeconfigDirectory)),
  ]);
  for (const { base, request } of rows) {
    const { csrPem, keyPem } = await createSigningRequest({
      ...request(node),
      keyAlgorithm: cluster.encryptionAlgorithm,
    });
    const path = `${cluster.certificatesDir}/${base}`;
    await files.write(`${path}.key`, keyPem);
    await files.write(`${path}.csr`, csrPem, 0o644);
    printLine(`${path}.csr`);
  }
  const caPem = (await files.readIfExists(`${cluster.certificatesDir}/ca.crt`)) ?? '';
  for (const row of kubeconfigRows) {
    const user = row.user(node);
    const { csrPem, keyPem } = await createSigningRequest({
      commonName: user,
      organizations: row.organizations,
      keyAlgorithm: cluster.encryptionAlgorithm,
    });
    const file = kubeconfigFile(row, kubeconfigDirectory);
    await files.write(file, kubeconfig(cluster.clusterName, serverOf(row, node), caPem, user, { keyPem }));
    await files.write(`${file}.csr`, csrPem, 0o644);
    printLine(`${file}.csr`);
  }
}
