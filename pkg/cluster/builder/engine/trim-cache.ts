import { randomUUID } from 'node:crypto';
import { statSync } from 'node:fs';
import { ContainerdClient } from '../../images/containerd/client.ts';
import { cacheParts, type BuildCache, type ContextUse } from '../build-cache.ts';
import type { BuildEngine } from './build-engine.ts';
import { entriesToDrop, type CacheEntry } from './cache-limit.ts';
import { callDockerd } from './dockerd-requests.ts';
import { engineBlobs } from './engine-blobs.ts';
import { listImageEntries } from './image-entries.ts';

/** An upload has no lock, so only its age shows that its command was killed. */
const uploadMsMax = 3_600_000;
const trimMsMax = 600_000;
/** Marks the leases that `docker image prune` releases. */
const requestLeaseLabel = 'moby/prune.images';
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

/** Removes the containers of the classic builder, and what interrupted requests still hold. */
async function removeLeftovers(dockerdSocket: string, client: ContainerdClient): Promise<void> {
  const containers = (await callDockerd(dockerdSocket, 'GET', '/containers/json?all=1')) as readonly {
    readonly Id: string;
  }[];
  for (const { Id: id } of containers) {
    // The builder may be removing it too. Otherwise the next call tries again.
    await callDockerd(dockerdSocket, 'DELETE', `/containers/${id}?force=1&v=1`).catch(() => undefined);
  }
  for (const { id, labels = {} } of await client.leases()) {
    if (labels[requestLeaseLabel] !== undefined) {
      await client.releaseLease({ id });
    }
  }
}

async function dropSteps(dockerdSocket: string, steps: readonly CacheEntry[]): Promise<void> {
  if (steps.length > 0) {
    // The filter takes one regular expression.
    const filters = JSON.stringify({ id: [steps.map(({ id }) => id).join('|')] });
    await callDockerd(
      dockerdSocket,
      'POST',
      `/build/prune?${new URLSearchParams({ all: 'true', filters }).toString()}`,
    );
  }
}

/** Brings the cache within its limit. Call it only while no request is producing an image. */
export async function trimCache(cache: BuildCache, engine: BuildEngine, bytesMax: number): Promise<void> {
  // An upload is of little use without BuildKit's copy of it, which is as large.
  const uploadedBytes = await cache.locked(() => trimContexts(cache, bytesMax / 2));
  using client = new ContainerdClient(engine.containerdSocket, randomUUID());
  await removeLeftovers(engine.socket, client);
  const steps = await listEntries(engine.socket);
  const images = await listImageEntries(client, engineBlobs(engine.store), engine.untagged.digests);
  const droppedIds = new Set(entriesToDrop([...steps, ...images], bytesMax - uploadedBytes));
  const isDropped = ({ id }: CacheEntry): boolean => droppedIds.has(id);
  if (images.some(isDropped)) {
    await client.createLease(trimMsMax);
    for (const { drop } of images.filter(isDropped)) {
      await drop?.();
    }
    // This makes containerd collect its garbage.
    await client.releaseLease({ sync: true });
  }
  await dropSteps(engine.socket, steps.filter(isDropped));
  const remaining = new Map(
    [...steps, ...images].filter((entry) => !isDropped(entry)).map(({ id, bytes }) => [id, bytes]),
  );
  const storeBytes = [...remaining.values()].reduce((sum, bytes) => sum + bytes, 0);
  await engine.store.recordBytes(storeBytes);
  await engine.pool.trimOthers(engine.store, bytesMax - uploadedBytes - storeBytes);
}
