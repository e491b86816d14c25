import { existsSync, readdirSync } from 'node:fs';
import { copyFile, mkdir, open, readFile, rm, writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import type { Toolbox } from '../host/toolbox.ts';
import type { Layer } from '../images/layer.ts';
import { inParallel } from './in-parallel.ts';

/** Returns the hash of the sources that the build writes to the bundle's second line. */
export async function bundleRelease(bundle: string): Promise<string | undefined> {
  if (!existsSync(bundle)) return undefined;
  const handle = await open(bundle);
  const { buffer } = await handle.read(Buffer.alloc(256), 0, 256, 0).finally(() => handle.close());
  return /^\/\/release=(.*)$/m.exec(buffer.toString())?.[1];
}

/** Lists the per-command bundles and code caches next to the combined bundle. A bundle may come without them. */
export function commandFiles(bundle: string): readonly string[] {
  const directory = bundle.replace(/\.cjs$/, '');
  if (directory === bundle || !existsSync(directory)) return [];
  return readdirSync(directory)
    .sort()
    .map((name) => path.join(directory, name));
}

/**
 * Returns `files` with V8 code caches that fit the toolbox's Node.js. If another Node.js wrote them, they are copied
 * to the new directory `work` and compiled again.
 */
export async function withMatchingCodeCaches(
  files: readonly string[],
  work: string,
  toolbox: Toolbox,
): Promise<readonly string[]> {
  const find = (name: string): string | undefined => files.find((file) => path.basename(file) === name);
  const versionFile = find('node-version');
  if (versionFile === undefined || find('compile.cjs') === undefined) return files;
  const version = await toolbox.mustRun(['node', '-p', '[process.version, process.platform, process.arch].join(" ")']);
  if ((await readFile(versionFile, 'utf8')) === version) return files;
  const copyOf = (file: string): string => path.join(work, path.basename(file));
  await mkdir(work, { recursive: true });
  for (const file of files) await copyFile(file, copyOf(file));
  const caches = files.filter((file) => file.endsWith('.cache')).map(copyOf);
  await inParallel(caches, availableParallelism(), async (cache) => {
    const { code } = await toolbox.run(['node', copyOf('compile.cjs'), path.basename(cache, '.cache')]);
    if (code !== 0) await rm(cache, { force: true });
  });
  await writeFile(copyOf(versionFile), version);
  return files.map(copyOf).filter((file) => existsSync(file));
}

/** Adds the `coxswain` command to a layer: its launcher, the combined bundle, and the given `commandFiles`. */
export function addCoxswainCommand(
  layer: Layer,
  { bundle, deployDirectory }: { readonly bundle: string; readonly deployDirectory: string },
  files: readonly string[],
): void {
  layer.addCopy('usr/local/bin/coxswain', path.join(deployDirectory, 'images/coxswain.sh'), 0o755);
  layer.addCopy('usr/local/lib/coxswain/coxswain.cjs', bundle);
  for (const file of files) layer.addCopy(`usr/local/lib/coxswain/coxswain/${path.basename(file)}`, file);
}
