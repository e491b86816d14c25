import { readFile } from 'node:fs/promises';
import type { JsonObject } from '../../base/json.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { clusterRoles } from '../../client/resources.ts';
import type { Identity } from '../../libraries/embedded/identity.ts';
import { nodeNetworkRules } from '../../kubeadm/cluster/node-daemons.ts';
import { bindingObject, rbacGroup, roleObject } from '../../kubeadm/cluster/rbac-objects.ts';
import { componentImage, kubeadmPaths } from '../../kubeadm/config/constants.ts';
import { ensure } from '../../kubeadm/connections/api.ts';
import { NodeFiles } from '../../kubeadm/node/files.ts';
import type { KeyPair } from '../../base/pki/certificates.ts';

/** The kubeconfig file of each component of a node. */
export type NodeKubeconfigs = Readonly<Record<'kubelet' | 'kube-proxy' | 'node-network', string>>;

const files: NodeKubeconfigs = {
  kubelet: kubeadmPaths.kubeletConf,
  'kube-proxy': '/etc/kubernetes/kube-proxy.conf',
  'node-network': '/etc/kubernetes/node-network.conf',
};
const networkUser = 'system:node-network';
const buildAnnotation = 'coxswain.local/add-ons';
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
 * Returns the role of node-network and its binding. The other components' roles are built in. With a version, the role
 * also records that all add-ons are those of this build.
 */
export function nodeNetworkRbac(kubernetesVersion?: KubernetesVersion): readonly JsonObject[] {
  const metadata = { name: networkUser };
  const annotations = kubernetesVersion && { [buildAnnotation]: componentImage(kubernetesVersion) };
  return [
    roleObject({ ...metadata, annotations }, nodeNetworkRules),
    bindingObject(metadata, networkUser, [{ apiGroup: rbacGroup, kind: 'User', name: networkUser }]),
  ];
}

export async function grantNodeNetwork(client: ApiClient, kubernetesVersion: KubernetesVersion): Promise<void> {
  for (const object of nodeNetworkRbac(kubernetesVersion)) await ensure(client, object);
}

export async function readRecordedBuild(client: ApiClient): Promise<string | undefined> {
  const role = await readOrUndefined(client.get(clusterRoles, { name: networkUser }));
  return role?.metadata.annotations?.[buildAnnotation];
}

/** Returns the CA that `coxswain reset` has left on the node, if there is one. */
export async function readExistingCa(disk = new NodeFiles()): Promise<KeyPair | undefined> {
  const certPem = await disk.readIfExists(`${kubeadmPaths.pki}/ca.crt`);
  const keyPem = await disk.readIfExists(`${kubeadmPaths.pki}/ca.key`);
  return certPem === undefined || keyPem === undefined ? undefined : { certPem, keyPem };
}
