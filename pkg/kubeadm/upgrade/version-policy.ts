import { checkFeatureGateFlags } from '../../api/features/check-gate-flags.ts';
import { gitVersionOf, newestKubernetesVersion } from '../../base/kubernetes-version.ts';
import { parseSemanticVersion, type SemanticVersion } from '../../base/semantic-version.ts';
import { isVersionLabel, resolveVersion, versionOf } from '../config/cluster-version.ts';
import { kubernetesVersion } from '../config/constants.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import { checkGates, throwFieldErrors } from '../config/validate.ts';

/** The latest release that this kubeadm can deploy. */
export const newestVersion: string = gitVersionOf(newestKubernetesVersion);

function parsed(version: string): SemanticVersion {
  const found = parseSemanticVersion(version.replace(/^v/, ''));
  if (found === undefined)
    throw new KubeadmError('bad-input', `"${version}" is not a valid version, such as ${kubernetesVersion}`);
  return found;
}

/** Returns by how many minor versions `to` is later than `from`. */
function minorsBetween(from: string, to: string): number {
  const [[fromMajor, fromMinor], [toMajor, toMinor]] = [parsed(from).numbers, parsed(to).numbers];
  return fromMajor === toMajor ? Number(toMinor) - Number(fromMinor) : (Number(toMajor) - Number(fromMajor)) * Infinity;
}

/**
 * Returns the version to upgrade to. Without a requested version, a cluster keeps a supported one. Throws if the version
 * skew policy forbids the upgrade.
 */
export function upgradeTarget(clusterVersion: string, requested: string): string {
  if (/^v?\d+\.\d+\.\d+/.test(requested) && minorsBetween(newestVersion, requested) > 0)
    throw new KubeadmError(
      'bad-input',
      `Specified version to upgrade to "${requested}" is higher than the kubeadm version "${newestVersion}". Upgrade kubeadm first using the tool you used to install kubeadm`,
    );
  const target = resolveVersion(
    isVersionLabel(requested) ? versionOf({ kubernetesVersion: clusterVersion }) : requested,
  );
  if (minorsBetween(newestVersion, clusterVersion) > 0)
    throw new KubeadmError(
      'bad-input',
      `the cluster has version ${clusterVersion}, which is newer than ${newestVersion}: downgrades are not supported; use the kubeadm of that release`,
    );
  if (minorsBetween(clusterVersion, target) > 1)
    throw new KubeadmError(
      'bad-input',
      `Specified version to upgrade to "${target}" is too high; kubeadm can upgrade only 1 minor version at a time, and the cluster has ${clusterVersion}`,
    );
  if (minorsBetween(target, clusterVersion) > 1)
    throw new KubeadmError(
      'bad-input',
      `Specified version to downgrade to "${target}" is too low; kubeadm can downgrade only 1 minor version at a time, and the cluster has ${clusterVersion}`,
    );
  return target;
}

/** Throws for a feature gate that the cluster's new version rejects. A component would not start with it. */
export function checkGatesForTarget(cluster: ClusterConfiguration): void {
  throwFieldErrors(checkGates(cluster));
  const args = [cluster.apiServer, cluster.controllerManager, cluster.scheduler].flatMap(
    ({ extraArgs = [] }) => extraArgs,
  );
  checkFeatureGateFlags(args, versionOf(cluster), 'remove the gate from the ConfigMap kubeadm-config in kube-system');
}
