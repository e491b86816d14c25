/** Gives the files of a node that is a container the layout of a saved cluster. */
import { hash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { open, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { constants, createZstdCompress } from 'node:zlib';
import { filterTar } from '../../../base/archive/tar-filter.ts';
import { tarEnd, tarHeader, tarPadding } from '../../../base/archive/tar-header.ts';
import { quickStateFile } from '../../model/config/quick-node.ts';
import { addressOfNode } from '../../model/contracts/topology.ts';
import { pathOnDisk } from '../../model/state/node-disk.ts';
import { type NewMember, writeArchive } from '../archive.ts';
import { type ClusterManifest, formatVersion } from '../cluster-file.ts';
import type { SavedManifest } from '../node-file.ts';

const nodeName = 'm-k8s';

/** What a container's manifest needs, apart from that of its state. */
export interface ContainerDetails extends Pick<ClusterManifest, 'diskBytes' | 'builtImages'> {
  /** The flags of `coxswain single-node` that its objects depend on. */
  readonly flags: readonly string[];
  /** The network in which its load balancers have their addresses. */
  readonly nodeNetwork: string;
  readonly ownImages?: readonly string[];
}

export function containerManifest(state: SavedManifest, details: ContainerDetails): ClusterManifest {
  const { kubernetesVersion, savedAt, processor, node } = state;
  const { flags, nodeNetwork, diskBytes, builtImages, ownImages } = details;
  const ip = addressOfNode(nodeName, nodeNetwork);
  return {
    format: 'coxswain-cluster',
    version: formatVersion,
    kubernetesVersion,
    id: hash('sha256', JSON.stringify(state)).slice(0, 32),
    savedAt,
    processor,
    compression: 'zstd',
    nodes: [{ name: nodeName, ...(node !== nodeName && { hostname: node }), ip, role: 'control-plane' }],
    quick: flags,
    isContainer: true,
    diskBytes,
    builtImages,
    ownImages: ownImages === undefined ? {} : { [nodeName]: ownImages },
  };
}

function diskEntry(file: string): string {
  return pathOnDisk(`nodes/${nodeName}`, path.posix.join('/', file));
}

/** The name of a quick node's state file in the archive of the disks. */
export const stateEntry = diskEntry(quickStateFile);

/** The archive lacks the parents of its files. On an overlay, their modes would hide those of the root filesystem. */
function stickyDirectory(directory: string): Buffer {
  const header = { name: diskEntry(directory), type: '5', size: 0 };
  const original = tarHeader(header);
  original.write('0001777', 100);
  return tarHeader(header, original);
}

async function* diskArchive(stateFile: string, volumes: AsyncIterable<Buffer> | undefined): AsyncGenerator<Buffer> {
  const { size } = await stat(stateFile);
  // A reader finds the objects without unpacking the volumes.
  yield tarHeader({ name: stateEntry, type: '0', size });
  yield* createReadStream(stateFile) as AsyncIterable<Buffer>;
  yield Buffer.concat([tarPadding(size), stickyDirectory('/tmp'), stickyDirectory('/var/tmp')]);
  yield* volumes === undefined ? [tarEnd()] : filterTar(volumes, { rename: diskEntry, isStored: true });
}

export interface ContainerDisk {
  /** The members of the node's state file. */
  readonly state: readonly NewMember[];
  /** A tar archive with paths that are relative to the node's root. */
  readonly volumes: AsyncIterable<Buffer> | undefined;
}

/** Writes the file `disks` in a folder, after `offset` unused bytes. */
export async function writeContainerDisk(folder: string, disk: ContainerDisk, offset = 0): Promise<void> {
  const stateFile = path.join(folder, 'state.tar');
  const handle = await open(stateFile, 'w', 0o600);
  await writeArchive(handle, disk.state).finally(() => handle.close());
  const disks = path.join(folder, 'disks');
  await writeFile(disks, Buffer.alloc(offset), { mode: 0o600 });
  const params = { [constants.ZSTD_c_compressionLevel]: 1, [constants.ZSTD_c_checksumFlag]: 1 };
  const compressor = createZstdCompress({ params, chunkSize: 2 ** 20 });
  await pipeline(diskArchive(stateFile, disk.volumes), compressor, createWriteStream(disks, { flags: 'a' }));
  await rm(stateFile);
}
