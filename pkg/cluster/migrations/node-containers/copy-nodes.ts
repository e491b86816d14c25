/** Copies the data of stopped containers into the engine's volume. It only reads them, and does so through the API. */
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Container } from 'dockerode';
import { errorMessage } from '../../../base/errors.ts';
import { isAtOrBelow } from '../../model/config/cluster-settings.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { isControlPlane } from '../../model/contracts/topology.ts';
import { contentStore } from '../../images/store/cluster-images.ts';
import type { ClusterContainer } from '../../drivers/docker/cluster-container.ts';
import { execCommand } from '../../drivers/docker/container-exec.ts';
import { unlessMissing } from '../../drivers/docker/engine.ts';
import { conversionPaths, formerPaths } from './conversion.ts';
import type { NodeContainer } from './node-container.ts';

/** A row of `docker diff`. */
export interface FileChange {
  readonly Path: string;
  readonly Kind: number;
}
const added = 1;

/** What the engine or a boot has written, and the addresses of pods that no longer run. */
const bootPaths = [
  ...['/dev', '/proc', '/run', '/sys', '/.dockerenv', '/etc/hostname', '/etc/hosts', '/etc/mtab', '/etc/resolv.conf'],
  ...['/etc/coxswain', '/root/.docker/config.json', '/usr/lib/coxswain', '/var/lib/cni', formerPaths.containerd],
];

/**
 * Returns the fewest paths that have all files which were added to a container, and none of its mounts. A changed file
 * of the image is left out, because the nodes get another root filesystem.
 */
export function addedPaths(changes: readonly FileChange[], mountPoints: readonly string[]): readonly string[] {
  const skipped = [...bootPaths, ...mountPoints];
  const overlaps = (file: string): boolean =>
    skipped.some((other) => isAtOrBelow(file, other) || isAtOrBelow(other, file));
  const whole = new Set(changes.flatMap(({ Path, Kind }) => (Kind === added && !overlaps(Path) ? [Path] : [])));
  return [...whole].filter((file) => !whole.has(path.posix.dirname(file)));
}

/** An engine does not list the changes in a volume. Release 1.36.0 lacks the index. */
function imagePaths(node: NodeContainer): readonly string[] {
  const ofNode = ['io.containerd.metadata.v1.bolt', contentStore].map((name) => `${formerPaths.containerd}/${name}`);
  if (!isControlPlane(node)) return ofNode;
  return [...ofNode, `${formerPaths.builtInContainerd}/${contentStore}`, formerPaths.builtInIndex];
}

async function mustRun(container: Container, command: readonly string[], input?: PassThrough): Promise<void> {
  const { code, stderr } = await execCommand(container, command, input && { input });
  if (code !== 0) throw new Error(stderr.trim());
}

/** GNU tar extracts the archive, because Podman would change the owners. It resolves when both ends have finished. */
async function extract(archive: NodeJS.ReadableStream, target: Container, directory: string): Promise<void> {
  await mustRun(target, ['mkdir', '-p', directory]);
  const input = new PassThrough();
  // With --ignore-zeros, tar reads its whole input.
  const flags = ['--extract', '--ignore-zeros', '--numeric-owner', '--xattrs', '--xattrs-include=*', '--file=-'];
  const extracting = mustRun(target, ['tar', ...flags, `--directory=${directory}`], input);
  await Promise.all([pipeline(archive, input), extracting]).finally(() => input.destroy());
}

interface CopyOptions {
  readonly detail: (text: string) => void;
  readonly signal: AbortSignal | undefined;
}

async function copyNode(node: NodeContainer, cluster: ClusterContainer, options: CopyOptions): Promise<void> {
  const { container, name, mountPoints } = node;
  const copy = `${conversionPaths(cluster.directory).copies}/${name}`;
  const changes = ((await container.changes()) ?? []) as readonly FileChange[];
  const optional = imagePaths(node);
  for (const file of [...addedPaths(changes, mountPoints), ...optional]) {
    options.signal?.throwIfAborted();
    options.detail(`${name}: ${file}`);
    const reading = container.getArchive({ path: file });
    const archive = await (optional.includes(file) ? unlessMissing(reading) : reading);
    if (archive !== undefined) await extract(archive, cluster.container, `${copy}${path.posix.dirname(file)}`);
  }
}

/** Discards what an interrupted conversion has written, and copies all nodes. */
export async function copyNodes(
  nodes: readonly NodeContainer[],
  cluster: ClusterContainer,
  options: CopyOptions,
): Promise<void> {
  const { state, copies, copiedIds } = conversionPaths(cluster.directory);
  try {
    await mustRun(cluster.container, ['rm', '-rf', copiedIds, state, copies]);
    for (const node of nodes) await copyNode(node, cluster, options);
  } catch (cause) {
    options.signal?.throwIfAborted();
    throw new ClusterError(
      'command-failed',
      `cannot copy the nodes' containers into the engine's volume: ${errorMessage(cause)}`,
      "check that the engine's disk has room for a second copy, and run the command again; the containers are unchanged",
      { cause },
    );
  }
}
