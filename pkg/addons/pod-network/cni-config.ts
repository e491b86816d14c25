import { isDeepStrictEqual } from 'node:util';
import { isJsonObject, jsonObjects, type JsonObject, parseJsonObject, textOrEmpty } from '../../base/json.ts';

export const cniNetworkName = 'coxswain';
export const cniConfigName = (networkName: string): string => `10-${networkName}.conflist`;

/** A device without traffic, which exists once the kernel has the rules for policies. A reboot removes both. */
export const gateDevice = 'policies-ready';
/**
 * As the `resolvConf` of host-local, this file keeps pods from getting an address until the device exists. Unlike the
 * node's files, it is also visible to a plugin that runs in a container on the node's network.
 */
const gateFile = `/proc/sys/net/ipv4/conf/${gateDevice}/forwarding`;
const ipamDirectory = '/run/cni-ipam';
const formerBridge = 'cni0';

/**
 * Without this, `ptp` waits one to two seconds for the duplicate address detection of each pod. The plugin insists on
 * the result of an earlier one, but must run before the pod's interface exists.
 */
const skipAddressDetection = {
  type: 'tuning',
  sysctl: { 'net.ipv6.conf.all.accept_dad': '0', 'net.ipv6.conf.default.accept_dad': '0' },
  prevResult: {},
};

/**
 * Returns the CNI configuration of one node: addresses from the node's pod range, host ports, and limits of bandwidth.
 * Each pod has a link of its own to the node, so all its packets are routed, and pass the rules of Services and policies.
 */
export function cniConfig(name: string, podRanges: readonly string[], mtu: number, isGated: boolean): JsonObject {
  return {
    // Older chained plugins reject a later version, and Multus can reject an earlier one.
    cniVersion: '0.4.0',
    name,
    plugins: [
      ...(podRanges.some(isSix) ? [skipAddressDetection] : []),
      {
        type: 'ptp',
        ipMasq: false,
        mtu,
        ipam: {
          type: 'host-local',
          ranges: podRanges.map((subnet) => [{ subnet }]),
          routes: [{ dst: '0.0.0.0/0' }, ...(podRanges.some(isSix) ? [{ dst: '::/0' }] : [])],
          // On kind's nodes, Multus may run this plugin in a container. It must know the addresses that are in use.
          dataDir: name === 'kindnet' ? `/proc/1/root${ipamDirectory}` : ipamDirectory,
          ...(isGated && { resolvConf: gateFile }),
        },
      },
      { type: 'portmap', capabilities: { portMappings: true } },
      // For the annotations kubernetes.io/ingress-bandwidth and egress-bandwidth; changes nothing without them.
      { type: 'bandwidth', capabilities: { bandwidth: true } },
    ],
  };
}

/** Converts our plugin if it still connects pods to a bridge. */
function routed(plugin: JsonObject): JsonObject {
  const { bridge, isGateway: _isGateway, hairpinMode: _hairpinMode, ...rest } = plugin;
  return bridge === formerBridge ? { ...rest, type: 'ptp' } : plugin;
}

/** Whether this configuration still connects pods to the bridge. */
export function usesBridge(text: string): boolean {
  const plugins = jsonObjects(parseJsonObject(text)?.['plugins']);
  // With both plugins, no pod can start.
  if (plugins.some(isRoutedPlugin)) return false;
  return plugins.some((plugin) => plugin['type'] === 'bridge' && plugin['bridge'] === formerBridge);
}

function isRoutedPlugin(plugin: JsonObject): boolean {
  return plugin['type'] === 'ptp';
}

/** A second one fails for every pod, because the pod has its address already. */
function withOneRoutedPlugin(plugins: readonly JsonObject[]): JsonObject[] {
  const first = plugins.findIndex(isRoutedPlugin);
  return plugins.filter((plugin, index) => index === first || !isRoutedPlugin(plugin));
}

export const hasGate = (text: string): boolean => text.includes(gateFile);

/**
 * Returns the text of a configuration that has our settings, and keeps the plugins and fields that other programs added
 * to `currentText`. Returns `currentText` itself if nothing is missing from it.
 */
export function mergedCniConfig(own: JsonObject, currentText: string): string {
  const current = parseJsonObject(currentText) ?? {};
  const plugins = withOneRoutedPlugin(jsonObjects(current['plugins']).map(routed));
  let index = -1;
  for (const plugin of jsonObjects(own['plugins'])) {
    const found = plugins.findIndex(({ type }) => type === plugin['type']);
    index = found < 0 ? index + 1 : found;
    if (found < 0) plugins.splice(index, 0, plugin);
    else plugins[index] = { ...plugins[index], ...plugin };
  }
  const merged = { ...own, ...current, name: own['name'], plugins };
  return isDeepStrictEqual(merged, current) ? currentText : `${JSON.stringify(merged, null, 2)}\n`;
}

/** Adds or removes the gate wherever a configuration has our address settings. Other text is returned as it is. */
export function withGate(text: string, isGated: boolean): string {
  const current = parseJsonObject(text);
  if (current === undefined) return text;
  const edit = (key: string, value: unknown): unknown =>
    key === 'ipam' && isJsonObject(value) && textOrEmpty(value['dataDir']).endsWith(ipamDirectory)
      ? { ...value, resolvConf: isGated ? gateFile : undefined }
      : value;
  const edited = JSON.stringify(current, edit, 2);
  return isDeepStrictEqual(JSON.parse(edited), current) ? text : `${edited}\n`;
}

const isSix = (range: string): boolean => range.includes(':');
