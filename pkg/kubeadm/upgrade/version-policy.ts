import { compareSemanticVersions, parseSemanticVersion, type SemanticVersion } from '../../base/semantic-version.ts';
import { resolveVersion } from '../config/load.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import { kubernetesVersion } from '../config/constants.ts';

function parsed(version: string): SemanticVersion {
  const found = parseSemanticVersion(version.replace(/^v/, ''));
  if (found === undefined)
    throw new KubeadmError('bad-input', `"${version}" is not a valid version, such as ${kubernetesVersion}`);
  return found;
}

/** Returns the version to upgrade to. Throws if the version skew policy forbids the upgrade. */
export function upgradeTarget(clusterVersion: string, requested: string): string {
  const own = parsed(kubernetesVersion);
  if (/^v?\d+\.\d+\.\d+/.test(requested) && compareSemanticVersions(parsed(requested), own) > 0)
    throw new KubeadmError(
      'bad-input',
      `Specified version to upgrade to "${requested}" is higher than the kubeadm version "${kubernetesVersion}". Upgrade kubeadm first using the tool you used to install kubeadm`,
    );
  const target = resolveVersion(requested);
  const current = parsed(clusterVersion);
  if (compareSemanticVersions(current, own) > 0)
    throw new KubeadmError(
      'bad-input',
      `the cluster has version ${clusterVersion}, which is newer than ${target}: downgrades are not supported; use the kubeadm of that release`,
    );
  const [major, minor] = current.numbers;
  if (major !== own.numbers[0] || (own.numbers[1] ?? 0n) - (minor ?? 0n) > 1n)
    throw new KubeadmError(
      'bad-input',
      `Specified version to upgrade to "${target}" is too high; kubeadm can upgrade only 1 minor version at a time, and the cluster has ${clusterVersion}`,
    );
  return target;
}
