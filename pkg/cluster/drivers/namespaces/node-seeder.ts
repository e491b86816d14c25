import type { NodeSpec } from '../../model/contracts/topology.ts';
import { ImageStore } from '../../images/node-images/image-store.ts';
import { nodeTemplates, type TemplateOptions } from '../../images/node-images/node-template.ts';
import { isSeeded, markUnseeded, seedImages } from '../../images/node-images/seed-images.ts';
import { restoreLostLayers } from '../../images/shared-layers/lost-layers.ts';
import { treeStoreOfCache } from '../../host/tree-store.ts';
import { clusterBlobStores, imagePlaces } from '../../images/store/cluster-images.ts';
import { binOf, cacheFiles, cacheOf, nodeDirectory, sandboxOf } from '../../model/state/layout.ts';
import { pathOnDisk } from '../../model/state/node-disk.ts';
import { dockerImageStore, seedDocker } from './docker-engine.ts';
import { runningRuntimes } from '../../network/uplink/image-host.ts';
import type { SandboxConfig } from './sandbox-config.ts';

/** Gives the container runtime of a stopped node its first images. Does nothing if the node has them. */
export type NodeSeeder = (node: Pick<NodeSpec, 'name'>) => Promise<void>;

interface SeederOptions extends Pick<SandboxConfig, 'nodes' | 'runtime'>, Pick<TemplateOptions, 'builtInNames'> {
  readonly stateDirectory: string;
  /** The OCI layout with the built-in images. */
  readonly images: string;
  readonly progress: (detail: string) => void;
  readonly warn: (text: string) => void;
}

/** Unpacks the built-in images once for all nodes. */
export async function prepareNodeSeeder(options: SeederOptions): Promise<NodeSeeder> {
  const { stateDirectory, nodes, runtime, images, progress, warn } = options;
  const root = sandboxOf(stateDirectory);
  const cache = cacheOf(stateDirectory);
  const runtimeRoot = ({ name }: Pick<NodeSpec, 'name'>): string =>
    pathOnDisk(nodeDirectory(root, name), `/var/lib/${runtime}`);
  const store =
    runtime === 'docker'
      ? dockerImageStore(cache, binOf(stateDirectory))
      : new ImageStore(cacheFiles.containerd.pathIn(cache));
  const restoreLayers = (node: Pick<NodeSpec, 'name'>): Promise<boolean> =>
    restoreLostLayers(runtimeRoot(node), treeStoreOfCache(cache), clusterBlobStores(imagePlaces(stateDirectory)));
  for (const node of nodes) {
    if (await restoreLayers(node)) continue;
    warn(`${node.name} has lost a layer of a built-in image, and must pull its own images again`);
    await markUnseeded(runtimeRoot(node));
  }
  const digest = await store.prepareFor(nodes.map(runtimeRoot), images, progress);
  const nodeTemplate = nodeTemplates({
    places: imagePlaces(stateDirectory),
    base: { root: store.template, layout: images, digest },
    builtInNames: options.builtInNames,
    runningNodes: () => runningRuntimes(root),
    progress,
    warn,
  });
  return async (node) => {
    if (isSeeded(runtimeRoot(node))) return;
    if (runtime === 'docker') return seedDocker(store.template, runtimeRoot(node), digest);
    await seedImages(await nodeTemplate(node.name), runtimeRoot(node), digest);
    // The template of the loaded images can have the layers of an earlier build.
    await restoreLayers(node);
  };
}
