import { existsSync } from 'node:fs';
import { copyFile, mkdir, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { must } from '../../../base/assert.ts';
import { isControlPlane, type NodeSpec } from '../../model/contracts/topology.ts';
import { sandboxFiles, sandboxOf } from '../../model/state/layout.ts';
import { removePath } from '../../host/removal.ts';
import { listedImages } from '../../images/ctr-tables.ts';
import { withTemporaryContainerd } from '../../images/node-images/import-images.ts';
import { BlobStores } from '../../images/oci/blob-stores.ts';
import { encodeIndex, imageName, type LayoutImage } from '../../images/oci/layout-index.ts';
import { contentStore, imagePlaces } from '../../images/store/cluster-images.ts';
import { imagesToSave, isBuiltImage } from '../../images/store/images-to-save.ts';
import { formerPaths } from './conversion.ts';

/** Gives containerd only the database of a node's copy, because it would collect the blobs that it takes for unused. */
async function listImages(copy: string, work: string): Promise<readonly LayoutImage[]> {
  const database = path.join(copy, formerPaths.containerd, 'io.containerd.metadata.v1.bolt');
  // A container that has never booted has none.
  if (!existsSync(database)) return [];
  await mkdir(path.join(work, 'root'), { recursive: true });
  await rename(database, path.join(work, 'root', path.basename(database)));
  let table = '';
  await withTemporaryContainerd(work, async ({ ctr }) => {
    table = await ctr(['images', 'ls']);
  });
  await removePath(work);
  return listedImages(table);
}

/** Returns a layout whose index has the built-in images of the nodes' release, and marks the loaded ones. */
async function provideIndex(controlCopy: string): Promise<string> {
  const layout = path.join(controlCopy, formerPaths.served);
  const index = path.join(layout, 'index.json');
  const builtIn = path.join(controlCopy, formerPaths.builtInIndex);
  if (existsSync(index)) return layout;
  await mkdir(layout, { recursive: true });
  await (existsSync(builtIn) ? copyFile(builtIn, index) : writeFile(index, encodeIndex([])));
  return layout;
}

/**
 * Gives the cluster the images that the nodes have loaded or pulled, in the way of a restored one. Returns the names of
 * their built-in images, which their manifests still use.
 */
export async function adoptImages(
  stateDirectory: string,
  copies: string,
  nodes: readonly NodeSpec[],
  warn: (text: string) => void,
): Promise<readonly string[]> {
  const work = sandboxFiles.saving.pathIn(sandboxOf(stateDirectory));
  const controlCopy = path.join(copies, must(nodes.find(isControlPlane), 'there is a control plane').name);
  const onNodes: LayoutImage[] = [];
  for (const { name } of nodes) onNodes.push(...(await listImages(path.join(copies, name), work)));
  const stores = new BlobStores([
    ...nodes.map(({ name }) => path.join(copies, name, formerPaths.containerd, contentStore)),
    path.join(controlCopy, formerPaths.builtInContainerd, contentStore),
    // A node does not download a layer that it already has with another compression.
    path.join(controlCopy, formerPaths.pushed, 'blobs'),
  ]);
  const places = { ...imagePlaces(stateDirectory), layout: await provideIndex(controlCopy) };
  const { images, incomplete } = imagesToSave(places, onNodes, stores, []);
  for (const name of incomplete) warn(`the image ${name} is incomplete on its node, so the cluster will pull it again`);
  await stores.writeLayout(places.saved, images);
  const ownNames = new Set(images.map(imageName));
  const builtInNames = onNodes.filter(isBuiltImage(places.layout)).map(imageName);
  return [...new Set(builtInNames)].filter((name) => !ownNames.has(name));
}
