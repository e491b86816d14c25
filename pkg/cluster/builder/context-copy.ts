/** The docker driver keeps a copy of each context in the cluster's container, and sends only the files that change. */
import path from 'node:path';
import type { ContextFile } from './context-files.ts';

export interface CopiedFile {
  readonly name: string;
  /** Changes whenever the original does. */
  readonly version: string;
}

const blockBytes = 4096;

function versionOf({ stats }: ContextFile): string {
  return stats.isDirectory()
    ? `directory ${stats.mode}`
    : `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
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
