import { X509Certificate } from 'node:crypto';
import { advice, type Advice, coxswain } from '../../../base/advice.ts';
import { attempt, errorMessage } from '../../../base/errors.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { hasFile, mustExec, readFileIfExists, type NodeCommandOptions } from '../../readiness/node-commands.ts';
import { hostnameOfNode } from '../../model/contracts/topology.ts';

/** kubeadm's certificates are valid for a year, and an upgrade renews them. */
const renewBeforeDays = 30;
const dayMs = 86_400_000;
const pkiDirectory = '/etc/kubernetes/pki';
export const controlPlaneContainers = '^(etcd.*|kube-apiserver|kube-controller-manager|kube-scheduler)$';

/** Checks every certificate except the CAs, because the user may have replaced one with a different validity period. */
async function hasExpiringCertificate(control: ClusterNode, fix: Advice): Promise<boolean> {
  const names =
    (await control.listFiles?.(pkiDirectory)) ??
    // Docker nodes have BusyBox, whose find has no -printf.
    (await mustExec(control, ['find', pkiDirectory], { fix }))
      .split('\n')
      .map((file) => file.slice(pkiDirectory.length + 1));
  const leaves = names.filter((name) => name.endsWith('.crt') && !name.endsWith('ca.crt'));
  const pems = await Promise.all(leaves.map((name) => readFileIfExists(control, `${pkiDirectory}/${name}`)));
  return pems.some((pem) => expiryMs(pem ?? '') < Date.now() + renewBeforeDays * dayMs);
}

/** Stops the containers whose names match a pattern. The kubelet starts them again. */
export async function restartContainers(
  node: ClusterNode,
  pattern: string,
  options: NodeCommandOptions,
): Promise<void> {
  // Just after a boot the runtime may not be up yet, and then it has no containers to restart.
  const { stdout } = await node.exec(['crictl', 'ps', '-q', '--name', pattern]);
  const containers = stdout.split('\n').filter((id) => id !== '');
  if (containers.length > 0) await mustExec(node, ['crictl', 'stop', ...containers], options);
}

/**
 * Renews the certificates of a control-plane node if one has expired or will soon: the cluster may have been stopped
 * for months. The control-plane containers are restarted to load the new certificates.
 */
export async function renewIfExpiring(control: ClusterNode): Promise<void> {
  const fix = advice`run "kubeadm certs renew all" on ${hostnameOfNode(control)} (${coxswain('shell', hostnameOfNode(control))})`;
  if (!(await hasExpiringCertificate(control, fix))) return;
  try {
    await mustExec(control, ['kubeadm', 'certs', 'renew', 'all'], { fix });
    await restartContainers(control, controlPlaneContainers, { fix });
  } catch (cause) {
    throw new ClusterError(
      'command-failed',
      `the certificates of ${hostnameOfNode(control)} expire within ${renewBeforeDays} days and could not be renewed: ${errorMessage(cause)}`,
      fix,
      { cause },
    );
  }
}

/**
 * Renews the certificates of additional control-plane nodes. Until then, etcd has no quorum and no API server is ready.
 */
export async function renewControlPlanes(nodes: readonly ClusterNode[]): Promise<void> {
  await Promise.all(
    nodes.map(async (node) => {
      if (await hasFile(node, '/etc/kubernetes/admin.conf')) await renewIfExpiring(node);
    }),
  );
}

const kubeletPki = '/var/lib/kubelet/pki';
const kubeletPair = `${kubeletPki}/kubelet-client-current.pem`;

function expiryMs(pem: string): number {
  // A damaged file is as unusable as an expired one.
  return attempt(() => Date.parse(new X509Certificate(pem).validTo)) ?? 0;
}

/**
 * Issues new client certificates to kubelets whose certificate expires within 30 days, and restarts them. A kubelet can
 * rotate its certificate only while it is still valid.
 */
export async function renewKubelets(nodes: readonly ClusterNode[], control: ClusterNode, nowMs: number): Promise<void> {
  await Promise.all(
    nodes.map(async (node) => {
      // A node that has not joined yet has no certificate.
      const current = await readFileIfExists(node, kubeletPair);
      if (current === undefined || expiryMs(current) >= nowMs + renewBeforeDays * dayMs) return;
      await renewKubelet(node, control, nowMs).catch((cause: unknown) => {
        // The kubelet can still rotate it, for example with an external CA.
        if (expiryMs(current) > nowMs) return;
        throw new ClusterError(
          'command-failed',
          `the kubelet's certificate on ${hostnameOfNode(node)} has expired and could not be renewed: ${errorMessage(cause)}`,
          `create a new /etc/kubernetes/kubelet.conf on the node with "kubeadm kubeconfig user --org system:nodes --client-name system:node:${hostnameOfNode(node)}"`,
          { cause },
        );
      });
    }),
  );
}

async function renewKubelet(node: ClusterNode, control: ClusterNode, nowMs: number): Promise<void> {
  const authority = {
    certPem: await control.readFile(`${pkiDirectory}/ca.crt`),
    keyPem: await control.readFile(`${pkiDirectory}/ca.key`),
  };
  if (expiryMs(authority.certPem) <= nowMs)
    throw new Error(`the cluster's CA, ${pkiDirectory}/ca.crt, has expired too`);
  const { createCertificate } = await import('../../../base/pki/certificates.ts');
  const { certPem, keyPem } = await createCertificate(authority, {
    commonName: `system:node:${hostnameOfNode(node)}`,
    organizations: ['system:nodes'],
    usages: ['client auth'],
    // The node's clock may be behind.
    notBeforeMs: nowMs - dayMs,
    notAfterMs: Math.min(nowMs + 365 * dayMs, expiryMs(authority.certPem)),
  });
  const stamp = new Date(nowMs).toISOString().slice(0, 19).replace(/\D/g, '-');
  const file = `${kubeletPki}/kubelet-client-${stamp}.pem`;
  await node.writeFile(file, `${certPem.trimEnd()}\n${keyPem}`, 0o600);
  for (const command of [
    ['sync', file],
    ['ln', '-sfn', file, kubeletPair],
    ['systemctl', 'restart', 'kubelet'],
  ]) {
    const { code, stderr } = await node.exec(command);
    if (code !== 0) throw new Error(`${command.join(' ')}: ${stderr.trim()}`);
  }
}
