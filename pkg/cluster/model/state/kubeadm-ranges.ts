import { lstatSync, readFileSync } from 'node:fs';
import { attempt } from '../../../base/errors.ts';
import { lastRangeFlag, rangesOf, type ClusterRanges } from '../config/address-ranges.ts';
import { nodeDirectory } from './layout.ts';
import { pathOnDisk } from './node-disk.ts';

const manifestFile = '/etc/kubernetes/manifests/kube-controller-manager.yaml';
const manifestBytesMax = 2 ** 20;

function readManifest(file: string): string | undefined {
  const stats = attempt(() => lstatSync(file));
  return stats?.isFile() && stats.size <= manifestBytesMax ? attempt(() => readFileSync(file, 'utf8')) : undefined;
}

/**
 * Returns the ranges of the control plane that kubeadm has installed on the disk of `node`, if it has. That disk may
 * come from a saved cluster, and a user can run kubeadm again with other ranges than the cluster's settings.
 */
export function kubeadmRanges(root: string, node: string): ClusterRanges | undefined {
  const manifest = readManifest(pathOnDisk(nodeDirectory(root, node), manifestFile));
  if (manifest === undefined) return undefined;
  return rangesOf({
    podNetworkCidr: lastRangeFlag(manifest, 'cluster-cidr'),
    serviceCidr: lastRangeFlag(manifest, 'service-cluster-ip-range'),
  });
}
