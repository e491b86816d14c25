/** Opens a saved cluster. A file that Testcontainers wrote up to release 3.0.0 gets the current layout on the way. */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { TarError } from '../../../base/archive/tar-header.ts';
import { chooseNodeNetwork } from '../../model/config/node-network.ts';
import { memberStream, type NewMember } from '../archive.ts';
import { extractClusterFile, extractMembers, writeManifest } from '../cluster-directory.ts';
import type { ClusterManifest } from '../cluster-file.ts';
import type { NodeFile } from '../node-file.ts';
import { openSavedFile } from '../open-saved-file.ts';
import { damaged, SavedFileError } from '../saved-file-error.ts';
import { containerManifest, writeContainerDisk } from './container-disk.ts';

export interface SavedCluster {
  readonly file: string;
  readonly manifest: ClusterManifest;
  /** Puts `manifest.json`, `images` and `disks` into an empty directory. */
  readonly extract: (folder: string) => Promise<void>;
}

function manifestOfNodeFile({ manifest, parts }: NodeFile): ClusterManifest {
  return containerManifest(manifest, {
    flags: [`--kubernetes-version=${manifest.kubernetesVersion}`],
    nodeNetwork: chooseNodeNetwork([], []),
    diskBytes: parts.values().reduce((sum, { bytes }) => sum + bytes, 0),
    builtImages: manifest.builtImages,
  });
}

async function extractImages({ file, parts }: NodeFile, layout: string): Promise<void> {
  await mkdir(layout);
  const member = parts.get('images.tar');
  if (member === undefined || member.bytes === 0) return;
  const archive = `${layout}.tar`;
  await writeFile(archive, memberStream(file, member));
  await extractMembers(archive, layout, (name) => /^(oci-layout|index\.json|blobs\/.*)$/.test(name));
  await rm(archive);
}

async function extractNodeFile(saved: NodeFile, folder: string): Promise<void> {
  const { file, parts } = saved;
  const state = [...parts.values()]
    .filter(({ name }) => name !== 'images.tar' && name !== 'volumes.tar')
    .map((member): NewMember => ({ ...member, content: () => memberStream(file, member) }));
  const volumes = parts.get('volumes.tar');
  try {
    await writeContainerDisk(folder, { state, volumes: volumes?.bytes ? memberStream(file, volumes) : undefined });
  } catch (err) {
    throw err instanceof TarError ? damaged(file, err.message, err) : err;
  }
  await extractImages(saved, path.join(folder, 'images'));
  await writeManifest(folder, manifestOfNodeFile(saved));
}

/** Throws a SavedFileError for any other file. */
export async function openSavedCluster(file: string): Promise<SavedCluster> {
  const saved = await openSavedFile(file, 'cluster', 'node');
  return saved.format === 'cluster'
    ? { file, manifest: saved.manifest, extract: (folder) => extractClusterFile(file, folder) }
    : { file, manifest: manifestOfNodeFile(saved), extract: (folder) => extractNodeFile(saved, folder) };
}

/** Throws unless one container can run the saved cluster. */
export function requireOneQuickNode({ file, manifest: { quick, nodes } }: SavedCluster): void {
  if (quick !== undefined && nodes.length === 1) return;
  const what = quick === undefined ? 'was created by kubeadm' : `has ${nodes.length} nodes`;
  throw new SavedFileError(
    `the cluster in ${file} ${what}, but a container is one quick node`,
    'restore it with startCluster({ from }), or save a cluster that was created with --quick --workers=0',
  );
}
