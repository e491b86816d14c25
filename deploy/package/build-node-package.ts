// node deploy/package/build-node-package.ts CACHE BUNDLE OUT [--fast]
//
// Writes OUT/coxswain-node-linux-ARCH-VERSION.tgz and prints its path. This npm package holds what
// "coxswain internal build-images" has built in CACHE, and pkg/cluster/rootfs/node-package.ts describes its files. With --fast,
// it is larger, but takes seconds instead of minutes.
import { createReadStream, readFileSync, realpathSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { parseArgs } from 'node:util';
import { createGunzip, createGzip } from 'node:zlib';
import { currentRootfs } from '../../pkg/cluster/host/rootfs.ts';
import { writeBlob } from '../../pkg/cluster/images/oci/blob-writer.ts';
import { isComponentImage } from '../../pkg/cluster/images/store/built-in-images.ts';
import { exportImages } from '../../pkg/cluster/images/store/export-images.ts';
import { importImages } from '../../pkg/cluster/images/node-images/import-images.ts';
import { imageName, layoutImages } from '../../pkg/cluster/images/oci/layout-index.ts';
import { layerType, OciLayout } from '../../pkg/cluster/images/oci/oci-layout.ts';
import { blobFile, type Descriptor } from '../../pkg/cluster/images/oci/oci.ts';
import { bundleRelease, provideNodeCommands } from '../../pkg/cluster/rootfs/bundle-files.ts';
import { nodePackageName, type NodePackageManifest } from '../../pkg/cluster/rootfs/node-package.ts';
import { packFiles } from './npm-archive.ts';
import { compressionFlags, runZstd, writeArchives } from './write-archives.ts';

const { values, positionals } = parseArgs({ options: { fast: { type: 'boolean' } }, allowPositionals: true });
const isFast = values.fast === true;
const chunkSize = 2 ** 20;

/**
 * Compresses the layers again, because a local build favors speed. Those of the component images are the largest, and
 * get zstd. The others keep gzip, because users may copy those images to Docker 20.10, which reads nothing else.
 */
async function compressLayers(layout: OciLayout, rootfs: string): Promise<void> {
  const images = layoutImages(layout.directory);
  const ofComponents = layout.blobsOf(images.filter((image) => isComponentImage(imageName(image))));
  const layers = new Map<string, Promise<Descriptor>>();
  const compress = async (layer: Descriptor): Promise<Descriptor> => {
    const source = blobFile(layout.blobs, layer.digest);
    const store = (compressed: AsyncIterable<Buffer>): ReturnType<typeof writeBlob> =>
      writeBlob(layout.blobs, compressed);
    if (!ofComponents.includes(layer.digest)) {
      if (isFast) return layer;
      const gzip = createGzip({ level: 9, chunkSize });
      return { ...layer, ...(await pipeline(createReadStream(source), createGunzip({ chunkSize }), gzip, store)) };
    }
    const tar = `${source}.tar`;
    const compressed = `${tar}.zst`;
    await runZstd(rootfs, ['--decompress', source, '-o', tar]);
    await runZstd(rootfs, [...compressionFlags(isFast), '--rm', tar]);
    const blob = await store(createReadStream(compressed));
    await rm(compressed);
    return { ...layer, mediaType: `${layerType}+zstd`, ...blob };
  };
  const compressOnce = (layer: Descriptor): Promise<Descriptor> => {
    const result = layers.get(layer.digest) ?? compress(layer);
    layers.set(layer.digest, result);
    return result;
  };
  await Promise.all(
    images.map(async (image) => {
      const manifest = layout.manifest(image.digest);
      const compressed = { ...manifest, layers: await Promise.all((manifest?.layers ?? []).map(compressOnce)) };
      const blob = await writeBlob(layout.blobs, [Buffer.from(JSON.stringify(compressed))]);
      await layout.writeRef({ ...image, ...blob });
    }),
  );
  await layout.writeIndex();
  await layout.pruneBlobs();
}

/** Writes the package's files into `work/package`. `work` is also the state directory in which images are unpacked. */
async function writeContents(cache: string, bundle: string, work: string): Promise<NodePackageManifest> {
  const rootfs = realpathSync(currentRootfs(cache));
  const commands = path.dirname((await provideNodeCommands(cache, bundle)).bundle);
  const target = path.join(work, 'package');
  const layout = new OciLayout(path.join(target, 'layout'));
  await exportImages(['npm', path.join(cache, 'layout'), layout.directory], process.stdout);
  await compressLayers(layout, rootfs);
  await mkdir(path.join(work, 'cache'));
  await symlink(rootfs, currentRootfs(path.join(work, 'cache')));
  await importImages(work, { layout: layout.directory });
  // Each host gets its own ID of containerd.
  await rm(path.join(work, 'root/io.containerd.grpc.v1.introspection/uuid'), { force: true });
  const trees = { rootfs, commands, containerd: path.join(work, 'root') };
  return {
    release: (await bundleRelease(bundle)) ?? '',
    rootfs: path.basename(rootfs).replace('rootfs-', ''),
    commands: path.basename(commands),
    packed: await writeArchives({ target, trees, rootfs, isFast }),
  };
}

async function buildPackage(cache: string, bundle: string, out: string): Promise<string> {
  const { version, repository } = JSON.parse(
    readFileSync(path.join(import.meta.dirname, '../../package.json'), 'utf8'),
  ) as {
    readonly version: string;
    readonly repository?: unknown;
  };
  await mkdir(out, { recursive: true });
  const work = await mkdtemp(path.join(out, '.node.'));
  try {
    const manifest = {
      name: nodePackageName,
      version,
      description: 'Root filesystem and built-in images for the nodes of Coxswain',
      license: 'SEE LICENSE IN usr/share/doc of the root filesystem',
      repository,
      os: ['linux'],
      cpu: [process.arch],
      coxswain: await writeContents(cache, bundle, work),
    };
    await writeFile(path.join(work, 'package/package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
    const file = path.join(work, 'package.tgz');
    await packFiles(work, file, isFast ? 1 : 6);
    const archive = path.join(out, `${nodePackageName}-${version}.tgz`);
    await rename(file, archive);
    return archive;
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

const [cache, bundle, out] = positionals.map((name) => path.resolve(name));
if (cache === undefined || bundle === undefined || out === undefined) {
  process.stderr.write('usage: build-node-package.ts CACHE BUNDLE OUT [--fast]\n');
  process.exit(2);
}
process.umask(0o022);
void buildPackage(cache, bundle, out).then((archive) => process.stdout.write(`${archive}\n`));
