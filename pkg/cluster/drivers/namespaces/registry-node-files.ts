import { readdir, readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { advice, setting } from '../../../base/advice.ts';
import { makeReadableDirectory } from '../../../base/files/readable-directory.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { allRanges } from '../../model/config/address-ranges.ts';
import { cacheLimit } from '../../model/config/cache-limits.ts';
import { hostNames, ipv6NetworkOf, networkOf, type NodeService } from '../../model/contracts/topology.ts';
import { removeEmpty } from '../../host/removal.ts';
import { uplinkNetwork } from '../../network/uplink/uplink-firewall.ts';
import { hostSearchDomains } from '../../network/uplink/uplink-resolver.ts';
import type { NetworkSettings } from '../../model/config/cluster-settings.ts';
import { nodeImageSettings, nodeImageSettingsFile } from '../../images/store/built-in-images.ts';
import { hostCaBundle } from '../../images/outbound/host-cas.ts';
import { proxyVariables, serviceDomains } from '../../images/outbound/host-proxy.ts';
import { hostsFiles, mirrorApi, type HostsOptions } from '../../images/outbound/hosts-files.ts';
import { loginAdvice, loginAdviceFile } from '../../images/outbound/node-logins.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import {
  gatewayRegistryPort,
  isOnLoopback,
  mirrorsForNodes,
  proxiedRegistry,
  pullsFromOutside,
} from '../../network/uplink/registry-config.ts';
import { keyHeader } from '../../images/registry/layout-registry.ts';
import type { RegistryConfig } from '../../model/state/formats.ts';

/** Below a node's /etc. It holds the node's key, so it is not part of a command line. */
const proxyFile = 'coxswain/proxy.env';
/** Go programs trust every file in this directory. */
const caFile = 'ssl/certs/coxswain-host.pem';
const hostsDirectory = 'containerd/certs.d';
const generated = '# Coxswain writes this file each time the node starts.\n';

/** Throws for settings that nodes cannot honor, before anything has changed. */
export async function checkNetworkSettings(
  network: NetworkSettings,
  runtime: RegistryConfig['runtime'],
): Promise<void> {
  network.mirrors.forEach(mirrorApi);
  cacheLimit('COXSWAIN_LAYER_CACHE_SIZE', process.env);
  if (network.caFiles.length > 0) await hostCaBundle({}, network.caFiles);
  if (pullsFromOutside(network)) proxyVariables(process.env, { noProxy: [] });
  if (
    runtime === 'docker' &&
    network.mirrors.some(({ registry, url }) => registry !== 'docker.io' || isOnLoopback(url))
  )
    throw new ClusterError(
      'boot-failed',
      "the Docker runtime supports mirrors only for docker.io, and not on the host's loopback interface",
      advice`omit ${setting('mirror')}, or create the cluster with the containerd runtime`,
    );
}

/** Returns a container runtime's services, changed so that they pull through the uplink process. */
export function withUplink(services: readonly NodeService[], network: NetworkSettings): readonly NodeService[] {
  if (!pullsFromOutside(network)) return services;
  const mirrorFlags = network.mirrors.flatMap((mirror) => {
    const { protocol, host, href } = mirrorApi(mirror);
    const insecure = protocol === 'http:' ? [`--insecure-registry=${host}`] : [];
    return [`--registry-mirror=${href.replace(/\/v2$/, '')}`, ...insecure];
  });
  return services.map((service) => {
    const { name, command = [] } = service;
    if (name === 'cri-docker') return service;
    const proxied = { ...service, environmentScript: `/etc/${proxyFile}` };
    return name === 'docker' ? { ...proxied, command: [...command, ...mirrorFlags] } : proxied;
  });
}

/** A shell expands this to ",NAME" for each name in the node's /etc/hosts, whenever the runtime starts. */
const namesInHostsFile = String.raw`$(sed -E 's/#.*//; s/^\s*\S+//; s/\s+$//; s/\s+/,/g' /etc/hosts | tr -d '\n')`;

/** The host cannot resolve the names that only a node knows, so the runtime connects to those itself. */
function proxyEnvironment(registryUrl: string, key: string, direct: readonly string[]): string {
  const proxy = registryUrl.replace('//', `//node:${key}@`);
  const noProxy = [...direct, ...serviceDomains].join(',') + namesInHostsFile;
  return `export HTTP_PROXY=${proxy} HTTPS_PROXY=${proxy} NO_PROXY="${noProxy}"\n`;
}

/** An offline cluster answers SERVFAIL for the host's domains, at which musl gives up the whole search. */
function resolvConf({ offline }: NetworkSettings): string {
  const domains = offline ? [] : hostSearchDomains();
  const search = domains.length === 0 ? '' : `search ${domains.join(' ')}\n`;
  return `nameserver ${uplinkNetwork.resolver}\n${search}`;
}

/** Returns the hosts.toml files that an earlier boot wrote for mirrors. Files that the user added stay. */
async function previousHostsFiles(etc: string): Promise<readonly string[]> {
  const names = await readdir(path.join(etc, hostsDirectory)).catch(() => []);
  const files = names.map((name) => path.join(etc, hostsDirectory, name, 'hosts.toml'));
  const texts = await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => '')));
  return files.filter((_, at) => texts[at]?.startsWith(generated));
}

/** Writes what a stopped node needs to pull images. `etc` is the directory that becomes its /etc. */
export async function writeRegistryFiles(
  etc: string,
  { network, gateway, ranges, layout, runtime, key = '', encryptionKey }: RegistryConfig,
  { node }: { readonly node: string },
): Promise<void> {
  const registryUrl = `http://${gateway}:${gatewayRegistryPort}`;
  const isPulling = pullsFromOutside(network);
  const own: Pick<HostsOptions, 'own' | 'headers'> = isPulling
    ? { own: proxiedRegistry, headers: { Cookie: `node=${node}` } }
    : { own: registryUrl, headers: { [keyHeader]: key } };
  // The runtime of an offline cluster also tries an image's own registry, which may run in the cluster.
  const hosts = runtime === 'docker' ? {} : hostsFiles({ ...own, mirrors: mirrorsForNodes(network), offline: false });
  const directHosts = [networkOf(gateway), ipv6NetworkOf(gateway), ...allRanges(ranges), ...hostNames];
  const files: Readonly<Record<string, string | false>> = {
    ...Object.fromEntries(Object.entries(hosts).map(([name, text]) => [`${hostsDirectory}/${name}`, generated + text])),
    'resolv.conf': resolvConf(network),
    [proxyFile]: isPulling && proxyEnvironment(registryUrl, key, directHosts),
    [caFile]: (isPulling || network.caFiles.length > 0) && (await hostCaBundle(process.env, network.caFiles)),
    [loginAdviceFile]: isPulling && loginAdvice(network),
    [nodeImageSettingsFile]: nodeImageSettings({
      layout,
      offline: !isPulling,
      credentials: isPulling ? { url: `${registryUrl}/credentials`, key, encryptionKey } : undefined,
      copyLayers: '/run/programs/scripts/copy-layers.sh',
      previous: await readFile(path.join(etc, nodeImageSettingsFile), 'utf8').catch(() => undefined),
    }),
  };
  for (const file of await previousHostsFiles(etc)) {
    await rm(file);
    // An empty directory would hide _default. The user may have put certificates into it.
    await removeEmpty(path.dirname(file));
  }
  for (const [name, text] of Object.entries(files)) {
    const file = path.join(etc, name);
    if (text === false) await rm(file, { force: true });
    else {
      makeReadableDirectory(path.dirname(file));
      await replaceFile(file, text, { mode: name === caFile || name === 'resolv.conf' ? 0o644 : 0o600 });
    }
  }
}
