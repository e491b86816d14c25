import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { errorCode, isNotFound } from '../../../base/errors.ts';
import { allRanges, rangesOf, type ClusterRanges } from '../../config/address-ranges.ts';
import { gatewayOf, nodeNetworkCidr } from '../../contracts/topology.ts';
import type { EngineHost, UplinkFirewall } from './uplink-firewall.ts';
import type { NetworkSettings } from '../../config/cluster-settings.ts';
import { PushedImages } from '../../images/pushed-images.ts';
import { savedDirectory } from '../../host/owned-files.ts';
import type { NodeImagesOptions } from '../../images/layout-registry.ts';

/** The port of the gateway at which nodes reach the cluster's registry, which is also their runtimes' proxy. */
export const gatewayRegistryPort = 5000;
/** In the sandbox's /run, which nodes and pods cannot see. */
export const uplinkSocket = '/run/uplink.sock';
/** Identifies the requesting node to the layer cache. */
export const nodeHeader = 'x-coxswain-node';

/** How a running cluster gets its images. The driver writes it at each boot, and the cluster's processes read it. */
export interface RegistryConfig {
  readonly network: NetworkSettings;
  /** The sandbox's address on the node network. */
  readonly gateway: string;
  readonly ranges: ClusterRanges;
  /** The OCI layout of the built-in and loaded images. */
  readonly layout: string;
  readonly runtime: 'containerd' | 'docker';
  readonly engineHost?: EngineHost | undefined;
  /** Authenticates nodes, as opposed to pods. Offline nodes that an earlier release started may have none. */
  readonly key?: string | undefined;
  /**
   * Encrypts registry logins. Unlike `key`, it never crosses the network, where a pod with `hostNetwork` can capture
   * packets. Nodes that an earlier release started have none.
   */
  readonly encryptionKey?: string | undefined;
}

/** The fields that an earlier release did not write. */
const formerAddresses = { gateway: gatewayOf(nodeNetworkCidr), ranges: rangesOf({}) };

/** `root` is the directory of a cluster's namespaces and nodes. */
export const registryConfigFile = (root: string): string => path.join(root, 'registry.json');
export const localRegistryDirectory = (root: string): string => path.join(root, 'local-registry');

/** Returns undefined also to a user who may list the cluster's nodes, but not read its key. */
export function readRegistryConfig(root: string): RegistryConfig | undefined {
  try {
    const stored = JSON.parse(readFileSync(registryConfigFile(root), 'utf8')) as RegistryConfig;
    const config = { ...formerAddresses, ...stored };
    // A CA file that has gone neither restarts running nodes nor keeps one from booting.
    const caFiles = config.network.caFiles.filter((file) => existsSync(file));
    return { ...config, network: { ...config.network, caFiles } };
  } catch (err) {
    if (isNotFound(err) || errorCode(err) === 'EACCES') return undefined;
    throw err;
  }
}

/** Whether nodes pull from any server outside the cluster. Then a process on the host's network serves them. */
export function pullsFromOutside({ offline, mirrors }: NetworkSettings): boolean {
  return !offline || mirrors.length > 0;
}

/** Whether the cluster needs the uplink process, which runs on the host's network. */
export function needsUplink(network: NetworkSettings): boolean {
  return pullsFromOutside(network) || (network.hostLoopbackPorts ?? []).length > 0;
}

export function uplinkFirewallOf({ gateway, ranges, network, engineHost }: RegistryConfig): UplinkFirewall {
  return { gateway, clusterRanges: allRanges(ranges), loopbackPorts: network.hostLoopbackPorts ?? [], engineHost };
}

export function nodeImagesOptions(root: string, { network, runtime, key }: RegistryConfig): NodeImagesOptions {
  const [saved, port] = [path.join(root, savedDirectory, 'images'), network.localRegistryPort];
  const advice = 'load it with "coxswain load IMAGE", or run "coxswain start --offline=false" to pull it';
  return {
    // A Docker Engine cannot send the key.
    key: runtime === 'containerd' ? key : undefined,
    saved: existsSync(saved) ? saved : undefined,
    pushed: port === undefined ? undefined : { port, images: new PushedImages(localRegistryDirectory(root)) },
    advice: (name) =>
      network.offline && !network.mirrors.some(({ registry }) => registry === name)
        ? `the cluster is offline: ${advice}`
        : undefined,
  };
}
