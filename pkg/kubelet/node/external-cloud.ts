import { isIP } from 'node:net';
import type { NodeAddress, Taint } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';

/** The settings of a node that a cloud controller manager initializes. */
export interface ExternalCloud {
  /** The value of --node-ip. */
  readonly nodeIps: readonly string[];
}

/** Keeps pods off a new node until the cloud controller manager removes it. */
export const uninitializedTaint: Taint = {
  key: 'node.cloudprovider.kubernetes.io/uninitialized',
  value: 'true',
  effect: 'NoSchedule',
};

/** Tells the cloud controller manager which of the instance's addresses to use. */
export const providedIpAnnotation = 'alpha.kubernetes.io/provided-node-ip';

/** Reads --cloud-provider. Throws KubeletError `badConfig` for an in-tree provider. */
export function externalCloud(provider: string, nodeIps: readonly string[]): ExternalCloud | undefined {
  if (provider === '') return undefined;
  if (provider === 'external') return { nodeIps };
  throw new KubeletError('badConfig', `--cloud-provider: unsupported provider "${provider}"; the only one is external`);
}

/** Returns the value of `providedIpAnnotation`. An unspecified address selects only a family, so it has none. */
export function providedIps(cloud: ExternalCloud | undefined): string | undefined {
  const [first = '::'] = cloud?.nodeIps ?? [];
  return first === '::' || first === '0.0.0.0' ? undefined : cloud?.nodeIps.join(',');
}

/** Returns a node's primary address and its first one of the other family. Internal addresses are preferred. */
export function hostIpsOf(addresses: readonly NodeAddress[]): readonly string[] {
  const ips = ['InternalIP', 'ExternalIP']
    .flatMap((wanted) => addresses.filter(({ type }) => type === wanted))
    .map(({ address }) => address)
    .filter((address) => isIP(address) !== 0);
  return ips.filter((ip, index) => ips.findIndex((other) => isIP(other) === isIP(ip)) === index);
}
