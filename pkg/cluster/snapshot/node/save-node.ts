import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { tarCreateFlags, tarEnvironment } from '../../../base/extract-tar.ts';
import type { Snapshot } from '../../../embedded/control-plane.ts';
import { exists } from '../../../kubelet/contracts/directory-entries.ts';
import type { KeyPair } from '../../../pki/certificates.ts';
import { bufferMember, type NewMember } from '../../../embedded/saved-file/archive.ts';
import {
  savedFormat,
  savedVersion,
  type SavedManifest,
  type SavedPart,
} from '../../../embedded/saved-file/node-file.ts';
import type { ImageIndex } from '../../quick/node/image-index.ts';
import { ObjectPacker } from '../../../embedded/state/packed-objects.ts';
import { isTakenWhole, volumePaths, writtenSince } from './volume-paths.ts';

/** What others trust in a cluster. Nobody who has them needs another certificate or token. */
export interface SavedKeys {
  readonly authority: KeyPair;
  readonly serviceAccountKeyPem: string;
}

export interface SavedParts {
  readonly node: string;
  readonly keys: SavedKeys;
  readonly snapshot: () => Snapshot;
  readonly currentRevision: () => Promise<number>;
  readonly images: Pick<ImageIndex, 'own' | 'builtIn' | 'export'>;
  /** When this container began. */
  readonly bootMs: number;
}

const run = promisify(execFile);
const work = '/var/lib/coxswain';

const setPodFreezer = (verb: 'freeze' | 'thaw'): Promise<unknown> =>
  run('bash', ['-c', `set -euo pipefail; . /usr/lib/coxswain/cgroups.sh; ${verb}_cgroup kubepods`]);

/** Of tar: a file changed while it was read. */
const changedCode = 1;

/** Without the first slash, each ended by a zero byte. */
const listed = (paths: readonly (string | Buffer)[]): Buffer =>
  Buffer.from(
    [...new Set(paths.map((name) => `${path.join('.', Buffer.from(name).toString('latin1'))}\0`))].join(''),
    'latin1',
  );

/** Writes the volumes and returns the objects of the same moment: pods stand still meanwhile. */
async function copyVolumes(
  folder: string,
  { snapshot, bootMs }: SavedParts,
): Promise<{ readonly objects: Snapshot; readonly leftOut: readonly string[] }> {
  try {
    await setPodFreezer('freeze');
    const objects = snapshot();
    const { whole, ofNode, leftOut } = volumePaths(objects);
    const written = (await Promise.all(ofNode.map((place) => writtenSince(place, bootMs)))).flat();
    const [all, each] = [path.join(folder, 'whole'), path.join(folder, 'each')];
    const present = await Promise.all(whole.map(async (name) => ((await exists(name)) ? [name] : [])));
    await writeFile(all, listed([...present.flat(), ...written.filter(isTakenWhole)]));
    await writeFile(each, listed(written.filter((name) => !isTakenWhole(name))));
    const copied = run(
      'tar',
      [
        ...['-C', '/', ...tarCreateFlags, `--file=${path.join(folder, 'volumes.tar')}`, '--null'],
        ...['--no-recursion', `--files-from=${each}`, '--recursion', `--files-from=${all}`],
      ],
      { env: tarEnvironment() },
    );
    await copied.catch((err: unknown) => {
      // The node's own programs do not stand still, and may write to a folder that a pod sees.
      if ((err as { readonly code?: unknown }).code !== changedCode) throw err;
    });
    return { objects, leftOut };
  } finally {
    await setPodFreezer('thaw');
  }
}

/**
 * Writes the cluster to files in a new folder, which the caller removes. An archive of these, in this order, is what
 * `readNodeFile` reads.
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
  // After the objects: an image that a pod had by then is still there.
  const images = path.join(folder, 'images.tar');
  const partial = await parts.images.export(images, await parts.images.own());
  if (await exists(images)) files.push('images.tar');
  const members = await stateMembers(parts, await new ObjectPacker().pack(objects), [
    ...leftOut,
    ...partial.map((name) => `image ${name}: the node has a part of it only, and pulls it again from its registry`),
  ]);
  for (const { name, content } of members) await writeFile(path.join(folder, name), content());
  return ['manifest.json', ...files];
}

export type StateParts = Pick<SavedParts, 'node' | 'keys' | 'snapshot' | 'currentRevision'> & {
  readonly images: Pick<ImageIndex, 'builtIn'>;
};

/** Returns the members of an archive with a cluster's keys and packed objects, without its volumes and images. */
export async function stateMembers(
  { node, keys, images, currentRevision }: StateParts,
  objects: readonly Buffer[],
  leftOut: readonly string[],
): Promise<readonly NewMember[]> {
  const manifest: SavedManifest = {
    format: savedFormat,
    version: savedVersion,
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
