import {
  defaultKubernetesVersion,
  findKubernetesVersion,
  gitVersionOf,
  majorMinorOf,
  nearestKubernetesVersion,
  newestKubernetesVersion,
  unrecordedVersion,
  versionRangeText,
  type KubernetesVersion,
} from '../../base/kubernetes-version.ts';
import type { ClusterConfiguration } from './kinds.ts';
import { KubeadmError } from './kubeadm-error.ts';

/** Whether the text leaves the choice of the version to kubeadm. */
export const isVersionLabel = (text: string): boolean => /^((stable|latest)(-1)?)?$/.test(text);

/** Whether the text selects the default version. */
export const isDefaultLabel = (text: string): boolean => /^(stable(-1)?)?$/.test(text);

/**
 * Returns the release that kubeadm deploys for a version or a label. Every patch release of a supported minor version
 * resolves to the one that this build follows.
 */
export function resolveVersion(requested: string): string {
  if (/^latest(-1)?$/.test(requested)) return gitVersionOf(newestKubernetesVersion);
  if (isDefaultLabel(requested)) return gitVersionOf(defaultKubernetesVersion);
  const plain = requested.replace(/^(stable|latest)-/, '');
  const version = findKubernetesVersion(plain);
  if (version !== undefined) return gitVersionOf(version);
  const majorMinor = majorMinorOf(plain);
  throw new KubeadmError(
    'bad-input',
    majorMinor === undefined
      ? `version "${requested}" doesn't match patterns for neither semantic version nor labels (stable, latest, ...)`
      : `this kubeadm supports only the minor versions ${versionRangeText}, not ${requested}; use the nearest, ${nearestKubernetesVersion(majorMinor)}, or the kubeadm of that release`,
  );
}

/** Returns the version that a cluster's components run as. */
export function versionOf({ kubernetesVersion }: Pick<ClusterConfiguration, 'kubernetesVersion'>): KubernetesVersion {
  return findKubernetesVersion(kubernetesVersion) ?? unrecordedVersion;
}
