import { featuresOfVersion } from '../../../pkg/api/features/features-of-version.ts';
import type { Persisted } from '../../../pkg/client/resource.ts';
import { VirtualClock, type Timer } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { ClientError } from '../../../pkg/client/client-error.ts';
import type { EventText } from '../../../pkg/client/event-recorder.ts';
import type { InformerSet } from '../../../pkg/client/informer-set.ts';
import type { InformerEvent } from '../../../pkg/client/informer.ts';
import { keyOf, type ApiObject, type NewObject, type ObjectKey, type Resource } from '../../../pkg/client/resource.ts';
import type { ControllerContext, ControllerFactory } from '../../../pkg/controller/contracts.ts';
import { defaultTuning } from '../../../pkg/controller/tuning.ts';

export interface World {
  /** Keyed by plural name. A getter may return different objects on each sync. */
  readonly objects: Readonly<Record<string, readonly object[]>>;
  /** Returns the response for a path. */
  readonly raw?: (method: string, path: string, body: unknown) => unknown;
  /** Throws to reject the creation of an object. */
  readonly admit?: (object: ApiObject) => void;
}

type EventLine = Pick<EventText, 'type' | 'reason' | 'message'>;

export function notFound(what: string): ClientError {
  return new ClientError('notFound', `${what} not found`, { status: 404, reason: 'NotFound' });
}

/** Records the delays that the controller requests. */
class WatchedClock extends VirtualClock {
  readonly waits: number[] = [];
  override after(delayMs: number, callback: () => void): Timer {
    this.waits.push(delayMs);
    return super.after(delayMs, callback);
  }
}

/**
 * Runs a controller against in-memory objects and records its writes without applying them. Unlike `ControllerRig` it
 * needs no server, so a sync takes less than a millisecond.
 */
export class ControllerHarness {
  readonly clock: WatchedClock;
  readonly created: object[] = [];
  readonly deleted: string[] = [];
  readonly updated: object[] = [];
  readonly events: EventLine[] = [];
  /** The errors of failed syncs. */
  readonly errors: string[] = [];
  readonly #world: World;
  readonly #stop = new AbortController();
  #running: Promise<void> = Promise.resolve();

  constructor(world: World, now: string) {
    this.#world = world;
    this.clock = new WatchedClock(Date.parse(now));
  }

  /** Runs the controller until it waits for time to pass. */
  async start(factory: ControllerFactory): Promise<this> {
    this.#running = factory(this.context()).run(this.#stop.signal);
    await settled();
    return this;
  }

  async advance(ms: number): Promise<void> {
    this.clock.waits.length = 0;
    await this.clock.advanceAsync(ms, settled);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  #all(plural: string): readonly ApiObject[] {
    return (this.#world.objects[plural] ?? []) as readonly ApiObject[];
  }

  #find({ plural }: Resource, { namespace, name }: ObjectKey): ApiObject | undefined {
    return this.#all(plural).find(
      ({ metadata }) => metadata.name === name && (metadata.namespace ?? namespace) === namespace,
    );
  }

  #get(resource: Resource, key: ObjectKey): ApiObject {
    const found = this.#find(resource, key);
    if (found === undefined) throw notFound(`${resource.plural} "${key.name}"`);
    return found;
  }

  #informer(resource: Resource) {
    const list = (): readonly ApiObject[] => this.#all(resource.plural);
    return {
      get: (key: string) => list().find((object) => keyOf(object) === key),
      list: (namespace?: string) =>
        list().filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace),
      // These controllers only index by owner UID.
      byIndex: (_: string, uid: string) =>
        list().filter(({ metadata }) =>
          metadata.ownerReferences?.some((owner) => owner.controller === true && owner.uid === uid),
        ),
      waitForSync: () => Promise.resolve(),
      onChange: (listener: (event: InformerEvent<ApiObject>) => void) => {
        for (const object of list()) listener({ kind: 'added', object: object as Persisted<ApiObject> });
      },
    };
  }

  #client() {
    return {
      get: async (resource: Resource, key: ObjectKey) => this.#get(resource, key),
      create: async (resource: Resource, object: NewObject<ApiObject>) => {
        this.#world.admit?.(object as ApiObject);
        const { namespace, name = '' } = object.metadata;
        if (!this.deleted.includes(name) && this.#find(resource, { namespace, name }) !== undefined)
          throw new ClientError('alreadyExists', `${name} already exists`, { status: 409, reason: 'AlreadyExists' });
        this.created.push(object as ApiObject);
        return { ...object, metadata: { ...object.metadata, uid: `uid-of-${object.metadata.name ?? ''}` } };
      },
      update: async (_: Resource, object: ApiObject) => {
        this.updated.push(object);
        return object;
      },
      delete: async (resource: Resource, key: ObjectKey) => {
        this.#get(resource, key);
        this.deleted.push(key.name);
      },
      raw: async (method: string, path: string, body: unknown) => {
        if (this.#world.raw === undefined) throw notFound(path);
        return this.#world.raw(method, path, body);
      },
    };
  }

  /** For tests that call a part of a controller directly. */
  context(): ControllerContext {
    const client = this.#client() as unknown as ApiClient;
    return {
      client,
      reader: client,
      features: featuresOfVersion('1.36'),
      tuning: defaultTuning,
      informers: { informer: (resource: Resource) => this.#informer(resource) } as unknown as InformerSet,
      clock: this.clock,
      random: new SeededRandom(1),
      logger: {
        ...silentLogger,
        debug: (fields: { readonly cause?: unknown }) => {
          if (typeof fields.cause === 'string') this.errors.push(fields.cause);
        },
      },
      recorder: () =>
        ({
          record: (_: unknown, { type, reason, message }: EventText) => this.events.push({ type, reason, message }),
        }) as unknown as ReturnType<ControllerContext['recorder']>,
    };
  }
}

/** Waits for pending promises, which is all that these controllers wait for. */
async function settled(): Promise<void> {
  for (let turn = 0; turn < 2; turn++)
    await new Promise<void>((resolve) => {
      setImmediate(resolve);
    });
}
