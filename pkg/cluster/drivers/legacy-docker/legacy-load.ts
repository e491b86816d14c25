/** Loads images into a cluster of release 1.36.0 or 2.0.0, whose nodes are containers that share no files. */
import { Readable } from 'node:stream';
import { advice, coxswain } from '../../../base/advice.ts';
import { errorMessage } from '../../../base/errors.ts';
import { ClusterError } from '../../../cluster-model/contracts/cluster-error.ts';
import type { ClusterNode } from '../../../cluster-model/contracts/node.ts';
import { checkResult } from '../../../host/run-command.ts';
import { targetOfImage } from '../../../images/oci/blob-stores.ts';
import { listedImages } from '../../../images/ctr-tables.ts';
import { importCommand, importedNames, ociArchive } from '../../../images/oci/image-archives.ts';
import { imageName } from '../../../images/oci/layout-index.ts';
import { loadedImage, withStagedImages, type LoadedImage, type StageOptions } from '../../../images/load-images.ts';

type Node = Pick<ClusterNode, 'name' | 'isUp' | 'exec'>;

/** Returns the digests that the node had before, by name. */
async function importOnNode(node: Node, archive: AsyncIterable<Buffer>): Promise<ReadonlyMap<string, string>> {
  if (!node.isUp) throw new Error('the node is not running');
  const listCommand = ['ctr', '--namespace', 'k8s.io', 'images', 'ls'];
  const before = listedImages(checkResult(listCommand, await node.exec(listCommand)));
  checkResult(importCommand, await node.exec(importCommand, { input: Readable.from(archive, { objectMode: false }) }));
  return new Map(before.map((image) => [imageName(image), image.digest]));
}

export function loadIntoContainers(
  sources: readonly string[],
  nodes: readonly Node[],
  options: Omit<StageOptions, 'known'>,
): Promise<readonly LoadedImage[]> {
  return withStagedImages(sources, { ...options, known: { layers: [] } }, async (layout, images) => {
    options.progress(`copying to ${nodes.map(({ name }) => name).join(', ')}`);
    const rows = images.flatMap((image) => importedNames(image.name, targetOfImage(image)));
    const results = await Promise.allSettled(nodes.map((node) => importOnNode(node, ociArchive(layout, rows))));
    const failures = results.flatMap((result, index) =>
      result.status === 'rejected' ? [`${nodes[index]?.name}: ${errorMessage(result.reason)}`] : [],
    );
    if (failures.length > 0) {
      const fix = advice`run ${coxswain('start')} if a node is stopped, and read /var/log/containerd.log (${coxswain('shell')})`;
      throw new ClusterError('command-failed', `not every node received the images: ${failures.join('; ')}`, fix);
    }
    return images.map((image) => {
      const { digest } = targetOfImage(image);
      const replacedOn = nodes.filter((_, index) => {
        const result = results[index];
        return result?.status === 'fulfilled' && (result.value.get(image.name) ?? digest) !== digest;
      });
      return loadedImage(
        image,
        replacedOn.map(({ name }) => name),
        options.architecture,
      );
    });
  });
}
