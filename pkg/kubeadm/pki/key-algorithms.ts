/**
 * Chooses the algorithm of each new key. `encryptionAlgorithm` defaults to RSA-2048, as in upstream, but the 16 RSA keys
 * of a control plane would take longer than the rest of `kubeadm init`. So the default applies only to the keys that
 * other programs use: those in users' kubeconfigs, and the one that signs service account tokens. The CAs and the
 * components get ECDSA keys. An algorithm in a configuration file applies to all keys.
 */
import { firstCertificate } from '../../base/crypto/parse-certificates.ts';
import type { KeyPair } from '../../pki/certificates.ts';
import { defaultEncryptionAlgorithm } from '../config/defaults.ts';
import { algorithmIsGiven, type ClusterConfiguration, type EncryptionAlgorithm } from '../config/kinds.ts';

const fastAlgorithm = 'ECDSA-P256';

function hasDefaultAlgorithm(cluster: ClusterConfiguration): boolean {
  return cluster.encryptionAlgorithm === defaultEncryptionAlgorithm && cluster[algorithmIsGiven] !== true;
}

export function caKeyAlgorithm(cluster: ClusterConfiguration): EncryptionAlgorithm {
  return hasDefaultAlgorithm(cluster) ? fastAlgorithm : cluster.encryptionAlgorithm;
}

/** The ConfigMap kubeadm-config does not record whether the user has chosen RSA-2048, but the CA's key shows it. */
export function componentKeyAlgorithm(cluster: ClusterConfiguration, ca: KeyPair): EncryptionAlgorithm {
  if (hasDefaultAlgorithm(cluster) && firstCertificate(ca.certPem).publicKey.type !== 'rsa') return fastAlgorithm;
  return cluster.encryptionAlgorithm;
}
