import { allRanges, type ClusterRanges } from '../../model/config/address-ranges.ts';
import { hostNames, engineHostName } from '../../model/contracts/topology.ts';
import { isOfflineEnvironment, type NetworkSettings } from '../../model/config/cluster-settings.ts';
import { hostCaBundle } from '../../images/outbound/host-cas.ts';
import { proxyVariables } from '../../images/outbound/host-proxy.ts';
import type { Environment } from '../../host/host-user.ts';
import { hostsFiles } from '../../images/outbound/hosts-files.ts';
import { loginAdvice, loginAdviceFile, nodeDockerConfig } from '../../images/outbound/node-logins.ts';
import type { ContainerFile } from './container-files.ts';
import type { EngineFacts } from './engine.ts';
import { shellQuote } from '../../../base/shell/quote.ts';
import { clusterSettingsOf, type ClusterSpec } from '../../model/settings/cluster-spec.ts';
import { completeSpec } from '../../model/settings/resolve.ts';

/** A container that is a node reads it when it boots. */
export const bootSettingsFile = '/etc/coxswain/boot.env';
/** The registry for built-in and loaded images, in a container that is a node. */
export const ownRegistry = 'http://127.0.0.1:5000';

export interface NodeFileOptions {
  readonly engine: Pick<EngineFacts, 'reachesHostLoopback'>;
  readonly env: Environment;
  readonly ranges: ClusterRanges;
  readonly registryLogins: ClusterSpec['registryLogins'];
  /** Says how to give the node the logins of these registries. */
  readonly howToNameLogins: (registries: readonly string[]) => string;
}

export interface NodeSetup {
  readonly files: readonly ContainerFile[];
  readonly warnings: readonly string[];
}

/**
 * Returns the file with the named logins. It is written even without any, to replace those of an earlier start.
 * `kubeadm reset` would delete a file in /var/lib/kubelet.
 */
export async function loginsFile(network: NetworkSettings, env: Environment): Promise<ContainerFile> {
  return { target: '/root/.docker/config.json', content: await nodeDockerConfig(network, env), mode: 0o600 };
}

/** Returns the files that give a container that is a node the host's CAs and proxy, and the named logins. */
export async function nodeSetup(options: NodeFileOptions): Promise<NodeSetup> {
  const { engine, env, ranges, registryLogins } = options;
  const offline = isOfflineEnvironment(env);
  const { network } = clusterSettingsOf(completeSpec({ offline, registryLogins }));
  const proxies = offline
    ? {}
    : proxyVariables(env, { noProxy: [...allRanges(ranges), ...hostNames], hostName: engineHostName });
  const hosts = hostsFiles({ own: ownRegistry, mirrors: [], offline });
  const cas = await hostCaBundle(env, []);
  const variables = {
    ...proxies,
    COXSWAIN_OFFLINE: offline ? '1' : '',
    COXSWAIN_HOST_LOOPBACK: engine.reachesHostLoopback ? engineHostName : '',
  };
  const bootSettings = Object.entries(variables).map(([name, value]) => `${name}=${shellQuote(value)}\n`);
  const usesHost = [proxies['HTTP_PROXY'], proxies['HTTPS_PROXY']].some((url) => url?.includes(engineHostName));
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
