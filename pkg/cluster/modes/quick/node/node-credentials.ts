import { readFile } from 'node:fs/promises';
import type { ApiClient } from '../../../../client/api-client.ts';
import type { Identity } from '../../../../embedded/identity.ts';
import { nodeNetworkRules } from '../../../../kubeadm/cluster/node-daemons.ts';
import { kubeadmPaths } from '../../../../kubeadm/config/constants.ts';
import { NodeFiles } from '../../../../kubeadm/node/files.ts';
import type { KeyPair } from '../../../../pki/certificates.ts';

/** The kubeconfig file of each component of a node. */
export type NodeKubeconfigs = Readonly<Record<'kubelet' | 'kube-proxy' | 'node-network', string>>;

const files: NodeKubeconfigs = {
  kubelet: kubeadmPaths.kubeletConf,
  'kube-proxy': '/etc/kubernetes/kube-proxy.conf',
  'node-network': '/etc/kubernetes/node-network.conf',
};
const networkUser = 'system:node-network';
const base64 = (text: string): string => Buffer.from(text).toString('base64');

/**
 * Returns the kubeconfig with which a node joins. It has one context for each component, with the permissions that the
 * component has in a kubeadm cluster. The kubelet's context is the current one.
 */
export async function nodeKubeconfig(identity: Identity, server: string, nodeName: string): Promise<string> {
  const pairs = Object.entries({
    kubelet: await identity.issue(`system:node:${nodeName}`, 'system:nodes'),
    'kube-proxy': await identity.issue('system:kube-proxy'),
    'node-network': await identity.issue(networkUser),
  });
  const contexts = pairs.map(([name]) => `  - {name: ${name}, context: {cluster: kubernetes, user: ${name}}}\n`);
  const users = pairs.map(
    ([name, { certPem, keyPem }]) =>
      `  - name: ${name}\n    user:\n      client-certificate-data: ${base64(certPem)}\n      client-key-data: ${base64(keyPem)}\n`,
  );
  return `apiVersion: v1
kind: Config
clusters:
  - name: kubernetes
    cluster:
      certificate-authority-data: ${base64(identity.ca.certPem)}
      server: ${server}
current-context: kubelet
contexts:
${contexts.join('')}users:
${users.join('')}`;
}

/**
 * Writes one file for each context of a node's kubeconfig. Any other kubeconfig is used by all components unchanged.
 */
export async function splitKubeconfig(file: string, disk = new NodeFiles()): Promise<NodeKubeconfigs> {
  const text = await readFile(file, 'utf8');
  const current = /^current-context: kubelet$/m;
  if (!current.test(text) || !Object.keys(files).every((name) => text.includes(`name: ${name}`)))
    return { kubelet: file, 'kube-proxy': file, 'node-network': file };
  const others = Object.entries(files).filter(([, target]) => target !== file);
  await Promise.all(
    others.map(([name, target]) => disk.write(target, text.replace(current, `current-context: ${name}`))),
  );
  return files;
}

/**
 * Creates the RBAC role of node-network, or updates that of a restored cluster. The other roles are built in.
 */
export async function grantNodeNetwork(client: Pick<ApiClient, 'raw'>): Promise<void> {
  const apiGroup = 'rbac.authorization.k8s.io';
  const metadata = { name: networkUser };
  const objects = {
    clusterroles: { metadata, rules: nodeNetworkRules },
    clusterrolebindings: {
      metadata,
      roleRef: { apiGroup, kind: 'ClusterRole', name: networkUser },
      subjects: [{ apiGroup, kind: 'User', name: networkUser }],
    },
  };
  for (const [resource, object] of Object.entries(objects))
    await client.raw('PUT', `/apis/${apiGroup}/v1/${resource}/${networkUser}`, object);
}

/** Returns the CA that `coxswain reset` has left on the node, if there is one. */
export async function readExistingCa(disk = new NodeFiles()): Promise<KeyPair | undefined> {
  const certPem = await disk.readIfExists(`${kubeadmPaths.pki}/ca.crt`);
  const keyPem = await disk.readIfExists(`${kubeadmPaths.pki}/ca.key`);
  return certPem === undefined || keyPem === undefined ? undefined : { certPem, keyPem };
}
