import { cidrContains, parseCidr } from '../../api/addresses.ts';

export const bridgeName = 'cni0';
export const cniConfigName = '10-coxswain.conflist';
export const cniNetworkName = 'coxswain';

/**
 * Returns the CNI configuration of one node: the bridge plugin with addresses from the node's pod range, host ports, and
 * limits of bandwidth.
 */
export function cniConfig(podRanges: readonly string[], mtu: number): string {
  return `${JSON.stringify(
    {
      cniVersion: '1.0.0',
      name: cniNetworkName,
      plugins: [
        {
          type: 'bridge',
          bridge: bridgeName,
          isGateway: true,
          ipMasq: false,
          hairpinMode: true,
          mtu,
          ipam: {
            type: 'host-local',
            ranges: podRanges.map((subnet) => [{ subnet }]),
            routes: [{ dst: '0.0.0.0/0' }, ...(podRanges.some(isSix) ? [{ dst: '::/0' }] : [])],
            dataDir: '/run/cni-ipam',
          },
        },
        { type: 'portmap', capabilities: { portMappings: true } },
        // For the annotations kubernetes.io/ingress-bandwidth and egress-bandwidth; changes nothing without them.
        { type: 'bandwidth', capabilities: { bandwidth: true } },
      ],
    },
    null,
    2,
  )}\n`;
}

/** Whether the bridge still has an address outside these ranges. `addresses` is the output of `ip -o -4 addr show`. */
export function bridgeIsStale(addresses: string, podRanges: readonly string[]): boolean {
  const found = [...addresses.matchAll(/inet (\S+)\/\d+/g)].map((match) => match[1] as string);
  return found.some(
    (address) =>
      !podRanges.some((range) => {
        const cidr = parseCidr(range);
        return cidr !== undefined && cidrContains(cidr, address);
      }),
  );
}

const isSix = (range: string): boolean => range.includes(':');
