import type { Runnable } from '../../base/lifecycle.ts';
import { isOfflineEnvironment } from '../../cluster/model/config/cluster-settings.ts';
import { resolveTag } from '../../cluster/images/outbound/registry-digest.ts';
import type { RegistryAccess } from '../../cluster/images/outbound/registry-requests.ts';
import { layoutRegistry } from '../../cluster/images/registry/layout-registry.ts';
import type { ImagePlaces } from '../../cluster/images/store/cluster-images.ts';

/** Must match /etc/containerd/certs.d/_default/hosts.toml in the node image. */
const address = { host: '127.0.0.1', port: 5000 };

export function nodeRegistryAccess(): RegistryAccess {
  return { network: { offline: isOfflineEnvironment(process.env), mirrors: [], caFiles: [] }, env: process.env };
}

/** Serves the built-in and loaded images to a node that has no uplink process, so that every pull policy works. */
export function nodeRegistry({ layout, replaced }: ImagePlaces): Runnable {
  const access = nodeRegistryAccess();
  return layoutRegistry(layout, address, {
    replaced,
    isOnline: !access.network.offline,
    registryDigest: (name) => resolveTag(name, access),
  });
}
