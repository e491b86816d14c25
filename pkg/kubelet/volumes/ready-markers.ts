import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { entriesIn, exists } from '../contracts/directory-entries.ts';

/**
 * A fully set up volume has an empty marker file, at upstream's path for an emptyDir. From then on its modes, owners
 * and contents are left to the containers, even after a kubelet restart:
 *
 *   pods/UID/plugins/kubernetes.io~empty-dir/NAME/ready
 */
export function markFile(podDir: string, plugin: string, name: string): string {
  return path.join(podDir, 'plugins', plugin.replace('/', '~'), name, 'ready');
}

export async function markSetUp(podDir: string, plugin: string, name: string): Promise<void> {
  const file = markFile(podDir, plugin, name);
  await mkdir(path.dirname(file), { recursive: true, mode: 0o750 });
  await writeFile(file, '', { mode: 0o640 });
}

export async function isSetUp(podDir: string, plugin: string, name: string): Promise<boolean> {
  return exists(markFile(podDir, plugin, name));
}

/**
 * Whether the pod's containers were created by a kubelet version without markers. They started only after all their
 * volumes were set up.
 */
export async function isOlderThanMarks(podDir: string): Promise<boolean> {
  return !(await exists(path.join(podDir, 'plugins'))) && (await exists(path.join(podDir, 'etc-hosts')));
}

/** Whether any pod of the node has a volume that was set up under this name. */
export async function isSetUpForAny(podsDir: string, plugin: string, name: string): Promise<boolean> {
  for (const uid of await entriesIn(podsDir)) if (await isSetUp(path.join(podsDir, uid), plugin, name)) return true;
  return false;
}
