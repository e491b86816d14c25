/** What may leave a cluster, whether its nodes are namespaces in a sandbox, or its only node is a container. */

export const loopbackRanges: readonly string[] = ['127.0.0.0/8', '0.0.0.0/8'];
/** Cloud metadata services, which hand out the host's credentials. */
export const metadataRanges: readonly string[] = ['169.254.0.0/16', '100.100.100.200/32', '168.63.129.16/32'];

export interface EgressPolicy {
  /** The interface that leads out of the cluster. */
  readonly device: string;
  /** iptables matches for the packets that may leave, whatever their destination is. */
  readonly exceptions: readonly string[];
  /** IPv4 ranges to reject, in addition to those of the metadata services. */
  readonly rejectedRanges: readonly string[];
}

const chain = 'COXSWAIN-UPLINK';

/** Returns lines for the filter table, in the format of iptables-restore. */
export function egressFilterRules({ device, exceptions, rejectedRanges }: EgressPolicy): readonly string[] {
  return [
    `:${chain} - [0:0]`,
    `-A FORWARD -o ${device} -j ${chain}`,
    `-A OUTPUT -o ${device} -j ${chain}`,
    ...exceptions.map((match) => `-A ${chain} ${match} -j RETURN`),
    `-A ${chain} -d ${[...rejectedRanges, ...metadataRanges].join(',')} -j REJECT`,
  ];
}
