import { link, mkdir, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { containerdConfig } from '../../model/config/containerd-config.ts';
import { unusableImages } from '../ctr-tables.ts';
import { ociArchive } from '../oci/image-archives.ts';
import { layoutImages, type LayoutImage } from '../oci/layout-index.ts';
import { linkDuplicates } from './link-duplicates.ts';
import { OciLayout } from '../oci/oci-layout.ts';
import { snapshotDirectories, snapshotsInRoot } from '../shared-layers/layer-store.ts';
import { withTemporaryDaemon, type RunBesideDaemon } from './temporary-daemon.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { inParallel } from '../../host/in-parallel.ts';
import { listDirectory } from '../../host/proc.ts';
import type { Descriptor } from '../oci/oci.ts';
import { contentStore } from '../store/cluster-images.ts';

export interface ImportOptions {
  readonly layout: string;
  /** Defaults to all images of the layout. */
  readonly images?: readonly LayoutImage[];
  /** Unpacked files that have an equal one below these paths become hard links, so the disk never writes them. */
  readonly originals?: readonly string[];
}

const state = '/run/coxswain-import';
const socket = `${state}/containerd.sock`;
const ctr = ['ctr', '--address', socket, '--namespace', 'k8s.io'];
/** One import uses a single CPU, and often waits for the disk. */
const importsMax = 4;

/** Replaces containerd's copies of the layout's blobs with hard links. Neither side modifies a blob. */
async function shareBlobs(layout: OciLayout, root: string): Promise<void> {
  const blobs = path.join(root, contentStore);
  for (const name of listDirectory(blobs)) {
    const temporary = path.join(root, '..', name);
    // This only saves space, so a failure is ignored.
    await link(path.join(layout.blobs, name), temporary)
      .then(() => rename(temporary, path.join(blobs, name)))
      .catch(() => undefined);
  }
}

/** Returns images in groups that can be unpacked independently, the largest first. */
function groupedByBaseLayer(layout: OciLayout, images: readonly LayoutImage[]): readonly (readonly LayoutImage[])[] {
  // An index has no layers of its own. All indexes form one group.
  const baseLayer = ({ digest }: LayoutImage): Descriptor | undefined => layout.manifest(digest)?.layers?.[0];
  const largestFirst = images.toSorted((a, b) => (baseLayer(b)?.size ?? 0) - (baseLayer(a)?.size ?? 0));
  return [...Map.groupBy(largestFirst, (image) => baseLayer(image)?.digest).values()];
}

export interface TemporaryContainerd {
  readonly root: string;
  /** Its socket, as this process reaches it. */
  readonly socket: string;
  readonly run: RunBesideDaemon;
  /** Runs ctr in the namespace of Kubernetes, and returns its output. */
  readonly ctr: (args: readonly string[]) => Promise<string>;
}

const logFileIn = (directory: string): string => path.join(directory, 'containerd.log');

/** Runs a containerd without CRI, whose root is `directory/root`, while `use` runs. */
export async function withTemporaryContainerd(
  directory: string,
  use: (containerd: TemporaryContainerd) => Promise<void>,
): Promise<void> {
  const root = path.resolve(directory, 'root');
  const config = path.resolve(directory, 'config.toml');
  await mkdir(root, { recursive: true });
  await writeFile(
    config,
    containerdConfig({ restrictOomScoreAdjust: true, root, state }).replace(
      'disabled_plugins = [',
      'disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.cri.v1.images", "io.containerd.cri.v1.runtime", ',
    ),
  );
  const daemon = {
    toolbox: toolboxFor(directory),
    command: ['containerd', '--config', config],
    socket,
    probe: [...ctr, 'version'],
    logFile: logFileIn(directory),
  };
  await withTemporaryDaemon(daemon, (run, socketFromHere) =>
    use({ root, socket: socketFromHere, run, ctr: (args) => run([...ctr, ...args]) }),
  );
}

/** The kernel leaves these with the mode 000, so their owner can neither read nor remove them. No mount needs them. */
function overlayScratchDirectories(root: string): readonly string[] {
  return snapshotDirectories(root).map((snapshot) => path.join(snapshot, 'work/work'));
}

/** Imports and unpacks images into the containerd root `directory/root`. */
export async function importImages(directory: string, options: ImportOptions): Promise<void> {
  const { images = layoutImages(options.layout), originals } = options;
  const layout = new OciLayout(options.layout);
  const root = path.resolve(directory, 'root');
  await withTemporaryContainerd(directory, async ({ run }) => {
    const importing = [...ctr, 'images', 'import', '--local', '--all-platforms', '-'];
    await inParallel(groupedByBaseLayer(layout, images), importsMax, (group) =>
      run(importing, ociArchive(layout, group)),
    );
    const unusable = unusableImages(await run([...ctr, 'images', 'check']));
    if (unusable.length > 0) {
      const problem = `containerd did not unpack ${unusable.join(', ')}; its log is ${logFileIn(directory)}`;
      throw new ClusterError('command-failed', problem, 'check that the disk has 2 GB free');
    }
    await run(['rm', '-rf', '--', ...overlayScratchDirectories(root)]);
  });
  await shareBlobs(layout, root);
  if (originals !== undefined) await linkDuplicates([path.join(root, snapshotsInRoot)], originals);
  // Nodes get hard links to these files, and never check them.
  await toolboxFor(directory).sync(root);
}
