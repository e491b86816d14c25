import type { Runnable } from '../../../../base/lifecycle.ts';
import { isOfflineEnvironment } from '../../../../cluster-model/config/cluster-settings.ts';
import { Reachability, unreachableHubWarning } from '../../../../images/outbound/reachability.ts';
import { currentDigest } from '../../../../images/outbound/registry-digest.ts';
import type { RegistryAccess } from '../../../../images/outbound/registry-requests.ts';
import { layoutRegistry } from '../../../../images/registry/layout-registry.ts';
import type { ImagePlaces } from '../../../../images/store/cluster-images.ts';

/** Must match /etc/containerd/certs.d/_default/hosts.toml in the node image. */
const address = { host: '127.0.0.1', port: 5000 };

export interface NodeRegistry {
  readonly service: Runnable;
  /** Waits for the first check of Docker Hub. */
  readonly warnIfHubIsUnreachable: () => Promise<void>;
}

export function nodeRegistryAccess(): RegistryAccess {
  return { network: { offline: isOfflineEnvironment(process.env), mirrors: [], caFiles: [] }, env: process.env };
}

/** Serves the built-in and loaded images to a node that has no uplink process, so that every pull policy works. */
export function nodeRegistry({ layout, replaced }: ImagePlaces): NodeRegistry {
  const access = nodeRegistryAccess();
  const { offline } = access.network;
  const reachability = new Reachability(access.network, access.env);
  const isReachable = (registry: string): Promise<boolean> => reachability.check(registry);
  const isHubReachable = offline ? undefined : isReachable('docker.io');
  return {
    service: layoutRegistry(layout, address, {
      replaced,
      isOnline: !offline,
      registryDigest: (name) => currentDigest(name, access),
    }),
    async warnIfHubIsUnreachable() {
      if ((await isHubReachable) === false) process.stderr.write(`warning: ${unreachableHubWarning}\n`);
    },
  };
}
