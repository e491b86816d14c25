import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { tarCreateFlags, tarEnvironment } from '../../base/archive/extract-tar.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';
import { exists } from '../../kubelet/contracts/directory-entries.ts';
import { bufferMember, type NewMember } from '../../cluster/saved-files/archive.ts';
import {
  savedFormat,
  savedVersion,
  type SavedKeys,
  type SavedManifest,
  type SavedPart,
} from '../../cluster/saved-files/node-file.ts';
import type { SavedNodeImages } from './node-images.ts';
import { ObjectPacker } from '../../libraries/saved-state/packed-objects.ts';
import { isArchivedRecursively, volumePaths, writtenSince } from './volume-paths.ts';

export interface SavedParts {
  readonly node: string;
  readonly kubernetesVersion: KubernetesVersion;
  readonly keys: SavedKeys;
  readonly snapshot: () => MemorySnapshot;
  readonly currentRevision: () => Promise<number>;
  readonly images: Pick<SavedNodeImages, 'builtIn' | 'export'>;
  /** Pauses and resumes all pods of the node. */
  readonly pods: { freeze(): Promise<void>; thaw(): void };
  /** When this container started. */
  readonly bootMs: number;
}

const run = promisify(execFile);
const work = '/var/lib/coxswain';

/** tar's exit code if a file changed while it was being read. */
const changedCode = 1;

/** Formats paths for tar --null: relative, and each terminated by a zero byte. */
const listed = (paths: readonly (string | Buffer)[]): Buffer =>
  Buffer.from(
    [...new Set(paths.map((name) => `${path.join('.', Buffer.from(name).toString('latin1'))}\0`))].join(''),
    'latin1',
  );

/** Archives the volumes while the pods are frozen, and returns the objects of the same moment. */
async function copyVolumes(
  folder: string,
  { snapshot, bootMs, pods }: SavedParts,
): Promise<{ readonly objects: MemorySnapshot; readonly leftOut: readonly string[] }> {
  try {
    await pods.freeze();
    const objects = snapshot();
    const { whole, ofNode, leftOut } = volumePaths(objects);
    const written = (await Promise.all(ofNode.map((place) => writtenSince(place, bootMs)))).flat();
    const [all, each] = [path.join(folder, 'whole'), path.join(folder, 'each')];
    const present = await Promise.all(whole.map(async (name) => ((await exists(name)) ? [name] : [])));
    await writeFile(all, listed([...present.flat(), ...written.filter(isArchivedRecursively)]));
    await writeFile(each, listed(written.filter((name) => !isArchivedRecursively(name))));
    const copied = run(
      'tar',
      [
        ...['-C', '/', ...tarCreateFlags, `--file=${path.join(folder, 'volumes.tar')}`, '--null'],
        ...['--no-recursion', `--files-from=${each}`, '--recursion', `--files-from=${all}`],
      ],
      { env: tarEnvironment() },
    );
    await copied.catch((err: unknown) => {
      // The node's own components are not frozen, and may write to a directory that a pod mounts.
      if ((err as { readonly code?: unknown }).code !== changedCode) throw err;
    });
    return { objects, leftOut };
  } finally {
    pods.thaw();
  }
}

/**
 * Saves the cluster to files in a new directory, which the caller removes. A tar archive of these files, in this order,
 * is what `readNodeFile` reads.
 */
export async function saveNode(
  parts: SavedParts,
): Promise<{ readonly folder: string; readonly files: readonly string[] }> {
  const folder = await mkdtemp(path.join(work, 'save-'));
  try {
    return { folder, files: await writeParts(folder, parts) };
  } catch (err) {
    await rm(folder, { recursive: true, force: true });
    throw err;
  }
}

async function writeParts(folder: string, parts: SavedParts): Promise<readonly string[]> {
  const files: SavedPart[] = ['objects.json.gz', 'keys.json', 'volumes.tar'];
  const { objects, leftOut } = await copyVolumes(folder, parts);
  // Export the images after the objects, so that every image that a pod used is included.
  const images = path.join(folder, 'images.tar');
  const partial = await parts.images.export(images);
  if (await exists(images)) files.push('images.tar');
  const members = await stateMembers(parts, await new ObjectPacker().pack(objects), [
    ...leftOut,
    ...partial.map((name) => `image ${name}: it is incomplete on the node, and will be pulled again from its registry`),
  ]);
  for (const { name, content } of members) await writeFile(path.join(folder, name), content());
  return ['manifest.json', ...files];
}

export type StateParts = Pick<SavedParts, 'node' | 'kubernetesVersion' | 'keys' | 'snapshot' | 'currentRevision'> & {
  readonly images: Pick<SavedNodeImages, 'builtIn'>;
};

/** Returns the members of an archive with a cluster's keys and packed objects, without its volumes and images. */
export async function stateMembers(
  { node, kubernetesVersion, keys, images, currentRevision }: StateParts,
  objects: readonly Buffer[],
  leftOut: readonly string[],
): Promise<readonly NewMember[]> {
  const manifest: SavedManifest = {
    format: savedFormat,
    version: savedVersion,
    kubernetesVersion,
    savedAt: new Date().toISOString(),
    processor: process.arch,
    node,
    revision: await currentRevision(),
    builtImages: images.builtIn(),
    leftOut,
  };
  return [
    manifestMember(manifest),
    bufferMember('objects.json.gz', ...objects),
    bufferMember('keys.json', Buffer.from(JSON.stringify(keys))),
  ];
}

export function manifestMember(manifest: SavedManifest): NewMember {
  return bufferMember('manifest.json', Buffer.from(`${JSON.stringify(manifest, undefined, 2)}\n`));
}
