/**
 * Unpacks each layer once for all nodes. One containerd extracts it, and the others get hard links to its files. An
 * overlay copies a file before it changes it, so nothing that a container writes reaches these files.
 */
import { must } from '../../../base/assert.ts';
import { finishAll } from '../../host/in-parallel.ts';
import type { StoredImage } from '../oci/blob-stores.ts';
import type { StoredLayer } from '../oci/oci-layout.ts';
import { chainIds, formatBytes } from '../oci/oci.ts';
import type { TemporarySnapshot } from './client.ts';
import { layerDirectory, type ContainerdRoot } from './root.ts';
import { UnpackError } from './unpack-error.ts';

export interface LayerSharing {
  /** These get the image's layers. They must have its blobs. */
  readonly targets: readonly ContainerdRoot[];
  /** These may have some of the layers already. */
  readonly donors?: readonly ContainerdRoot[];
  /** Runs a command that sees the roots' directories, as root of the nodes. Throws if it fails. */
  readonly run: (command: readonly string[]) => Promise<unknown>;
  readonly progress?: (detail: string) => void;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Usage: SOURCE TARGET...
 *
 * cron, logrotate and Postfix reject files that have several links, so their directories are copied. Syncing the whole
 * file system would also wait for whatever else the user has written, so a small layer is synced file by file.
 */
const linkScript = `
set -e
source=$1
shift
for target; do
  cp --archive --link "$source/." "$target"
  for name in etc var/spool; do
    if [ -d "$source/$name" ] && [ "$(realpath "$source/$name")" = "$source/$name" ]; then
      cp --archive --remove-destination "$source/$name/." "$target/$name"
    fi
  done
done
if [ "$(find "$source" | head -n 100 | wc -l)" -lt 100 ]; then
  find "$source" "$@" '(' -type d -o -type f ')' -exec sync -- {} +
else
  sync --file-system "$source"
fi`;

/** Returns how many of an image's layers a containerd has unpacked, and keeps those. */
async function keepUnpackedLayers({ client }: ContainerdRoot, chain: readonly string[]): Promise<number> {
  for (const [index, chainId] of [...chain.entries()].reverse()) {
    if (!(await client.hasSnapshot(chainId))) continue;
    await client.keep('snapshot', chainId);
    if (await client.hasSnapshot(chainId)) return index + 1;
  }
  return 0;
}

interface NewLayer {
  readonly root: ContainerdRoot;
  readonly snapshot: TemporarySnapshot;
}

async function extract({ root, snapshot }: NewLayer, layer: StoredLayer, signal?: AbortSignal): Promise<string> {
  const diffId = await root.client.unpack(layer.descriptor, snapshot, signal).catch((cause: unknown) => {
    signal?.throwIfAborted();
    throw UnpackError.fromRuntime(layer, cause);
  });
  if (diffId !== layer.diffId) throw UnpackError.forOtherContent(layer);
  return layerDirectory(root, snapshot);
}

/** Makes sure that all targets have all layers of an image unpacked. Throws UnpackError for an invalid layer. */
export async function shareLayers(image: StoredImage, sharing: LayerSharing): Promise<void> {
  const { targets, donors = [], run, progress, signal } = sharing;
  const chain = chainIds(image.layers.map(({ diffId }) => diffId));
  const counts = new Map<ContainerdRoot, number>();
  await finishAll([...targets, ...donors].map(async (root) => counts.set(root, await keepUnpackedLayers(root, chain))));
  for (const [index, layer] of image.layers.entries()) {
    const hasLayer = (root: ContainerdRoot): boolean => (counts.get(root) ?? 0) > index;
    const lacking = targets.filter((root) => !hasLayer(root));
    if (lacking.length === 0) continue;
    signal?.throwIfAborted();
    const size = formatBytes(layer.descriptor.size ?? 0);
    progress?.(`unpacking layer ${index + 1} of ${chain.length} of ${image.name} (${size})`);
    const chainId = must(chain[index], 'each layer has a chain ID');
    const newLayers = await Promise.all(
      lacking.map(async (root) => ({ root, snapshot: await root.client.createSnapshot('Prepare', chain[index - 1]) })),
    );
    const donor = [...targets, ...donors].find(hasLayer);
    const source =
      donor === undefined
        ? await extract(must(newLayers[0], 'a target lacks the layer'), layer, signal)
        : layerDirectory(donor, await donor.client.createSnapshot('View', chainId));
    const directories = newLayers.map(({ root, snapshot }) => layerDirectory(root, snapshot));
    await run(['sh', '-c', linkScript, 'sh', source, ...directories.filter((directory) => directory !== source)]);
    await finishAll(newLayers.map(({ root, snapshot }) => root.client.commitSnapshot(snapshot, chainId)));
  }
}
