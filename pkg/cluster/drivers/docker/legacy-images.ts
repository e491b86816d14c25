import { createReadStream } from 'node:fs';
import { listedImages } from '../../images/ctr-tables.ts';
import {
  importCommand,
  loadImages,
  type ImportArchive,
  type LoadedImage,
  type LoadOptions,
} from '../../images/load-images.ts';
import { decodeIndex, encodeIndex, imageName, markLoaded, type LayoutImage } from '../../images/layout-index.ts';
import { isControlPlane } from '../../contracts/topology.ts';
import type { LegacyNode } from './legacy-node.ts';

/** The index of the control plane's registry, which serves blobs from that node's containerd. */
const servedIndex = '/var/lib/coxswain/served/index.json';
const ctrImages = ['ctr', '--namespace', 'k8s.io', 'images'];

/** Adds the images to the cluster's registry, for pods whose pull policy is Always and for nodes that join later. */
async function serve(control: LegacyNode, loaded: readonly LoadedImage[]): Promise<void> {
  const { code, stdout } = await control.exec(['cat', servedIndex]);
  // A node of release 1.36.0 has no such registry.
  if (code !== 0) return;
  const isLoaded = (image: LayoutImage): boolean => loaded.some(({ name }) => name === imageName(image));
  const before = decodeIndex(stdout);
  const added = listedImages(await control.mustExec([...ctrImages, 'ls']))
    .filter(isLoaded)
    .map(markLoaded);
  const manifests = [...added, ...before.filter((image) => !isLoaded(image))];
  await control.writeFile(servedIndex, encodeIndex(manifests));
}

/** Imports images into each node of a cluster that has a container for each. */
export async function loadIntoNodes(
  nodes: readonly LegacyNode[],
  options: Omit<LoadOptions, 'nodes' | 'delivery'>,
): Promise<readonly LoadedImage[]> {
  const importArchive: ImportArchive = async ({ name }, file) => {
    await nodes.find((node) => node.name === name)?.mustExec(importCommand, { input: createReadStream(file) });
  };
  const loaded = await loadImages({ ...options, nodes, delivery: { importArchive } });
  for (const control of nodes.filter(isControlPlane)) await serve(control, loaded);
  return loaded;
}
