import path from 'node:path';
import { loadImages, type LoadedImage } from '../images/load-images.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import type { LocalCluster } from '../lifecycle/local-cluster.ts';
import { requireFeatures } from '../contracts/driver-features.ts';
import type { NodeDriver } from '../contracts/node.ts';

/** A driver that copies images itself. The nodes of other drivers pull them from the layout in the state directory. */
interface ImageLoader extends NodeDriver {
  loadImages?(sources: readonly string[], progress: (detail: string) => void): Promise<readonly LoadedImage[]>;
}

/** Copies images to every node of a cluster, and to nodes that are added later. */
export function loadClusterImages(cluster: LocalCluster, sources: readonly string[]): Promise<readonly LoadedImage[]> {
  return cluster.locked(async () => {
    const { driver, progress, stateDirectory } = cluster.open();
    requireFeatures(driver.name, 'load');
    const nodes = await driver.nodes();
    // Stopped nodes would keep their old image of the same name.
    if (driver.isHalted === true) throw new ClusterError('not-up', 'the cluster is stopped', 'run "coxswain start"');
    const loader: ImageLoader = driver;
    const delivery = { layout: path.join(stateDirectory, 'cache', 'layout') };
    return progress.phase(
      'images loaded',
      (detail) => loader.loadImages?.(sources, detail) ?? loadImages({ sources, nodes, delivery, progress: detail }),
    );
  });
}
