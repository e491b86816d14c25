/** Translates a cluster's settings to the configuration of its container. It does no I/O. */
import { createHash } from 'node:crypto';
import path from 'node:path';
import type Docker from 'dockerode';
import type { ClusterSettings, HostMount, NetworkSettings } from '../../model/config/cluster-settings.ts';
import { apiPort } from '../../model/contracts/topology.ts';
import type { Environment } from '../../host/host-user.ts';
import { standardPath } from '../../host/toolbox.ts';
import { hostnameOf, isLoopback, portOf, proxyVariables } from '../../images/outbound/host-proxy.ts';
import { clusterLabel } from './cluster-engine.ts';
import type { EngineFacts } from './engine.ts';
import { engineSettings, nodeContainer } from './node-container.ts';

/** All clusters of an engine share one volume, so that they share the files of their images by hard links. */
export const volumeName = 'coxswain';
export const volumeMount = { Type: 'volume', Source: volumeName, Target: '/coxswain' } as const;
const sharedCache = `${volumeMount.Target}/cache`;
export const sharedCacheVariables: readonly string[] = [
  `XDG_CACHE_HOME=${sharedCache}`,
  `XDG_DATA_HOME=${sharedCache}`,
];

/** The API server's port on the host. */
export const portLabel = 'io.coxswain.port';
/** A hash of the settings that only a new container can change. */
export const configLabel = 'io.coxswain.config';
/** The ports of proxies and mirrors on the host's loopback interface, separated by commas. */
export const loopbackLabel = 'io.coxswain.loopback-ports';

export const shortHash = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 12);

/** Returns the name of a cluster's container and network. `label` is the value of `clusterLabel`. */
export function containerName(label: string): string {
  const directory = path.win32.basename(label).replace(/^\.?coxswain$|[^\w-]/g, '');
  return ['coxswain', directory.slice(0, 30), shortHash(label)].filter((part) => part !== '').join('-');
}

/** Returns the directory of a cluster in the volume. */
export const clusterDirectory = (label: string): string => `${volumeMount.Target}/clusters/${shortHash(label)}`;

function pathInContainer(hostPath: string): string {
  return `/mnt/${shortHash(hostPath)}/${path.win32.basename(hostPath) || 'root'}`;
}

/** Returns the mounts with the paths that their sources have in the container. */
export function mountsInContainer(mounts: readonly HostMount[]): readonly HostMount[] {
  return mounts.map((mount) => ({ ...mount, hostPath: pathInContainer(mount.hostPath) }));
}

function bindsOf(mounts: readonly HostMount[]): Docker.MountConfig {
  return [...new Set(mounts.map(({ hostPath }) => hostPath))].map((Source) => ({
    Type: 'bind',
    Source,
    Target: pathInContainer(Source),
    ReadOnly: mounts.every(({ hostPath, readOnly }) => hostPath !== Source || readOnly),
    ...(mounts.some(({ hostPath, followsHost }) => hostPath === Source && followsHost) && {
      BindOptions: { Propagation: 'rslave' },
    }),
  }));
}

/** Returns the variables with which a container downloads as the host would. */
export function downloadVariables(env: Environment): readonly string[] {
  const proxies = proxyVariables(env, { noProxy: [] });
  const { DEBIAN_MIRROR, DEBIAN_SECURITY_MIRROR, DEBIAN_ARCHIVE, DEBIAN_SNAPSHOT, NODEJS_ORG_MIRROR } = env;
  const variables = {
    ...proxies,
    DEBIAN_MIRROR,
    DEBIAN_SECURITY_MIRROR,
    DEBIAN_ARCHIVE,
    DEBIAN_SNAPSHOT,
    NODEJS_ORG_MIRROR,
  };
  return Object.entries(variables).flatMap(([name, value]) => (value ? [`${name}=${value}`] : []));
}

/** Returns the ports of the host's loopback interface that a proxy or mirror has. */
export function loopbackPortsOf(
  { network }: { readonly network: Pick<NetworkSettings, 'mirrors' | 'localRegistryPort'> },
  env: Environment,
): readonly number[] {
  const addresses = [
    ...downloadVariables(env).flatMap((variable) => /^(?:HTTPS?_PROXY|DEBIAN_\w+)=(.*)/.exec(variable)?.[1] ?? []),
    ...network.mirrors.map(({ url }) => url),
  ].map((address) => (address.includes('://') ? address : `http://${address}`));
  const local = addresses.flatMap((address) =>
    URL.canParse(address) && isLoopback(hostnameOf(new URL(address))) ? [portOf(new URL(address))] : [],
  );
  return [...new Set(local)].filter((port) => port !== network.localRegistryPort).sort((a, b) => a - b);
}

export interface ContainerRequest {
  readonly label: string;
  readonly settings: ClusterSettings;
  readonly engine: EngineFacts;
  readonly env: Environment;
  /** The CAs that the container gets. Its processes read them only when they start. */
  readonly cas: string;
  readonly hostPort: number;
  /** The names by which other containers on the cluster's network reach the API server. */
  readonly aliases: readonly string[];
}

/** Returns everything but the image and the command of a cluster's container. */
export function containerConfig(request: ContainerRequest): Docker.ContainerCreateOptions {
  const { label, settings, engine, env, cas, hostPort, aliases } = request;
  const [name, registryPort] = [containerName(label), settings.network.localRegistryPort];
  const at = (port: number): Docker.PortBinding[] => [{ HostIp: '127.0.0.1', HostPort: String(port) }];
  // The engine itself pushes to the registry, so it must publish that port.
  const registry = registryPort === undefined ? {} : { [`${registryPort}/tcp`]: at(registryPort) };
  const ports = { [`${apiPort}/tcp`]: at(hostPort), ...registry };
  const [binds, loopback] = [bindsOf(settings.mounts), loopbackPortsOf(settings, env).join()];
  const variables = [`PATH=${standardPath}`, 'HOME=/root', ...sharedCacheVariables, ...downloadVariables(env)];
  // A rootless engine cannot create devices. Podman's containers are privileged, and have them all.
  const tun = { PathOnHost: '/dev/net/tun', PathInContainer: '/dev/net/tun', CgroupPermissions: 'rwm' };
  return {
    name,
    Hostname: 'coxswain',
    Env: variables,
    // The image's health check is for a container that is a node itself.
    Healthcheck: { Test: ['NONE'] },
    Labels: {
      [clusterLabel]: label,
      [portLabel]: String(hostPort),
      [loopbackLabel]: loopback,
      [configLabel]: shortHash(JSON.stringify([binds, registry, loopback, variables, cas])),
    },
    ExposedPorts: Object.fromEntries(Object.keys(ports).map((port) => [port, {}])),
    HostConfig: {
      ...(nodeContainer.HostConfig as unknown as Docker.HostConfig),
      ...engineSettings(engine),
      ...(engine.isRootless && engine.product === 'Docker' && { Devices: [tun] }),
      NetworkMode: name,
      RestartPolicy: { Name: 'no' },
      PortBindings: ports,
      Mounts: [volumeMount, ...binds],
    },
    NetworkingConfig: { EndpointsConfig: { [name]: { Aliases: [...aliases] } } },
  };
}

/** Adds the kernel modules of the engine's host, which nodes mount as kind's do. */
export function withKernelModules(config: Docker.ContainerCreateOptions): Docker.ContainerCreateOptions {
  const modules = { Type: 'bind', Source: '/lib/modules', Target: '/lib/modules', ReadOnly: true } as const;
  return { ...config, HostConfig: { ...config.HostConfig, Mounts: [...(config.HostConfig?.Mounts ?? []), modules] } };
}
