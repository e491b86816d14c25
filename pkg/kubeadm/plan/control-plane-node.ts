import { parseCidr } from '../../api/addresses.ts';
import { formatIp } from '../../base/ip-address.ts';
import type { ApiEndpoint, ClusterConfiguration } from '../config/kinds.ts';
import { tokenPattern } from '../config/token-pattern.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';

/** Properties of the host that affect the manifests. */
export interface HostFacts {
  /** Whether the cluster uses an external CA. */
  readonly hasExternalCa: boolean;
  /** The directories that symlinks in /etc/ssl/certs point to. */
  readonly trustDirectories: readonly string[];
}

/** The inputs for the certificates, kubeconfigs and manifests of one control plane node. */
export interface ControlPlaneNode {
  readonly cluster: ClusterConfiguration;
  readonly nodeName: string;
  readonly endpoint: ApiEndpoint;
  /**
   * How long a component may take to start before the kubelet restarts it: timeouts.controlPlaneComponentHealthCheck.
   */
  readonly startTimeout?: string;
  readonly hostFacts?: HostFacts;
}

/** Returns the host:port for clients outside this node. */
export function commonEndpoint({ cluster, endpoint }: Pick<ControlPlaneNode, 'cluster' | 'endpoint'>): string {
  return cluster.controlPlaneEndpoint ?? localEndpoint(endpoint);
}

export function localEndpoint({ advertiseAddress, bindPort }: ApiEndpoint): string {
  return `${advertiseAddress}:${bindPort}`;
}

/**
 * Returns the nth address of a CIDR, or of the first CIDR in a dual-stack pair. The `kubernetes` Service has the first
 * address and cluster DNS the tenth. Throws for an invalid CIDR.
 */
export function nthAddress(ranges: string, n: number): string {
  const cidr = ranges.replace(/,.*/, '');
  const range = parseCidr(cidr);
  if (range?.family !== 'IPv4')
    throw new KubeadmError('bad-input', `"${cidr}" is not an IPv4 range such as 10.96.0.0/12`);
  const given = range.bytes.reduce((sum, byte) => sum * 256 + byte, 0);
  const address = given - (given % 2 ** (32 - range.prefix)) + n;
  return formatIp([24, 16, 8, 0].map((shift) => (address >>> shift) & 0xff));
}

/** Splits a bootstrap token into its ID and secret. Throws unless it matches [a-z0-9]{6}.[a-z0-9]{16}. */
export function parseToken(token: string): readonly [id: string, secret: string] {
  const match = tokenPattern.exec(token);
  if (match === null)
    throw new KubeadmError('bad-input', `the bootstrap token "${token}" is not of the form "[a-z0-9]{6}.[a-z0-9]{16}"`);
  return [match[1] as string, match[2] as string];
}
