/** Checks for a control plane that the user has changed, or has replaced with `kubeadm reset` and `kubeadm init`. */
import { X509Certificate } from 'node:crypto';
import { advice, coxswain } from '../../../base/advice.ts';
import { attempt } from '../../../base/errors.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { apiPort, hostnameOfNode } from '../../model/contracts/topology.ts';
import { readFileIfExists } from '../../readiness/node-commands.ts';

/**
 * Returns the name that clients on the host must expect in the API server's certificate, if it lacks the address at
 * which they reach the server. kubeadm always includes this name.
 */
export async function tlsServerName(control: ClusterNode): Promise<string | undefined> {
  const pem = await readFileIfExists(control, '/etc/kubernetes/pki/apiserver.crt');
  const certificate = pem === undefined ? undefined : attempt(() => new X509Certificate(pem));
  if (certificate === undefined || certificate.checkIP('127.0.0.1') !== undefined) return undefined;
  return certificate.checkHost('kubernetes');
}

/** Throws if the API server does not listen on the port that the host forwards. */
export async function requireForwardedPort(control: ClusterNode): Promise<void> {
  const manifestFile = '/etc/kubernetes/manifests/kube-apiserver.yaml';
  const port = (await readFileIfExists(control, manifestFile))?.match(/^\s*- --secure-port=(\d+)/m)?.[1];
  if (port === undefined || Number(port) === apiPort) return;
  throw new ClusterError(
    'boot-failed',
    `the API server on ${hostnameOfNode(control)} listens on port ${port}, but the host reaches only port ${apiPort}`,
    `correct --secure-port in ${manifestFile}, or reset the node and run "kubeadm init" without --apiserver-bind-port`,
  );
}

/** During a rotation, a node trusts several CAs. */
async function trustedAuthorities(node: ClusterNode): Promise<readonly string[]> {
  const bundle = await readFileIfExists(node, '/etc/kubernetes/pki/ca.crt');
  const pems = bundle?.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  // A renewed CA keeps its key.
  const publicKey = (pem: string): string =>
    String(new X509Certificate(pem).publicKey.export({ type: 'spki', format: 'pem' }));
  return pems.flatMap((pem) => attempt(() => publicKey(pem)) ?? []);
}

/** Throws if nodes have joined a control plane that no longer exists. They would never register. */
export async function requireNoStaleNodes(control: ClusterNode, others: readonly ClusterNode[]): Promise<void> {
  if (others.length === 0) return;
  const clusterKeys = await trustedAuthorities(control);
  if (clusterKeys.length === 0) return;
  const staleNames: string[] = [];
  for (const node of others) {
    const nodeKeys = await trustedAuthorities(node);
    if (nodeKeys.length > 0 && !nodeKeys.some((key) => clusterKeys.includes(key)))
      staleNames.push(hostnameOfNode(node));
  }
  if (staleNames.length === 0) return;
  throw new ClusterError(
    'boot-failed',
    `${hostnameOfNode(control)} has a new CA, and these nodes still belong to the former cluster: ${staleNames.join(', ')}`,
    advice`run ${coxswain('shell', 'NODE', '--', 'kubeadm', 'reset', '--force')} for each of them, and then ${coxswain('start')}, which joins them`,
  );
}
