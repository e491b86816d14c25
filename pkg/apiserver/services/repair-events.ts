import { metadataOf } from '../../api/meta/accessors.ts';
import { formatMicroTime } from '../../api/meta/time.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Logger } from '../../base/log.ts';
import type { Random } from '../../base/random.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { Storage } from '../storage/storage.ts';

/** Limit of the remembered events. An event is written once, until the limit is reached and all are forgotten. */
const rememberedMax = 2000;
const ttlSeconds = 3600;

export interface RepairProblem {
  readonly reason: string;
  readonly action: string;
  readonly note: string;
}

/** Writes warning events about Services directly to storage. A failed write is logged, and the repair continues. */
export class RepairEvents {
  readonly #parts: {
    readonly storage: Storage;
    readonly clock: Clock;
    readonly random: Random;
    readonly logger: Logger;
  };
  readonly #reported = new UntilRollback(() => new Set<string>());
  constructor(parts: {
    readonly storage: Storage;
    readonly clock: Clock;
    readonly random: Random;
    readonly logger: Logger;
  }) {
    this.#parts = parts;
  }

  async warn(component: string, service: JsonObject, { reason, action, note }: RepairProblem): Promise<void> {
    const { storage, clock, random, logger } = this.#parts;
    const { namespace, name, uid, resourceVersion } = metadataOf(service) as Readonly<Record<string, string>>;
    const key = `${namespace ?? ''}/${name ?? ''} ${reason} ${note}`;
    if (this.#reported.value.has(key)) return;
    if (this.#reported.value.size >= rememberedMax) this.#reported.value.clear();
    this.#reported.value.add(key);
    logger.warn(
      { service: `${namespace ?? ''}/${name ?? ''}`, reason, note },
      'service and its allocations are inconsistent',
    );
    const eventName = `${name ?? ''}.${random.bytes(8).toString('hex')}`;
    const now = formatMicroTime(clock.nowMs());
    const event: JsonObject = {
      kind: 'Event',
      apiVersion: 'v1',
      metadata: {
        name: eventName,
        namespace: namespace ?? '',
        uid: random.uuid(),
        creationTimestamp: `${now.slice(0, 19)}Z`,
      },
      involvedObject: {
        kind: 'Service',
        namespace: namespace ?? '',
        name: name ?? '',
        uid: uid ?? '',
        apiVersion: 'v1',
        resourceVersion: resourceVersion ?? '',
      },
      reason,
      message: note,
      source: {},
      firstTimestamp: null,
      lastTimestamp: null,
      type: 'Warning',
      eventTime: now,
      action,
      reportingComponent: component,
      reportingInstance: component,
    };
    try {
      await storage.create(storedAt('', 'events'), { namespace: namespace ?? '', name: eventName }, event, {
        ttlSeconds,
      });
    } catch (err) {
      logger.warn({ cause: errorMessage(err) }, 'writing a service event failed');
    }
  }
}
