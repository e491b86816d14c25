/**
 * New keys have the configuration's `encryptionAlgorithm`, which defaults to RSA-2048. With that default, 2.4.0 and
 * earlier releases gave ECDSA keys to the CAs and the components.
 */
import { defaultEncryptionAlgorithm } from '../config/defaults.ts';
import { algorithmIsGiven, type ClusterConfiguration, type EncryptionAlgorithm } from '../config/kinds.ts';

/** Returns the algorithm that those releases chose for a CA or a component. */
export function formerKeyAlgorithm(cluster: ClusterConfiguration): EncryptionAlgorithm {
  const isDefault = cluster.encryptionAlgorithm === defaultEncryptionAlgorithm && cluster[algorithmIsGiven] !== true;
  return isDefault ? 'ECDSA-P256' : cluster.encryptionAlgorithm;
}
