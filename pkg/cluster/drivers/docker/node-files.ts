import { createHash } from 'node:crypto';
import { allRanges, type ClusterRanges } from '../../model/config/address-ranges.ts';
import { hostNames, engineHostName } from '../../model/contracts/topology.ts';
import type { NetworkSettings, RegistryMirror } from '../../model/config/cluster-settings.ts';
import { hostCaBundle } from '../../images/outbound/host-cas.ts';
import { hostnameOf, isLoopback, proxyVariables } from '../../images/outbound/host-proxy.ts';
import type { Environment } from '../../host/host-user.ts';
import { hostsFiles, mirrorApi } from '../../images/outbound/hosts-files.ts';
import { loginAdvice, loginAdviceFile, nodeDockerConfig } from '../../images/outbound/node-logins.ts';
import type { ContainerFile } from './container-files.ts';
import type { EngineFacts } from './engine.ts';
import { shellQuote } from '../../../base/shell/quote.ts';

/** A container that is a node reads it when it boots. */
export const bootSettingsFile = '/etc/coxswain/boot.env';
/** The port of the registry for built-in and loaded images. */
const imagesPort = 5000;
/** The port of the local registry inside the control plane's container. */
const pushPort = 5001;

export interface NodeFileOptions {
  readonly network: NetworkSettings;
  readonly engine: Pick<EngineFacts, 'reachesHostLoopback'>;
  readonly env: Environment;
  /** The address at which nodes reach the cluster's registries. */
  readonly registryAddress: string;
  /** Names and ranges of the nodes. */
  readonly noProxy: readonly string[];
  readonly ranges: ClusterRanges;
  /** Says how to give the node the logins of these registries, if "coxswain start" does not. */
  readonly howToNameLogins?: (registries: readonly string[]) => string;
}

export interface NodeSetup {
  readonly files: readonly ContainerFile[];
  readonly warnings: readonly string[];
}

/** A mirror on the host's loopback is renamed: in a node, localhost is the node. */
function reachableMirror(mirror: RegistryMirror): RegistryMirror {
  const url = mirrorApi(mirror);
  if (isLoopback(hostnameOf(url))) url.hostname = engineHostName;
  return { registry: mirror.registry, url: url.href };
}

/**
 * Returns the file with the named logins. It is written even without any, to replace those of an earlier start.
 * `kubeadm reset` would delete a file in /var/lib/kubelet.
 */
export async function loginsFile(network: NetworkSettings, env: Environment): Promise<ContainerFile> {
  return { target: '/root/.docker/config.json', content: await nodeDockerConfig(network, env), mode: 0o600 };
}

/** Returns the files that give a node the host's CAs and proxy, and the cluster's network settings and logins. */
export async function nodeSetup(options: NodeFileOptions): Promise<NodeSetup> {
  const { network, engine, env, registryAddress, noProxy, ranges } = options;
  const { offline, caFiles, localRegistryPort: port } = network;
  const remote = network.mirrors.map(reachableMirror);
  const local = (port === undefined ? [] : ['localhost', '127.0.0.1']).map((host) => ({
    registry: `${host}:${port}`,
    url: `http://${registryAddress}:${pushPort}`,
  }));
  const proxies = offline
    ? {}
    : proxyVariables(env, { noProxy: [...allRanges(ranges), ...noProxy, ...hostNames], hostName: engineHostName });
  const own = `http://${registryAddress}:${imagesPort}`;
  const hosts = hostsFiles({ own, mirrors: [...local, ...remote], offline });
  const cas = await hostCaBundle(env, caFiles);
  const variables = {
    ...proxies,
    COXSWAIN_OFFLINE: offline ? '1' : '',
    COXSWAIN_MIRRORS: remote.map(({ registry, url }) => `${registry}=${url}`).join(','),
    COXSWAIN_HOSTS_FILES: Object.keys(hosts).join(' '),
    COXSWAIN_POD_CIDR: ranges.pods.join(),
    COXSWAIN_SERVICE_CIDR: ranges.services.join(),
    COXSWAIN_LOOPBACK_PORTS: (network.hostLoopbackPorts ?? []).join(),
    COXSWAIN_LOCAL_REGISTRY: port === undefined ? '' : '1',
    COXSWAIN_HOST_LOOPBACK: engine.reachesHostLoopback ? engineHostName : '',
    // containerd reads its CAs only when it starts.
    COXSWAIN_CA_DIGEST: createHash('sha256').update(cas).digest('hex'),
  };
  const bootSettings = Object.entries(variables).map(([name, value]) => `${name}=${shellQuote(value)}\n`);
  const usesHost = [proxies['HTTP_PROXY'], proxies['HTTPS_PROXY'], ...remote.map(({ url }) => url)].some((url) =>
    url?.includes(engineHostName),
  );
  return {
    files: [
      { target: '/etc/ssl/certs/ca-certificates.crt', content: cas, mode: 0o644 },
      ...Object.entries(hosts).map(([file, text]) => ({
        target: `/etc/containerd/certs.d/${file}`,
        content: `# Written by Coxswain.\n${text}`,
        mode: 0o644,
      })),
      await loginsFile(network, env),
      { target: `/etc/${loginAdviceFile}`, content: loginAdvice(network, options.howToNameLogins), mode: 0o644 },
      { target: bootSettingsFile, content: bootSettings.join(''), mode: 0o600 },
    ],
    warnings:
      usesHost && !engine.reachesHostLoopback
        ? [`nodes cannot reach localhost: a proxy or mirror there must also listen on the address of ${engineHostName}`]
        : [],
  };
}
