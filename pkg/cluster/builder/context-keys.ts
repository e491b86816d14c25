/**
 * BuildKit keeps a copy of each context, and skips a file whose size and modification time are the same. An edit can
 * keep both, as with `cp -p` or a tool for reproducible builds. The context then gets a new key, and so a new copy.
 */
import { createHash, randomUUID } from 'node:crypto';
import { statSync, type Stats } from 'node:fs';
import { contextCopyName, type BuildCache, type ContextUse } from './build-cache.ts';
import type { DirectoryContext } from './build-request.ts';
import { copiedFilesIn } from './context-copy.ts';
import { listContext } from './context-files.ts';

/** Returns the directory from which this host reads a context. */
export function localContextPath({ directory, upload }: DirectoryContext): string {
  return upload === undefined ? directory : copiedFilesIn(upload.store);
}

/** Whether a file has changed after `sinceMs`, although its modification time does not say so. */
function hasHiddenChange({ ctimeMs, mtimeMs }: Stats, sinceMs: number): boolean {
  return ctimeMs >= sinceMs && (mtimeMs < sinceMs || mtimeMs > ctimeMs);
}

async function nextKey(context: DirectoryContext, last: ContextUse | undefined, signal?: AbortSignal): Promise<string> {
  if (last === undefined) {
    return randomUUID();
  }
  const directory = localContextPath(context);
  const files = await listContext({ ...context, directory }, { signal, skipsUnreadable: true });
  const allStats = [statSync(directory), ...files.map(({ stats }) => stats)];
  return allStats.some((stats) => hasHiddenChange(stats, last.usedMs)) ? randomUUID() : last.key;
}

/** Records that a build reads these contexts. Returns the key of the copies that BuildKit may update for it. */
export function claimContextKey(
  cache: BuildCache,
  contexts: readonly DirectoryContext[],
  signal?: AbortSignal,
): Promise<string> {
  return cache.locked(async () => {
    const uses = { ...cache.record.contexts };
    const hash = createHash('sha256');
    for (const context of contexts) {
      const name = contextCopyName(context);
      const usedMs = Date.now();
      const ignored = createHash('sha256').update(context.ignorePatterns.join('\n')).digest('hex');
      // Other patterns may have hidden a change from the last build.
      const key = await nextKey(context, uses[name]?.ignored === ignored ? uses[name] : undefined, signal);
      uses[name] = { key, ignored, usedMs, bytes: context.upload?.bytes ?? 0 };
      hash.update(key);
    }
    await cache.updateRecord({ contexts: uses });
    return hash.digest('hex');
  }, signal);
}
