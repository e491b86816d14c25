import { existsSync, lstatSync } from 'node:fs';
import { appendFile, readFile } from 'node:fs/promises';
import path from 'node:path';
import type { HostMount } from '../../cluster-model/config/cluster-settings.ts';
import { listDirectory } from '../../host/proc.ts';
import { pathOnDisk } from '../../cluster-model/state/node-disk.ts';

const mergedDirectories = new Set(['/usr', '/usr/local', '/var', '/opt']);
const systemDirectories = /^\/(usr\/(s?bin|lib.*|share|local\/bin)|var\/(lib|log|run)|opt\/cni)$/;

function legacyPaths(source: string, target: string): readonly HostMount[] {
  const stats = lstatSync(source, { throwIfNoEntry: false });
  const entries = stats?.isDirectory() === true ? listDirectory(source) : [];
  if (mergedDirectories.has(target))
    return entries.flatMap((name) => legacyPaths(path.join(source, name), `${target}/${name}`));
  const hasContent = entries.length > 0 || stats?.isFile() === true;
  return hasContent && !systemDirectories.test(target) ? [{ hostPath: source, nodePath: target, readOnly: false }] : [];
}

/**
 * Returns what a node of release 1.36.0 wrote outside its root overlay, unless it would hide files that nodes need.
 * Those nodes had an overlay over each of the host's file systems, and their own /home and /root.
 */
export function legacyDiskPaths(directory: string): readonly HostMount[] {
  const disks = listDirectory(path.join(directory, 'disk')).filter((name) => /^%./.test(name));
  return [
    ...disks.flatMap((name) => legacyPaths(path.join(directory, 'disk', name, 'upper'), name.replaceAll('%', '/'))),
    ...['/home', '/root'].flatMap((target) => legacyPaths(path.join(directory, target), target)),
  ];
}

/** Nodes of release 1.36.0 have no eviction thresholds, so a full disk on the host would evict their pods. */
export async function disableDiskEviction(disk: string): Promise<void> {
  const kubeletConfig = pathOnDisk(disk, '/var/lib/kubelet/config.yaml');
  if (!existsSync(kubeletConfig) || /^evictionHard:/m.test(await readFile(kubeletConfig, 'utf8'))) return;
  await appendFile(
    kubeletConfig,
    'evictionHard: {memory.available: 100Mi, nodefs.available: 0%, nodefs.inodesFree: 0%}\n',
  );
}
