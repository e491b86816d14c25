import { isDeepStrictEqual } from 'node:util';
import { cidrContains, parseCidr } from '../../api/addresses.ts';
import { jsonObjects, type JsonObject, parseJsonObject } from '../../base/json.ts';

export const bridgeName = 'cni0';
export const cniConfigName = '10-coxswain.conflist';
export const cniNetworkName = 'coxswain';

/**
 * Returns the CNI configuration of one node: the bridge plugin with addresses from the node's pod range, host ports, and
 * limits of bandwidth. Pods get an address only while the empty file `gate` exists.
 */
export function cniConfig(podRanges: readonly string[], mtu: number, gate: string): JsonObject {
  return {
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
          resolvConf: gate,
        },
      },
      { type: 'portmap', capabilities: { portMappings: true } },
      // For the annotations kubernetes.io/ingress-bandwidth and egress-bandwidth; changes nothing without them.
      { type: 'bandwidth', capabilities: { bandwidth: true } },
    ],
  };
}

/**
 * Returns the text of a configuration that has our settings, and keeps the plugins and fields that other programs added
 * to `currentText`. Returns `currentText` itself if nothing is missing from it.
 */
export function mergedCniConfig(own: JsonObject, currentText: string): string {
  const current = parseJsonObject(currentText) ?? {};
  const plugins = [...jsonObjects(current['plugins'])];
  let index = -1;
  for (const plugin of jsonObjects(own['plugins'])) {
    const found = plugins.findIndex(({ type }) => type === plugin['type']);
    index = found < 0 ? index + 1 : found;
    if (found < 0) plugins.splice(index, 0, plugin);
    else plugins[index] = { ...plugins[index], ...plugin };
  }
  const merged = { ...own, ...current, name: cniNetworkName, plugins };
  return isDeepStrictEqual(merged, current) ? currentText : `${JSON.stringify(merged, null, 2)}\n`;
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
