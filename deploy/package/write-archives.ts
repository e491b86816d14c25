/** Writes the archives of the node package, and the tools that extract them. */
import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { extract } from 'tar';
import { resolveInRoot } from '../../pkg/base/files/resolve-in-root.ts';
import type { CommandOptions } from '../../pkg/cluster/model/contracts/node.ts';
import { hostArchitecture } from '../../pkg/cluster/host/architecture.ts';
import { inParallel } from '../../pkg/cluster/host/in-parallel.ts';
import { withOwnLibraries } from '../../pkg/cluster/host/rootfs.ts';
import { mustRun } from '../../pkg/cluster/host/run-command.ts';
import { OciLayout } from '../../pkg/cluster/images/oci/oci-layout.ts';
import { blobFile } from '../../pkg/cluster/images/oci/oci.ts';
import { tarStream } from '../../pkg/cluster/images/oci/tar-stream.ts';
import type { PackedTrees } from '../../pkg/cluster/rootfs/node-package.ts';
import { librariesOf, libraryDirectory } from '../../pkg/cluster/rootfs/rootfs-files.ts';
import { planArchives, type Entries, type Trees } from './plan-archives.ts';

export interface ArchiveOptions {
  /** The package's directory, which has its `layout` already. */
  readonly target: string;
  readonly trees: Trees;
  /** The root filesystem from which the tools come. */
  readonly rootfs: string;
  readonly isFast: boolean;
}

/**
 * The long window finds the code that the Go programs share, and the code that the bundles share. The fast level must
 * also keep the package below the limit of npm's registry, because a rehearsal checks that.
 */
export function compressionFlags(isFast: boolean): readonly string[] {
  return [isFast ? '-7' : '-19', '--long=27'];
}

/** Runs the zstd of a root filesystem, which also reads gzip. */
export async function runZstd(rootfs: string, flags: readonly string[], options?: CommandOptions): Promise<void> {
  const [program, ...args] = withOwnLibraries(rootfs, 'usr/bin/zstd');
  await mustRun(program, [...args, '--quiet', ...flags], options);
}

async function writeArchive(name: string, entries: Entries, { target, rootfs, isFast }: ArchiveOptions): Promise<void> {
  const flags = [...compressionFlags(isFast), '-o', path.join(target, name)];
  await runZstd(rootfs, flags, { input: Readable.from(tarStream(entries)) });
}

async function copyTools(rootfs: string, target: string): Promise<void> {
  const programs = ['usr/bin/busybox', 'usr/bin/zstd'];
  const loader = `${libraryDirectory()}/${hostArchitecture().loader}`;
  for (const name of [...programs, loader, ...(await librariesOf(rootfs, programs))]) {
    await mkdir(path.dirname(path.join(target, name)), { recursive: true });
    await copyFile(resolveInRoot(rootfs, name), path.join(target, name));
  }
}

/** Returns the digests of the layers, the largest first. */
async function extractLayers(layout: OciLayout, target: string, rootfs: string): Promise<readonly string[]> {
  const all = (await layout.refs()).flatMap((image) => layout.layersOf(image)).map(({ descriptor }) => descriptor);
  const digests = new Set(all.sort((a, b) => (b.size ?? 0) - (a.size ?? 0)).map(({ digest }) => digest));
  for (const digest of digests) {
    const cwd = blobFile(target, digest);
    await mkdir(cwd);
    const file = `${cwd}.tar`;
    await runZstd(rootfs, ['--decompress', blobFile(layout.blobs, digest), '-o', file]);
    await extract({ file, cwd, chmod: true, processUmask: 0 });
    await rm(file);
  }
  return [...digests];
}

export async function writeArchives(options: ArchiveOptions): Promise<PackedTrees> {
  const { target, trees, rootfs } = options;
  const layout = new OciLayout(path.join(target, 'layout'));
  const extracted = await mkdtemp(path.join(target, '.layers-'));
  const layers = await extractLayers(layout, extracted, rootfs);
  const { parts, links } = await planArchives({ layout: layout.directory, layers: extracted }, trees);
  await rm(extracted, { recursive: true });
  const archives = parts.map((entries, index) => ({ name: `files-${index}.tar.zst`, entries }));
  await inParallel(archives, availableParallelism(), ({ name, entries }) => writeArchive(name, entries, options));
  await writeArchive('links.tar.zst', links, options);
  await copyTools(rootfs, path.join(target, 'tools'));
  return { layers, parts: archives.map(({ name }) => name) };
}
