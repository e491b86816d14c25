/**
 * Buildah gets a copy of a context that has only what .dockerignore leaves. The copy is kept between builds, so only
 * changed files are copied. Hard links would change the originals' ctime, and so wake the user's file watchers.
 */
import { constants } from 'node:fs';
import { chmod, copyFile, mkdir, readlink, rm, symlink, utimes } from 'node:fs/promises';
import path from 'node:path';
import { inParallel } from '../host/in-parallel.ts';
import { removePath } from '../host/removal.ts';
import { isFullDisk } from '../state/disk-full.ts';
import { listFormat } from '../state/formats.ts';
import { StoredFile } from '../state/stored-file.ts';
import type { DirectoryContext } from './build-request.ts';
import { listContext, unreadableContextError, type ContextFile } from './context-files.ts';

export interface CopiedFile {
  readonly name: string;
  /** Changes whenever the original does. */
  readonly version: string;
}

/** Exists only while it describes the copy. */
const indexFile = new StoredFile('index.json', listFormat<CopiedFile>('version'));
const blockBytes = 4096;
const ownerAccess = 0o700;

function versionOf({ stats }: ContextFile): string {
  return stats.isDirectory()
    ? `directory ${stats.mode}`
    : `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
}

async function copyEntry(source: string, target: string, { stats }: ContextFile): Promise<void> {
  if (stats.isSymbolicLink()) {
    return symlink(await readlink(source), target);
  }
  await copyFile(source, target, constants.COPYFILE_FICLONE).catch((cause: unknown) => {
    throw isFullDisk(cause) ? cause : unreadableContextError(cause);
  });
  // Compilers compare these times with those in a cache mount.
  await utimes(target, stats.atime, stats.mtime);
}

export interface CopyPlan {
  /** What to remove from the copy, with everything below it. */
  readonly outdated: readonly string[];
  /** What to copy afterwards. */
  readonly missing: readonly ContextFile[];
  /** Describes the result. */
  readonly index: readonly CopiedFile[];
  readonly bytes: number;
}

/** Compares a context with the index of its copy. */
export function planCopy(files: readonly ContextFile[], copied: readonly CopiedFile[] = []): CopyPlan {
  const index = files.map((file) => ({ name: file.name, version: versionOf(file) }));
  const versions = new Map(index.map(({ name, version }) => [name, version]));
  const current = new Set<string>(['.']);
  const outdated: string[] = [];
  for (const { name, version } of copied) {
    if (!current.has(path.posix.dirname(name))) {
      continue;
    }
    if (versions.get(name) === version) {
      current.add(name);
    } else {
      outdated.push(name);
    }
  }
  const bytes = files.reduce((sum, { stats }) => sum + Math.ceil(stats.size / blockBytes) * blockBytes, 0);
  return { outdated, missing: files.filter(({ name }) => !current.has(name)), index, bytes };
}

/** Returns the directory with the files of the copy in `store`. */
export const copiedFilesIn = (store: string): string => path.join(store, 'files');

/** Brings the copy of a context in `store` up to date, and returns its size in bytes. */
export async function updateContextCopy(
  context: DirectoryContext,
  store: string,
  signal?: AbortSignal,
): Promise<number> {
  const directory = copiedFilesIn(store);
  const inCopy = (name: string): string => path.join(directory, name);
  const copied = indexFile.read(store);
  const { outdated, missing, index, bytes } = planCopy(await listContext(context, signal), copied);
  await (copied === undefined ? removePath(directory) : rm(indexFile.pathIn(store)));
  await mkdir(directory, { recursive: true });
  await inParallel(outdated, 8, (name) => rm(inCopy(name), { recursive: true, force: true }));

  const newDirectories = missing.filter(({ stats }) => stats.isDirectory());
  for (const { name } of newDirectories) {
    await mkdir(inCopy(name));
  }
  const newFiles = missing.filter(({ stats }) => !stats.isDirectory());
  await inParallel(newFiles, 8, async (file) => {
    signal?.throwIfAborted();
    await copyEntry(path.join(context.directory, file.name), inCopy(file.name), file);
  });
  await inParallel(newDirectories, 8, ({ name, stats }) => chmod(inCopy(name), stats.mode));

  // A copy with a read-only directory cannot be updated, so the next build starts afresh.
  if (newDirectories.every(({ stats }) => (stats.mode & ownerAccess) === ownerAccess)) {
    await indexFile.write(store, index);
  }
  return bytes;
}
