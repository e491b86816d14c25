import { statSync } from 'node:fs';
import type Docker from 'dockerode';
import { mountsOfNode, type ClusterSettings } from '../../config/cluster-settings.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { apiPort } from '../../contracts/topology.ts';
import type { EngineFacts } from './engine.ts';
import { pushPort } from './node-files.ts';

/** A node mounts over these paths when it boots, or needs its image's files there. */
const reservedPaths =
  /^\/((run|var\/run|proc|sys|usr\/lib\/coxswain|var\/lib\/containerd)(\/.*)?|usr|etc|var|var\/lib|)$/;

/** Rejects the settings that nodes in containers cannot honor. `created` are those of the existing containers. */
export function checkSettings(settings: ClusterSettings, created: ClusterSettings | undefined): void {
  const { mounts, network } = settings;
  const fixed = (of: ClusterSettings): string =>
    JSON.stringify([
      of.mounts.map(({ hostPath, nodePath, readOnly }) => [hostPath, nodePath, readOnly]),
      of.network.localRegistryPort,
    ]);
  if (created !== undefined && fixed(created) !== fixed(settings))
    throw new ClusterError(
      'boot-failed',
      'the mounts and the registry port of Docker nodes are fixed when the cluster is created',
      'omit --mount and --registry, or delete the cluster and create it again',
    );
  if (network.offline && network.mirrors.length > 0)
    throw new ClusterError('boot-failed', 'offline nodes cannot reach a mirror', 'leave out --mirror or --offline');
  for (const { hostPath, nodePath } of mounts) {
    if (statSync(hostPath, { throwIfNoEntry: false }) === undefined)
      throw new ClusterError('bad-file', `cannot mount ${hostPath}: it does not exist`, 'create it first');
    if (reservedPaths.test(nodePath.replace(/(.)\/+$/, '$1')))
      throw new ClusterError(
        'boot-failed',
        `cannot mount at ${nodePath}: a node needs that path`,
        'choose another path',
      );
  }
}

/** The forwarder listens on the engine's bridge, which a rootless engine keeps in a network namespace of its own. */
export function checkLoopbackPorts({ network }: ClusterSettings, engine: EngineFacts): void {
  if ((network.hostLoopbackPorts ?? []).length > 0 && engine.isRootless && !engine.reachesHostLoopback)
    throw new ClusterError(
      'boot-failed',
      `the nodes of rootless ${engine.product} cannot reach the host's loopback interface`,
      'omit --host-loopback-port and let the service listen on all addresses, or use --driver=namespaces',
    );
}

export function mountsOf({ mounts }: ClusterSettings, node: string): Docker.MountConfig {
  return mountsOfNode(mounts, node).map(({ hostPath, nodePath, readOnly }) => ({
    Type: 'bind',
    Source: hostPath,
    Target: nodePath,
    ReadOnly: readOnly,
  }));
}

/** The ports that the control plane's container publishes on the host's loopback. */
export function publishedPorts({ network }: ClusterSettings, hostPort: number): Docker.PortMap {
  const at = (port: number): Docker.PortBinding[] => [{ HostIp: '127.0.0.1', HostPort: String(port) }];
  return {
    [`${apiPort}/tcp`]: at(hostPort),
    ...(network.localRegistryPort !== undefined && { [`${pushPort}/tcp`]: at(network.localRegistryPort) }),
  };
}
