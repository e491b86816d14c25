import { createHash, X509Certificate } from 'node:crypto';
import { certificatesIn } from '../pki/certificates.ts';

/**
 * sha256:<hex> of an authority's public key (SubjectPublicKeyInfo), as `kubeadm token create --print-join-command`
 * prints it.
 */
export function publicKeyHash(caPem: string): string {
  return `sha256:${createHash('sha256')
    .update(new X509Certificate(caPem).publicKey.export({ type: 'spki', format: 'der' }))
    .digest('hex')}`;
}

/** The hashes of all CAs in a bundle, which has two while the CA is rotated. */
export function publicKeyHashes(bundlePem: string): readonly string[] {
  return [...new Set(certificatesIn(bundlePem).map((certificate) => publicKeyHash(certificate.toString())))];
}

export interface JoinCommand {
  /** host:port */
  readonly endpoint: string;
  readonly token: string;
  readonly caPem: string;
  /** Present: the machine becomes part of the control plane. */
  readonly certificateKey?: string;
}

/** The words of the command, in groups that stay on one line. */
function parts({ endpoint, token, caPem, certificateKey }: JoinCommand): readonly string[] {
  return [
    `kubeadm join ${endpoint} --token ${token}`,
    ...publicKeyHashes(caPem).map((hash) => `--discovery-token-ca-cert-hash ${hash}`),
    ...(certificateKey === undefined
      ? []
      : [`--control-plane${certificateKey === '' ? '' : ` --certificate-key ${certificateKey}`}`]),
  ];
}

export function joinCommandLine(command: JoinCommand): string {
  return parts(command).join(' ');
}

/** The same for a person to read and copy. */
export function joinCommandLines(command: JoinCommand): string {
  return parts(command).join(' \\\n\t');
}
