import { parsePrivateKey } from '../../../base/crypto/parse-keys.ts';
import { defaultEncryptionAlgorithm } from '../../config/defaults.ts';
import type { ClusterConfiguration } from '../../config/kinds.ts';
import { unsetKubeletFields } from '../../config/unset-fields.ts';
import type { Migration, StoredSettings } from './migration.ts';

/**
 * 2.2.0 and earlier releases stored ECDSA-P256 if the user had chosen no algorithm. This replaces it with the current
 * default, so that the upgrade gives the administrators RSA keys. Those releases are recognized by the
 * ConfigMap kubelet-config, in which they left out the unset fields.
 */
async function withoutFormerAlgorithm(
  cluster: ClusterConfiguration,
  { kubelet, files }: StoredSettings,
): Promise<ClusterConfiguration> {
  const isFormerRelease = Object.keys(unsetKubeletFields).some((name) => !(name in kubelet));
  if (cluster.encryptionAlgorithm !== 'ECDSA-P256' || !isFormerRelease) return cluster;
  if (cluster.featureGates?.['PublicKeysECDSA'] === true) return cluster;
  // An algorithm that the user has chosen also applies to this key.
  const tokenKey = await files.readIfExists(`${cluster.certificatesDir}/sa.key`);
  if (tokenKey === undefined || parsePrivateKey(tokenKey).asymmetricKeyType !== 'rsa') return cluster;
  return { ...cluster, encryptionAlgorithm: defaultEncryptionAlgorithm };
}

export const defaultAlgorithm: Migration = { configuration: withoutFormerAlgorithm };
