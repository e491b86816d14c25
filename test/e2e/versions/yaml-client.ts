import { readYaml } from '../../../pkg/api/yaml/read-yaml.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import type { Reply, WireClient } from '../../integration/contract/wire-client.ts';

export const core = '/api/v1/namespaces/default';

function acceptedObject({ status, object }: Reply): JsonObject {
  if (status >= 300) throw new Error(`${status}: ${String(object['message'])}`);
  return object;
}

/** Sends objects that are written in YAML. Each method rejects with the server's message if its request fails. */
export class YamlClient {
  readonly wire: WireClient;
  constructor(wire: WireClient) {
    this.wire = wire;
  }

  async get(path: string): Promise<JsonObject> {
    return acceptedObject(await this.wire.get(path));
  }

  async create(collection: string, name: string, fields = '{}'): Promise<JsonObject> {
    const object = readYaml(fields) as JsonObject;
    const metadata = { name, ...(object['metadata'] as JsonObject | undefined) };
    return acceptedObject(await this.wire.create(collection, { ...object, metadata }));
  }

  async patch(path: string, mergePatch: string): Promise<JsonObject> {
    return acceptedObject(await this.wire.patch(path, 'merge-patch', readYaml(mergePatch)));
  }

  async delete(path: string): Promise<JsonObject> {
    return acceptedObject(await this.wire.remove(path));
  }

  /** Waits until the object matches, in the sense of `toMatchObject`. */
  expectEventually(path: string, expected: object): Promise<void> {
    return eventually(async () => expect(await this.get(path)).toMatchObject(expected));
  }

  expectCondition(path: string, condition: object): Promise<void> {
    const conditions: unknown = expect.arrayContaining([expect.objectContaining(condition)]);
    return this.expectEventually(path, { status: { conditions } });
  }
}

/** Repeats a check until it does not throw. */
export async function eventually(check: () => Promise<unknown>): Promise<void> {
  await until('a check', () => check().then(() => true), { retriesErrors: true, intervalMs: 100 });
}
