import type { Runnable } from '../../../base/lifecycle.ts';
import { isOfflineEnvironment } from '../../config/cluster-settings.ts';
import { Reachability, unreachableHubWarning } from '../../images/outbound/reachability.ts';
import { layoutRegistry } from '../../images/registry/layout-registry.ts';
import type { ImagePlaces } from '../../images/store/cluster-images.ts';

/** Must match /etc/containerd/certs.d/_default/hosts.toml in the node image. */
const address = { host: '127.0.0.1', port: 5000 };

export interface NodeRegistry {
  readonly service: Runnable;
  /** Waits for the first check of Docker Hub. */
  readonly warnIfHubIsUnreachable: () => Promise<void>;
}

/** Serves the built-in and loaded images to a node that has no uplink process, so that every pull policy works. */
export function nodeRegistry({ layout, replaced }: ImagePlaces): NodeRegistry {
  const offline = isOfflineEnvironment(process.env);
  const reachability = new Reachability({ offline, mirrors: [] }, process.env);
  const isReachable = (registry: string): Promise<boolean> => reachability.check(registry);
  const isHubReachable = offline ? undefined : isReachable('docker.io');
  return {
    service: layoutRegistry(layout, address, { replaced, isReachable, isOnline: !offline }),
    async warnIfHubIsUnreachable() {
      if ((await isHubReachable) === false) process.stderr.write(`warning: ${unreachableHubWarning}\n`);
    },
  };
}
