import { yamlText } from '../../api/yaml/yaml-text.ts';
import { parseCertificates } from '../../base/crypto/parse-certificates.ts';
import type { JsonObject } from '../../base/json.ts';
import { certifyKeys, type KeyPair } from '../../base/pki/certificates.ts';
import { commonEndpoint, localEndpoint, type ControlPlaneNode } from '../plan/control-plane-node.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import type { NodeFiles } from '../node/files.ts';
import { adminGroup, kubeadmPaths } from '../config/constants.ts';
import { leafLifetime, readCa, type CertificateContext } from './certificates.ts';
import { takeKeys } from './prepared-keys.ts';
import { generateKeys } from '../../base/pki/keys.ts';
import { contextInUse, type CurrentContext } from './kubeconfig-file.ts';

export type KubeconfigCredential =
  | { readonly certificate: KeyPair }
  | { readonly token: string }
  | { readonly certificateFile: string }
  /** An external CA signs the certificate, which is added later. */
  | { readonly keyPem: string };

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** A kubeconfig with one cluster, one user and one context. */
export function kubeconfig(
  clusterName: string,
  server: string,
  caPem: string,
  user: string,
  credential?: KubeconfigCredential,
): string {
  const context = user === '' ? '' : `${user}@${clusterName}`;
  return yamlText({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: clusterName, cluster: { 'certificate-authority-data': base64(caPem), server } }],
    contexts: user === '' ? null : [{ name: context, context: { cluster: clusterName, user } }],
    'current-context': context,
    users: credential === undefined ? null : [{ name: user, user: userEntry(credential) }],
  });
}

function userEntry(credential: KubeconfigCredential): JsonObject {
  if ('token' in credential) return { token: credential.token };
  if ('keyPem' in credential) return { 'client-key-data': base64(credential.keyPem) };
  if ('certificateFile' in credential)
    return { 'client-certificate': credential.certificateFile, 'client-key': credential.certificateFile };
  return {
    'client-certificate-data': base64(credential.certificate.certPem),
    'client-key-data': base64(credential.certificate.keyPem),
  };
}

export interface KubeconfigRow {
  /** The name of the phase. */
  readonly name: 'admin' | 'super-admin' | 'kubelet' | 'controller-manager' | 'scheduler';
  readonly file: string;
  /** Whether to use the control plane endpoint or this node's API server. */
  readonly server: 'common' | 'local';
  readonly user: (node: ControlPlaneNode) => string;
  readonly organizations: readonly string[];
  /** Whether users copy the file to other programs. Otherwise it belongs to a component. */
  readonly isForUser?: true;
  /** Completes the sentence "Renew the ...". Unset for the kubelet, which rotates its own certificate. */
  readonly longName?: string;
}

const embedded = 'certificate embedded in the kubeconfig file for';

export const kubeconfigRows: readonly KubeconfigRow[] = [
  {
    name: 'admin',
    file: kubeadmPaths.adminConf,
    server: 'common',
    user: () => 'kubernetes-admin',
    organizations: [adminGroup],
    isForUser: true,
    longName: `${embedded} the admin to use and for kubeadm itself`,
  },
  {
    name: 'super-admin',
    file: kubeadmPaths.superAdminConf,
    server: 'common',
    user: () => 'kubernetes-super-admin',
    organizations: ['system:masters'],
    isForUser: true,
    longName: `${embedded} the super-admin`,
  },
  {
    name: 'kubelet',
    file: kubeadmPaths.kubeletConf,
    server: 'local',
    user: ({ nodeName }) => `system:node:${nodeName}`,
    organizations: ['system:nodes'],
  },
  {
    name: 'controller-manager',
    file: kubeadmPaths.controllerManagerConf,
    server: 'local',
    user: () => 'system:kube-controller-manager',
    organizations: [],
    longName: `${embedded} the controller manager to use`,
  },
  {
    name: 'scheduler',
    file: kubeadmPaths.schedulerConf,
    server: 'local',
    user: () => 'system:kube-scheduler',
    organizations: [],
    longName: `${embedded} the scheduler manager to use`,
  },
];

/** Returns the path of a kubeconfig in the given directory. */
export function kubeconfigFile(row: KubeconfigRow, directory: string = kubeadmPaths.kubernetes): string {
  return `${directory}${row.file.slice(kubeadmPaths.kubernetes.length)}`;
}

export function serverOf(row: Pick<KubeconfigRow, 'server'>, node: ControlPlaneNode): string {
  return `https://${row.server === 'common' ? commonEndpoint(node) : localEndpoint(node.endpoint)}`;
}

/**
 * Writes the kubeconfig, or keeps an existing one that trusts this cluster's CA, which may point to a load balancer.
 * With an external CA, all kubeconfigs already exist.
 */
export async function ensureKubeconfig(
  row: KubeconfigRow,
  node: ControlPlaneNode,
  context: CertificateContext,
  directory: string = kubeadmPaths.kubernetes,
): Promise<void> {
  const { written } = await beginKubeconfig(row, node, context, directory);
  await written;
}

/** Like `ensureKubeconfig`, but resolves after the checks and the output, while the key is still being generated. */
export async function beginKubeconfig(
  row: KubeconfigRow,
  node: ControlPlaneNode,
  { files, nowMs, printLine }: CertificateContext,
  directory: string,
): Promise<{ readonly written: Promise<void> }> {
  const file = kubeconfigFile(row, directory);
  const server = serverOf(row, node);
  const existing = await files.readIfExists(file);
  if (existing !== undefined) {
    const { cluster } = contextInUse(existing, file);
    if (!(await trustsCa(cluster, `${node.cluster.certificatesDir}/ca.crt`, files)))
      throw new KubeadmError(
        'bad-input',
        `a kubeconfig file "${file}" exists already but has got the wrong CA cert; remove it to regenerate it`,
      );
    if (cluster['server'] !== server)
      printLine(
        `[kubeconfig] WARNING: a kubeconfig file "${file}" exists already but has an unexpected API Server URL: expected: ${server}, got: ${cluster['server'] ?? 'none'}`,
      );
    printLine(`[kubeconfig] Using existing kubeconfig file: "${file}"`);
    return { written: Promise.resolve() };
  }
  const authority = await readCa('ca', node.cluster, files);
  printLine(`[kubeconfig] Writing "${file.slice(file.lastIndexOf('/') + 1)}" kubeconfig file`);
  const { clusterName, encryptionAlgorithm } = node.cluster;
  const user = row.user(node);
  const subject = { commonName: user, organizations: row.organizations };
  const request = { ...subject, usages: ['client auth'], ...leafLifetime(node.cluster, nowMs) } as const;
  // The prepared keys are for the components, which cannot start without them.
  const pendingKeys = row.isForUser === true ? generateKeys(encryptionAlgorithm) : takeKeys(node.cluster);
  const written = pendingKeys.then((keys) => {
    const certificate = certifyKeys(authority, request, keys);
    return files.write(file, kubeconfig(clusterName, server, authority.certPem, user, { certificate }));
  });
  return { written };
}

/** Whether the kubeconfig's first CA is one of the cluster's CAs. The cluster has two during a rotation. */
async function trustsCa(cluster: CurrentContext['cluster'], caFile: string, files: NodeFiles): Promise<boolean> {
  const data = cluster['certificate-authority-data'];
  const file = cluster['certificate-authority'];
  const given =
    data !== undefined
      ? Buffer.from(data, 'base64').toString()
      : file === undefined
        ? undefined
        : await files.readIfExists(file);
  const [first] = parseCertificates(given ?? '');
  const own = parseCertificates(await files.read(caFile));
  return own.some(({ fingerprint256 }) => fingerprint256 === first?.fingerprint256);
}
