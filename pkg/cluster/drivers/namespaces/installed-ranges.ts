import { lstatSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { parseCidr } from '../../../api/addresses.ts';
import { attempt } from '../../../base/errors.ts';
import { rangesOf, type ClusterRanges } from '../../config/address-ranges.ts';
import { sandboxFiles, nodeDirectory } from '../../state/layout.ts';

const manifestFile = 'etc/upper/kubernetes/manifests/kube-controller-manager.yaml';
const manifestBytesMax = 2 ** 20;

/** Returns the last value of a flag if it is a list of ranges. The text may come from a snapshot. */
function rangeFlag(text: string, names: string): string | undefined {
  const value = [...text.matchAll(new RegExp(`(?:^|[\\s'"])--(?:${names})=([^\\s'"]+)`, 'g'))].at(-1)?.[1];
  return value?.split(',').every((cidr) => parseCidr(cidr) !== undefined) === true ? value : undefined;
}

function readManifest(file: string): string | undefined {
  const stats = attempt(() => lstatSync(file));
  return stats?.isFile() && stats.size <= manifestBytesMax ? attempt(() => readFileSync(file, 'utf8')) : undefined;
}

/**
 * Returns the ranges that the control plane on the disk of `node` uses, or undefined if it has not been installed. They
 * are authoritative: a restored cluster has those of its snapshot, and a user can run kubeadm again with others.
 */
export function installedRanges(root: string, node: string): ClusterRanges | undefined {
  const flags =
    sandboxFiles.quickFlags.read(root)?.join(' ') ?? readManifest(path.join(nodeDirectory(root, node), manifestFile));
  if (flags === undefined) return undefined;
  return rangesOf({
    podNetworkCidr: rangeFlag(flags, 'pod-network-cidr|cluster-cidr'),
    serviceCidr: rangeFlag(flags, 'service-cidr|service-cluster-ip-range'),
  });
}
