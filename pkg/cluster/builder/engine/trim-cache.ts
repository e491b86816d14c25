import { statSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import { readTextResponse, responseTo } from '../../../base/http/client-response.ts';
import { cacheParts, type BuildCache, type ContextUse } from '../build-cache.ts';
import { entriesToDrop, type CacheEntry } from './cache-limit.ts';

/** An upload has no lock, so only its age shows that its command was killed. */
const uploadMsMax = 3_600_000;
const contextsMax = 100;

/** Keeps the most recently used contexts whose uploads fit into `bytesMax`, and returns their size. */
async function trimContexts(cache: BuildCache, bytesMax: number): Promise<number> {
  const newestFirst = Object.entries(cache.record.contexts).sort(([, a], [, b]) => b.usedMs - a.usedMs);
  const contexts: Record<string, ContextUse> = {};
  let bytes = 0;
  for (const [name, use] of newestFirst.slice(0, contextsMax)) {
    if (bytes + use.bytes <= bytesMax) {
      contexts[name] = use;
      bytes += use.bytes;
    }
  }
  const isAbandoned = (name: string): boolean =>
    (statSync(cache.pathOf(name), { throwIfNoEntry: false })?.ctimeMs ?? 0) < Date.now() - uploadMsMax;
  await cache.updateRecord({ contexts });
  await cache.remove([
    ...cache.entries(cacheParts.contexts).filter((name) => contexts[name] === undefined),
    ...cache.entries(cacheParts.uploads).filter(isAbandoned),
  ]);
  return bytes;
}

async function callDockerd(socketPath: string, method: string, path: string): Promise<unknown> {
  const { status, text } = await readTextResponse(
    await responseTo(httpRequest({ socketPath, path, method, agent: false })),
  );
  if (status !== 200) {
    throw new Error(text.trim());
  }
  return JSON.parse(text);
}

interface DiskUsage {
  readonly BuildCache?:
    | readonly {
        readonly ID: string;
        readonly Parents?: readonly string[];
        /** Docker 28 has a space in this name. */
        readonly ' Parents'?: readonly string[];
        readonly Size: number;
        readonly CreatedAt: string;
        readonly LastUsedAt: string | null;
      }[]
    | null;
}

async function listEntries(dockerdSocket: string): Promise<readonly CacheEntry[]> {
  const usage = (await callDockerd(dockerdSocket, 'GET', '/system/df?type=build-cache')) as DiskUsage;
  return (usage.BuildCache ?? []).map((row) => ({
    id: row.ID,
    parents: row.Parents ?? row[' Parents'] ?? [],
    bytes: row.Size,
    usedMs: Date.parse(row.LastUsedAt ?? row.CreatedAt),
  }));
}

/** Brings the cache within its limit. BuildKit keeps whatever a running build uses. */
export async function trimCache(cache: BuildCache, dockerdSocket: string, bytesMax: number): Promise<void> {
  // An upload is of little use without BuildKit's copy of it, which is as large.
  const uploadedBytes = await cache.locked(() => trimContexts(cache, bytesMax / 2));
  const ids = entriesToDrop(await listEntries(dockerdSocket), bytesMax - uploadedBytes);
  if (ids.length > 0) {
    // The filter takes one regular expression.
    const query = new URLSearchParams({ all: 'true', filters: JSON.stringify({ id: [ids.join('|')] }) });
    await callDockerd(dockerdSocket, 'POST', `/build/prune?${query.toString()}`);
  }
}
