import { existsSync } from 'node:fs';
import path from 'node:path';
import { formatAdvice } from '../../../base/advice.ts';
import { offlineFix } from '../../model/contracts/cluster-error.ts';
import type { NetworkSettings, RegistryMirror } from '../../model/config/cluster-settings.ts';
import { imagePlaces } from '../../images/store/cluster-images.ts';
import { hostnameOf, isLoopback } from '../../images/outbound/host-proxy.ts';
import { isLocalRegistry, PushedImages } from '../../images/registry/pushed-images.ts';
import { absentTag, resolveTag, digestAtLoad } from '../../images/outbound/registry-digest.ts';
import type { ContainerLookup, RegistryAccess } from '../../images/outbound/registry-requests.ts';
import { sandboxFiles } from '../../model/state/layout.ts';
import type { RegistryConfig } from '../../model/state/formats.ts';
import type { NodeImagesOptions } from '../../images/registry/layout-registry.ts';

/** The port of the gateway at which nodes reach the cluster's registry, which is also their runtimes' proxy. */
export const gatewayRegistryPort = 5000;
/** In the sandbox's /run, which nodes and pods cannot see. */
export const uplinkSocket = '/run/uplink.sock';
/** A request for this path makes the uplink process apply the stored loopback ports. */
export const reloadPortsPath = '/reload-ports';
/** Identifies the requesting node to the layer cache. */
export const nodeHeader = 'x-coxswain-node';
/**
 * The cluster's registry, as containerd requests it from its proxy. The key is then in the proxy's credentials. In a
 * header of hosts.toml, it would follow a redirect to other servers.
 */
export const proxiedRegistry = 'http://registry.coxswain.internal';

export const isOnLoopback = (url: string): boolean => isLoopback(hostnameOf(new URL(url)));

/** Go programs never use a proxy for a loopback address, so nodes know such a mirror by a path of the registry. */
export function mirrorsForNodes({ mirrors }: NetworkSettings): readonly RegistryMirror[] {
  return mirrors.map((mirror, at) =>
    isOnLoopback(mirror.url) ? { ...mirror, url: `${proxiedRegistry}/mirrors/${at}` } : mirror,
  );
}

/** Returns undefined also to a user who may list the cluster's nodes, but not read its key. */
export function readRegistryConfig(root: string): RegistryConfig | undefined {
  const config = sandboxFiles.registry.read(root);
  if (config === undefined) return undefined;
  // A CA file that has gone neither restarts running nodes nor keeps one from booting.
  const caFiles = config.network.caFiles.filter((file) => existsSync(file));
  return { ...config, network: { ...config.network, caFiles } };
}

/** Whether nodes pull from any server outside the cluster. Then a process on the host's network serves them. */
export function pullsFromOutside({ offline, mirrors }: NetworkSettings): boolean {
  return !offline || mirrors.length > 0;
}

/** Whether the cluster needs the uplink process, which runs on the host's network. */
export function needsUplink(network: NetworkSettings): boolean {
  return pullsFromOutside(network) || (network.hostLoopbackPorts ?? []).length > 0;
}

/** Returns what a load records about the registry's tag, so that a later push can be recognized. */
export async function tagAtLoad(root: string, name: string, access: RegistryAccess): Promise<string | undefined> {
  const [, registry, repository = '', tag = ''] = /^([^/]+)\/([^@]+):([^:]+)$/.exec(name) ?? [];
  if (!isLocalRegistry(registry, access.network.localRegistryPort)) return digestAtLoad(name, access);
  return (await new PushedImages(sandboxFiles.localRegistry.pathIn(root)).latestPush(repository, tag)) ?? absentTag;
}

export function nodeImagesOptions(
  root: string,
  { network, runtime, key }: RegistryConfig,
  containerUrl?: ContainerLookup,
): NodeImagesOptions {
  const { saved, replaced } = imagePlaces(path.dirname(root));
  const port = network.localRegistryPort;
  // This is read in a pod's events, with a kubeconfig that also selects the cluster for these commands.
  const fix = formatAdvice(offlineFix);
  const isOffline = (name: string): boolean =>
    network.offline && !network.mirrors.some(({ registry }) => registry === name);
  return {
    // A Docker Engine cannot send the key.
    key: runtime === 'containerd' ? key : undefined,
    saved,
    replaced,
    pushed:
      port === undefined ? undefined : { port, images: new PushedImages(sandboxFiles.localRegistry.pathIn(root)) },
    registryDigest: (name) => resolveTag(name, { network, env: process.env, containerUrl }),
    isOnline: !network.offline,
    isOffline,
    advice: (name) => (isOffline(name) ? `the cluster is offline: ${fix}` : undefined),
  };
}
