import { firstCertificate, parseCertificates } from '../../base/crypto/parse-certificates.ts';
import { sha256 } from '../../base/digest.ts';

/** Returns sha256:<hex> of a CA's SubjectPublicKeyInfo, as `kubeadm token create --print-join-command` prints it. */
export function publicKeyHash(caPem: string): string {
  return `sha256:${sha256(firstCertificate(caPem).publicKey.bytes).toString('hex')}`;
}

/** The hashes of all CAs in a bundle, which has two while the CA is rotated. */
export function publicKeyHashes(bundlePem: string): readonly string[] {
  return [...new Set(parseCertificates(bundlePem).map((certificate) => publicKeyHash(certificate.toString())))];
}

export interface JoinCommand {
  /** host:port */
  readonly endpoint: string;
  readonly token: string;
  readonly caPem: string;
  /** If set, the node joins the control plane. */
  readonly certificateKey?: string;
}

/** Returns the parts of the command that each stay on one line. */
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

/** Formats the join command on several lines. */
export function joinCommandLines(command: JoinCommand): string {
  return parts(command).join(' \\\n\t');
}
