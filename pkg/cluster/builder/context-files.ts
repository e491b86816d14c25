import { lstatSync, readdirSync, type Stats } from 'node:fs';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { errorMessage, ignoreErrno } from '../../base/errors.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { DirectoryContext } from './build-request.ts';
import { DockerignoreRules } from './dockerignore.ts';

/** A regular file, a directory or a symbolic link. */
export interface ContextFile {
  /** Relative to the context, with slashes. */
  readonly name: string;
  readonly stats: Stats;
}

/** Asynchronous calls would take ten times as long, so the walk yields only after this many entries. */
const sliceEntries = 500;

export function unreadableContextError(cause: unknown): ClusterError {
  const message = `cannot read the build context: ${errorMessage(cause)}`;
  return new ClusterError('bad-file', message, 'make the file readable, or list it in .dockerignore', { cause });
}

export interface ListContextOptions {
  readonly signal?: AbortSignal | undefined;
  /** Leaves out the entries of a directory that cannot be read, instead of failing. */
  readonly skipsUnreadable?: boolean;
}

/** Lists what .dockerignore leaves of a context. A directory comes before its entries. */
export async function listContext(
  context: DirectoryContext,
  options: ListContextOptions = {},
): Promise<readonly ContextFile[]> {
  const { signal, skipsUnreadable = false } = options;
  const toleratedErrors = skipsUnreadable ? ['ENOENT', 'EACCES'] : ['ENOENT'];
  const rules = new DockerignoreRules(context.ignorePatterns);
  const files: ContextFile[] = [];
  let visited = 0;
  const visit = async (parent: string): Promise<void> => {
    for (const entry of readdirSync(path.join(context.directory, parent), { withFileTypes: true })) {
      if (++visited % sliceEntries === 0) {
        await setImmediate(undefined, { signal });
      }
      const name = path.posix.join(parent, entry.name);
      const isExcluded = rules.excludes(name);
      const isSpecial = !entry.isFile() && !entry.isDirectory() && !entry.isSymbolicLink();
      if (isSpecial || (isExcluded && !(entry.isDirectory() && rules.mayIncludeBelow(name)))) {
        continue;
      }
      // An editor may have removed its temporary file.
      const stats = lstatSync(path.join(context.directory, name), { throwIfNoEntry: false });
      if (stats === undefined) {
        continue;
      }
      const count = files.push({ name, stats });
      if (stats.isDirectory()) {
        await visit(name).catch(ignoreErrno(...toleratedErrors));
      }
      if (isExcluded && files.length === count) {
        files.pop();
      }
    }
  };
  await visit('').catch((cause: unknown) => {
    signal?.throwIfAborted();
    throw unreadableContextError(cause);
  });
  return files;
}
