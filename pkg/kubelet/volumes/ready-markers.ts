import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { entriesIn, exists } from '../contracts/directory-entries.ts';

/**
 * A volume that was set up completely has an empty file in its pod's folder, where upstream's kubelet has the one of an
 * emptyDir. From then on modes, owners and content are the containers' own, also for a later kubelet:
 *
 *   pods/UID/plugins/kubernetes.io~empty-dir/NAME/ready
 */
export function markFile(podFolder: string, plugin: string, name: string): string {
  return path.join(podFolder, 'plugins', plugin.replace('/', '~'), name, 'ready');
}

export async function markSetUp(podFolder: string, plugin: string, name: string): Promise<void> {
  const file = markFile(podFolder, plugin, name);
  await mkdir(path.dirname(file), { recursive: true, mode: 0o750 });
  await writeFile(file, '', { mode: 0o640 });
}

export async function isSetUp(podFolder: string, plugin: string, name: string): Promise<boolean> {
  return exists(markFile(podFolder, plugin, name));
}

/**
 * Whether containers of the pod were made by a kubelet that wrote no marks: they started when all their volumes had been
 * set up.
 */
export async function isOlderThanMarks(podFolder: string): Promise<boolean> {
  return !(await exists(path.join(podFolder, 'plugins'))) && (await exists(path.join(podFolder, 'etc-hosts')));
}

/** Whether any pod of the node has a volume that was set up under this name. */
export async function isSetUpForAny(podsFolder: string, plugin: string, name: string): Promise<boolean> {
  for (const uid of await entriesIn(podsFolder))
    if (await isSetUp(path.join(podsFolder, uid), plugin, name)) return true;
  return false;
}
