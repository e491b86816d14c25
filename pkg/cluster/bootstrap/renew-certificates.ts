import { X509Certificate } from 'node:crypto';
import { errorMessage } from '../../base/errors.ts';
import { ClusterError } from '../cluster-error.ts';
import type { ClusterNode } from '../node.ts';

/** A certificate of kubeadm's is good for a year, and an upgrade renews it. */
const renewBeforeDays = 30;

/** Lists the certificates of a folder that end soon, in a shell. Each counts: one may be somebody's own, with another life. */
export function endingSoon(folder: string, seconds: number): string {
  return `find ${folder} -name '*.crt' ! -name '*ca.crt' | while read -r file; do
  openssl x509 -checkend ${seconds} -noout -in "$file" > /dev/null || echo "$file"
done`;
}

const folder = '/etc/kubernetes/pki';

/** As above, where files can be read without a process: ten of them would hold up each boot. */
async function isEndingSoon(control: ClusterNode, seconds: number): Promise<boolean> {
  const names = (await control.listFiles?.(folder)) ?? [];
  const own = names.filter((name) => name.endsWith('.crt') && !name.endsWith('ca.crt'));
  const texts = await Promise.all(own.map((name) => control.readFile(`${folder}/${name}`)));
  return texts.some((text) => Date.parse(new X509Certificate(text).validTo) < Date.now() + seconds * 1000);
}

/**
 * Renews the certificates of a control-plane machine that is started again shortly before they end, or after: it may
 * have slept for months. What runs already reads them after a restart of its container.
 */
export async function renewIfExpiring(control: ClusterNode): Promise<void> {
  const seconds = renewBeforeDays * 86_400;
  // A file that is no certificate is left to openssl, which names it.
  if (control.listFiles !== undefined && !(await isEndingSoon(control, seconds).catch(() => true))) return;
  const script = `[ -n "$(${endingSoon(folder, seconds)})" ] || exit 0
kubeadm certs renew all && crictl ps -q --name '^(etcd.*|kube-apiserver|kube-controller-manager|kube-scheduler)$' | xargs -r crictl stop`;
  const { code, stdout, stderr } = await control.exec(['sh', '-c', script]);
  if (code !== 0)
    throw new ClusterError(
      'command-failed',
      `the certificates of ${control.name} end within ${renewBeforeDays} days and could not be renewed: ${stderr.trim() || stdout.trim()}`,
      `run "kubeadm certs renew all" on ${control.name} ("coxswain shell ${control.name}")`,
    );
}

const readIfThere = (node: ClusterNode, file: string): Promise<string | undefined> =>
  node.readFile(file).catch(() => undefined);

/** Renews the certificates of further control-plane nodes. Until then etcd has no quorum, and no API server answers. */
export async function renewControlPlanes(nodes: readonly ClusterNode[]): Promise<void> {
  await Promise.all(
    nodes.map(async (node) => {
      if ((await readIfThere(node, '/etc/kubernetes/admin.conf')) !== undefined) await renewIfExpiring(node);
    }),
  );
}

const kubeletPki = '/var/lib/kubelet/pki';
const kubeletPair = `${kubeletPki}/kubelet-client-current.pem`;
const dayMs = 86_400_000;

function expiryMs(pem: string): number {
  try {
    return Date.parse(new X509Certificate(pem).validTo);
  } catch {
    // A damaged file is as unusable as an expired one.
    return 0;
  }
}

/**
 * Issues new client certificates to kubelets whose own expire within 30 days, and restarts those kubelets. A kubelet
 * rotates its certificate only while that is still valid.
 */
export async function renewKubelets(nodes: readonly ClusterNode[], control: ClusterNode, nowMs: number): Promise<void> {
  await Promise.all(
    nodes.map(async (node) => {
      // A node that has not joined yet has none.
      const current = await readIfThere(node, kubeletPair);
      if (current === undefined || expiryMs(current) >= nowMs + renewBeforeDays * dayMs) return;
      await renewKubelet(node, control, nowMs).catch((cause: unknown) => {
        // The kubelet can still rotate it, for example with an external CA.
        if (expiryMs(current) > nowMs) return;
        throw new ClusterError(
          'command-failed',
          `the kubelet's certificate on ${node.name} has expired and could not be renewed: ${errorMessage(cause)}`,
          `write a new /etc/kubernetes/kubelet.conf there with "kubeadm kubeconfig user --org system:nodes --client-name system:node:${node.name}"`,
          { cause },
        );
      });
    }),
  );
}

async function renewKubelet(node: ClusterNode, control: ClusterNode, nowMs: number): Promise<void> {
  const authority = {
    certPem: await control.readFile(`${folder}/ca.crt`),
    keyPem: await control.readFile(`${folder}/ca.key`),
  };
  if (expiryMs(authority.certPem) <= nowMs) throw new Error(`the cluster's CA, ${folder}/ca.crt, has expired too`);
  const { createCertificate } = await import('../../pki/certificates.ts');
  const { certPem, keyPem } = await createCertificate(authority, {
    commonName: `system:node:${node.name}`,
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
