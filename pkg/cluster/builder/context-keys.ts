/**
 * BuildKit keeps a copy of each context, and skips a file whose size and modification time are the same. An edit can
 * keep both, as with `cp -p` or a tool for reproducible builds. The context then gets a new key, and so a new copy.
 */
import { createHash, randomUUID } from 'node:crypto';
import { statSync, type Stats } from 'node:fs';
import { StoredFile } from '../model/state/stored-file.ts';
import { contextCopyName, type BuildCache } from './build-cache.ts';
import type { DirectoryContext } from './build-request.ts';
import { copiedFilesIn } from './context-copy.ts';
import { listContext } from './context-files.ts';
import type { EngineStore } from './store/engine-store.ts';

interface ContextKey {
  /** Selects BuildKit's copy of the context. */
  readonly key: string;
  /** A hash of the patterns of its .dockerignore file. */
  readonly ignored: string;
  /** When the last build began to read it. */
  readonly usedMs: number;
}

const keysMax = 100;

/** In a store, by the results of `contextCopyName`. The most recently used key is the last. */
const keysFile = new StoredFile<Map<string, ContextKey>>('context-keys.json', {
  decode: (text) => new Map(JSON.parse(text) as []),
  encode: (keys) => JSON.stringify([...keys].slice(-keysMax)),
});

/** Returns the directory from which this host reads a context. */
export function localContextPath({ directory, upload }: DirectoryContext): string {
  return upload === undefined ? directory : copiedFilesIn(upload.store);
}

/** Whether a file has changed after `sinceMs`, although its modification time does not say so. */
function hasHiddenChange({ ctimeMs, mtimeMs }: Stats, sinceMs: number): boolean {
  return ctimeMs >= sinceMs && (mtimeMs < sinceMs || mtimeMs > ctimeMs);
}

async function nextKey(context: DirectoryContext, last: ContextKey | undefined, signal?: AbortSignal): Promise<string> {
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
  store: EngineStore,
  contexts: readonly DirectoryContext[],
  signal?: AbortSignal,
): Promise<string> {
  return cache.locked(async () => {
    const uses = { ...cache.record.contexts };
    const keys = keysFile.read(store.directory) ?? new Map<string, ContextKey>();
    const hash = createHash('sha256');
    for (const context of contexts) {
      const name = contextCopyName(context);
      const usedMs = Date.now();
      const ignored = createHash('sha256').update(context.ignorePatterns.join('\n')).digest('hex');
      const last = keys.get(name);
      // Other patterns may have hidden a change from the last build.
      const key = await nextKey(context, last?.ignored === ignored ? last : undefined, signal);
      keys.delete(name);
      keys.set(name, { key, ignored, usedMs });
      if (context.upload !== undefined) {
        uses[name] = { usedMs, bytes: context.upload.bytes };
      }
      hash.update(key);
    }
    await keysFile.write(store.directory, keys);
    await cache.updateRecord({ contexts: uses });
    return hash.digest('hex');
  }, signal);
}
