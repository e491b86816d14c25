import { formatTime } from '../../api/meta/time.ts';
import { at } from '../../api/behavior.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/log.ts';
import type { Random } from '../../base/random.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type { ServedGroup } from '../resources/served-resource.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { localApiService, managedLabel } from '../objects/local-api-service.ts';
import { newObject } from '../objects/object-writer.ts';
import { StorageError, type Storage } from '../storage/storage.ts';

const apiServices = storedAt('apiregistration.k8s.io', 'apiservices');

/** Priorities of custom groups and versions in discovery. */
const groupPriority = 1000;
const versionPriority = 100;

interface Deps {
  readonly storage: Storage;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Maintains a local APIService for every version of every custom group, and removes those of versions that no longer
 * exist.
 */
export class CustomApiServices {
  readonly #deps: Deps;
  readonly #queue: WorkQueue;
  #wanted: ReadonlyMap<string, { readonly group: string; readonly version: string }> | undefined;
  constructor(deps: Deps) {
    this.#deps = deps;
    this.#queue = new WorkQueue({ name: 'custom API services', clock: deps.clock, logger: deps.logger, workers: 1 });
  }

  /** Sets the current groups. */
  set(groups: readonly ServedGroup[]): void {
    const wanted = new Map(
      groups.flatMap(({ group, versions }) =>
        versions.map((version) => [`${version}.${group}`, { group, version }] as const),
      ),
    );
    if (
      this.#wanted !== undefined &&
      wanted.size === this.#wanted.size &&
      [...wanted.keys()].every((name) => this.#wanted?.has(name) === true)
    )
      return;
    this.#wanted = wanted;
    this.#queue.add('all');
  }

  run(signal: AbortSignal): Promise<void> {
    return this.#queue.run(() => this.#reconcile(), signal);
  }

  async #reconcile(): Promise<void> {
    const wanted = this.#wanted ?? new Map<string, { readonly group: string; readonly version: string }>();
    const { items } = await this.#deps.storage.list(apiServices, { match: 'any' });
    const there = new Set(items.map(({ key }) => key.name));
    for (const [name, place] of wanted) if (!there.has(name)) await this.#create(name, place);
    for (const { key, object } of items) {
      if (at(object, 'metadata', 'labels', managedLabel) === 'true' && !wanted.has(key.name))
        await this.#remove(key.name);
    }
  }

  async #create(name: string, { group, version }: { readonly group: string; readonly version: string }): Promise<void> {
    const priorities = { groupPriorityMinimum: groupPriority, versionPriority };
    const now = formatTime(this.#deps.clock.nowMs());
    const object = newObject(localApiService({ group, version, ...priorities }, 'true', now), this.#deps);
    await ignoring('exists', this.#deps.storage.create(apiServices, { namespace: '', name }, object));
  }

  async #remove(name: string): Promise<void> {
    await ignoring(
      'notFound',
      this.#deps.storage.delete(apiServices, { namespace: '', name }, (current) => {
        if (at(current.object, 'metadata', 'labels', managedLabel) !== 'true')
          throw new StorageError('notFound', 'no longer managed by this controller');
      }),
    );
  }
}

/** Ignores the error that results when another server has made the same change first. */
async function ignoring(code: 'exists' | 'notFound', work: Promise<unknown>): Promise<void> {
  try {
    await work;
  } catch (err) {
    if (!(err instanceof StorageError) || err.code !== code) throw err;
  }
}
