import { defaultFeatures } from '../../../api/testing/default-features.ts';
import { VirtualClock } from '../../../base/clock.ts';
import type { JsonObject } from '../../../base/json.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import type { User } from '../../contracts/user.ts';
import { nodeOutgoing } from '../../outgoing/node-outgoing.ts';
import { MemoryStorage } from '../../storage/memory-storage.ts';
import type { ServerDeps } from '../../contracts/server-deps.ts';
import { storedAt } from '../../contracts/stored-resources.ts';

export const startMs = Date.parse('2026-03-01T12:00:00Z');

export interface TestDeps extends ServerDeps {
  readonly storage: MemoryStorage;
  readonly clock: VirtualClock;
  /** The files that `readText` returns. */
  readonly files: Map<string, string>;
}

/** Returns in-memory dependencies: storage, a clock set to noon on 1 March 2026, and a seeded random source. */
export function testDeps(): TestDeps {
  const clock = new VirtualClock(startMs);
  const files = new Map<string, string>();
  return {
    features: defaultFeatures,
    storage: new MemoryStorage({ clock }),
    clock,
    files,
    random: new SeededRandom(1),
    logger: silentLogger,
    outgoing: nodeOutgoing(),
    readText: (path) =>
      files.has(path) ? Promise.resolve(files.get(path) as string) : Promise.reject(new Error(`no file ${path}`)),
  };
}

/** Stores an object with a new uid. */
export async function put(deps: TestDeps, group: string, plural: string, object: JsonObject): Promise<JsonObject> {
  const { name, namespace = '', ...metadata } = object['metadata'] as Record<string, string>;
  const full = {
    ...object,
    metadata: {
      name,
      ...(namespace === '' ? {} : { namespace }),
      uid: deps.random.uuid(),
      creationTimestamp: '2026-03-01T11:00:00Z',
      ...metadata,
    },
  };
  const stored = await deps.storage.create(
    storedAt(group, plural),
    { namespace, name: name as string },
    full as JsonObject,
  );
  return stored.object;
}

export function user(name: string, ...groups: readonly string[]): User {
  return { name, uid: '', groups: [...groups, 'system:authenticated'], extra: {} };
}
