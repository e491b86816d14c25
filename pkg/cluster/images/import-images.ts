import { existsSync } from 'node:fs';
import { link, mkdir, readdir, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ClusterError } from '../contracts/cluster-error.ts';
import { containerdConfig } from '../config/containerd-config.ts';
import { unusableImages } from './ctr-tables.ts';
import { ociArchive } from './image-archives.ts';
import { layoutImages, type LayoutImage } from './layout-index.ts';
import { linkDuplicates } from './link-duplicates.ts';
import { OciLayout } from './oci-layout.ts';
import { withTemporaryDaemon } from './temporary-daemon.ts';
import { toolboxFor } from '../host/toolbox.ts';
import type { Alias } from '../../snapshot/image-aliases.ts';
import { inParallel } from '../host/in-parallel.ts';

export interface ImportOptions {
  /** An OCI layout. Absent when there are only aliases. */
  readonly layout?: string;
  readonly aliases?: readonly Alias[];
  /** Set if the layout may contain pulled images, which lack the blobs of other platforms. */
  readonly onlyOwnPlatform?: boolean;
  /** Unpacked files that have an equal one below these paths become hard links, so the disk never writes them. */
  readonly originals?: readonly string[];
}

const snapshots = 'io.containerd.snapshotter.v1.overlayfs/snapshots';
const state = '/run/coxswain-import';
const socket = `${state}/containerd.sock`;
const ctr = ['ctr', '--address', socket, '--namespace', 'k8s.io'];
/** One import uses a single CPU, and often waits for the disk. */
const importsMax = 4;

/** Replaces containerd's copies of the layout's blobs with hard links. Neither side modifies a blob. */
async function shareBlobs(layout: OciLayout, root: string): Promise<void> {
  const blobs = path.join(root, 'io.containerd.content.v1.content/blobs/sha256');
  for (const name of existsSync(blobs) ? await readdir(blobs) : []) {
    const temporary = path.join(root, '..', name);
    // This only saves space, so a failure is ignored.
    await link(path.join(layout.blobs, name), temporary)
      .then(() => rename(temporary, path.join(blobs, name)))
      .catch(() => undefined);
  }
}

/** Returns the layout's images in groups that can be unpacked independently, the largest first. */
function groupedByBaseLayer(layout: OciLayout): readonly (readonly LayoutImage[])[] {
  const groups = new Map<string, { readonly bytes: number; readonly images: LayoutImage[] }>();
  for (const image of layoutImages(layout.directory)) {
    // An index has no layers of its own. All indexes form one group.
    const { digest = '', size = 0 } = layout.manifest(image.digest)?.layers?.[0] ?? {};
    const group = groups.get(digest) ?? { bytes: size, images: [] };
    group.images.push(image);
    groups.set(digest, group);
  }
  return [...groups.values()].sort((a, b) => b.bytes - a.bytes).map(({ images }) => images);
}

/** Imports and unpacks images into the containerd root `directory/root`. */
export async function importImages(directory: string, options: ImportOptions): Promise<void> {
  const { aliases = [], onlyOwnPlatform = false, originals } = options;
  const layout = options.layout === undefined ? undefined : new OciLayout(options.layout);
  const [root, config] = [path.resolve(directory, 'root'), path.resolve(directory, 'config.toml')];
  await mkdir(root, { recursive: true });
  await writeFile(
    config,
    containerdConfig({ restrictOomScoreAdjust: true, root, state }).replace(
      'disabled_plugins = [',
      'disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.cri.v1.images", "io.containerd.cri.v1.runtime", ',
    ),
  );
  const logFile = path.join(directory, 'containerd.log');
  const command = ['containerd', '--config', config];
  const daemon = { toolbox: toolboxFor(directory), command, socket, probe: [...ctr, 'version'], logFile };
  await withTemporaryDaemon(daemon, async (run) => {
    if (layout !== undefined) {
      const importing = [...ctr, 'images', 'import', '--local', ...(onlyOwnPlatform ? [] : ['--all-platforms']), '-'];
      await inParallel(groupedByBaseLayer(layout), importsMax, (images) => run(importing, ociArchive(layout, images)));
      const unusable = unusableImages(await run([...ctr, 'images', 'check']));
      if (unusable.length > 0)
        throw new ClusterError(
          'command-failed',
          `containerd did not unpack ${unusable.join(', ')}; its log is ${logFile}`,
          'check that the disk has 2 GB free',
        );
    }
    for (const { from, to } of aliases) await run([...ctr, 'images', 'tag', from, to]);
  });
  if (layout !== undefined) await shareBlobs(layout, root);
  if (originals !== undefined) await linkDuplicates([path.join(root, snapshots)], originals);
  // Nodes get hard links to these files, and never check them.
  await daemon.toolbox.sync(root);
}
