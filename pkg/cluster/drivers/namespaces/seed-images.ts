import { existsSync } from 'node:fs';
import { copyFile, mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { toolboxFor } from './toolbox.ts';

/** Below these lie images' own files, thousands of them, and no database of the runtime. */
const contents = new Set(['snapshots', 'overlay2', 'io.containerd.content.v1.content']);

async function databases(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  const below = entries.map(async (entry) => {
    const file = path.join(folder, entry.name);
    if (entry.isDirectory()) return contents.has(entry.name) ? [] : databases(file);
    return entry.name.endsWith('.db') ? [file] : [];
  });
  return (await Promise.all(below)).flat();
}

/**
 * Gives a machine's container runtime the images of a template, as hard links: layers and blobs are never written again.
 * Databases are written in place, so each machine has a copy. A root that a machine has used stays as it is: its pods may
 * name images of an earlier release. What it lacks comes from the registry. Returns whether the root is new.
 */
export async function seedImages(
  template: string | (() => Promise<string>),
  root: string,
  digest: string,
): Promise<boolean> {
  const stamp = `${root}.images`;
  if (existsSync(root) && existsSync(stamp)) return false;
  await rm(stamp, { force: true });
  const toolbox = toolboxFor(root);
  await toolbox.remove(root);
  await mkdir(path.dirname(root), { recursive: true });
  await toolbox.mustRun(['cp', '-al', typeof template === 'string' ? template : await template(), root]);
  for (const file of await databases(root)) {
    await copyFile(file, `${file}.own`);
    await rename(`${file}.own`, file);
  }
  await writeFile(stamp, digest);
  return true;
}
