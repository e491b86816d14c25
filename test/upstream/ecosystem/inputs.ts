import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Project } from './project.ts';

/** Returns the archives and OCI layouts in the project's subdirectory of each directory. */
export function substituteImages(project: Project, directories: readonly string[]): readonly string[] {
  return directories
    .map((directory) => path.join(directory, project.name))
    .filter((directory) => existsSync(directory))
    .flatMap((directory) => readdirSync(directory).map((name) => path.join(directory, name)));
}

async function download(url: string, file: string): Promise<void> {
  let content: ArrayBuffer;
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(300_000) });
    if (!response.ok) throw new Error(`the server responded with ${response.status}`);
    content = await response.arrayBuffer();
  } catch (cause) {
    throw new Error(`cannot download ${url}; to use a copy, pass its directory as MANIFESTS`, { cause });
  }
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, Buffer.from(content));
  renameSync(`${file}.new`, file);
}

/** Returns the local path of each manifest: a substitute from `directories`, or else a download in `cache`. */
export async function manifestFiles(
  project: Project,
  directories: readonly string[],
  cache: string,
): Promise<Readonly<Record<string, string>>> {
  const files: Record<string, string> = {};
  for (const [name, url] of Object.entries(project.manifests)) {
    const substitute = directories.map((directory) => path.join(directory, project.name, name)).find(existsSync);
    const file = substitute ?? path.join(cache, project.name, project.version, name);
    if (!existsSync(file)) await download(url, file);
    files[name] = file;
  }
  return files;
}
