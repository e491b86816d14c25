/** Keeps an API server from serving stored objects that its Kubernetes version would lose. */
import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { Features } from '../../api/features/features.ts';
import { sleep, type Clock } from '../../base/clock.ts';
import { DowngradeError } from '../../api/downgrade-error.ts';
import { errorMessage } from '../../base/errors.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { aborted } from '../../base/signals.ts';
import { ResourceTable, type BehaviorLookup } from '../resources/served-resource.ts';
import { dataVersionKey, dataVersionRecord, dataVersionResource, versionOfRecord } from '../storage/data-version.ts';
import { StorageError, type ObjectKey, type Storage, type StorageResource } from '../storage/storage.ts';
import { planDowngrade, withoutUnknownFields, type DowngradePlan } from './plan-downgrade.ts';

/** The settings that determine what an API server serves. */
export interface ServerVersion {
  readonly features: Features;
  readonly behaviors: BehaviorLookup;
  /** The API versions that are enabled in addition to the defaults. */
  readonly enabledVersions: ReadonlySet<string>;
}

interface Deps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Plans the downgrade of stored objects from a later version to that of `server`. */
export function planStoredDowngrade(storage: Storage, from: Features, server: ServerVersion): Promise<DowngradePlan> {
  const tableOf = (features: Features): ResourceTable =>
    new ResourceTable(server.behaviors, features, (version) => server.enabledVersions.has(version));
  // Stored CEL expressions may use every library of their version.
  const newer = new Features(from.version, from.overrides, from.version);
  return planDowngrade(
    tableOf(newer),
    tableOf(server.features),
    async (resource) => (await storage.list(resource, { match: 'latest' })).items,
  );
}

async function storedVersion(storage: Storage): Promise<KubernetesVersion> {
  return versionOfRecord((await storage.get(dataVersionResource, dataVersionKey))?.object);
}

/** Another API server may have deleted the object already. */
async function remove(storage: Storage, resource: StorageResource, key: ObjectKey): Promise<void> {
  await storage.delete(resource, key).catch(ignoreNotFound);
}

function ignoreNotFound(err: unknown): void {
  if (!(err instanceof StorageError) || err.code !== 'notFound') throw err;
}

async function recordVersion(storage: Storage, version: KubernetesVersion): Promise<void> {
  const record = dataVersionRecord(version);
  if (record === undefined) await remove(storage, dataVersionResource, dataVersionKey);
  else await storage.update(dataVersionResource, dataVersionKey, () => record);
}

/**
 * Records the server's version for the stored objects, and returns the previous one. Throws DowngradeError, before it
 * writes anything, if the objects are from a later version and data would be lost.
 */
export async function adoptStoredObjects(storage: Storage, server: ServerVersion): Promise<KubernetesVersion> {
  const [stored, { version }] = [await storedVersion(storage), server.features];
  if (stored === version) return stored;
  if (!server.features.atLeast(stored)) {
    const { loss, cleanups } = await planStoredDowngrade(storage, featuresOfVersion(stored), server);
    if (loss.count > 0) throw new DowngradeError(stored, version, loss);
    for (const { resource, key, older } of cleanups)
      if (older === undefined) await remove(storage, resource, key);
      else
        await storage
          .update(resource, key, (current) => {
            if (current === undefined) throw new StorageError('notFound', 'the object was deleted');
            return withoutUnknownFields(older, current.object);
          })
          .catch(ignoreNotFound);
  }
  await recordVersion(storage, version);
  return stored;
}

const retryMs = 200;
const attemptsPerWarning = 25;

/** Like `adoptStoredObjects`, but waits for etcd, which often starts together with the API server. */
export async function adoptWhenAvailable(
  storage: Storage,
  server: ServerVersion,
  { clock, logger }: Deps,
  signal: AbortSignal,
): Promise<void> {
  for (let attempt = 0; ; attempt++)
    try {
      const [from, to] = [await adoptStoredObjects(storage, server), server.features.version];
      if (from !== to) logger.info({ from, to }, 'recorded the Kubernetes version of the stored objects');
      return;
    } catch (err) {
      if (!(err instanceof StorageError) || err.code !== 'unavailable') throw err;
      if (attempt % attemptsPerWarning === 0) logger.warn({ cause: errorMessage(err) }, 'waiting for etcd');
      await sleep(clock, retryMs, { signal });
    }
}

const recordEveryMs = 30_000;

/** Restores the record after an older API server of the same cluster has started, since this server keeps writing. */
export function versionRecorder(storage: Storage, features: Features, { clock, logger }: Deps): Runnable {
  const restore = async (): Promise<void> => {
    const stored = await storedVersion(storage);
    if (stored !== features.version && features.atLeast(stored)) await recordVersion(storage, features.version);
  };
  return {
    name: 'version record',
    run: async (signal) => {
      if (dataVersionRecord(features.version) === undefined) await aborted(signal);
      while (!signal.aborted)
        await sleep(clock, recordEveryMs, { signal })
          .then(restore)
          .catch((err: unknown) => {
            if (!signal.aborted) logger.warn({ cause: errorMessage(err) }, 'cannot record the Kubernetes version');
          });
    },
  };
}
