import { setTimeout as delay } from 'node:timers/promises';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { ClientError, readOrUndefined } from '../../../pkg/client/client-error.ts';
import { configMaps } from '../../../pkg/client/resources.ts';
import type { ConfigMap } from '../../../pkg/generated/types/core-v1.ts';
import type { Ledger } from './ledger.ts';

/** A fixed set of objects, so that the test's own data levels off. */
export const ledgerNames = Array.from({ length: 200 }, (_, index) => `ledger-${index}`);
const namespace = 'default';
const options = { deadlineMs: 5000 };
const intervalMs = 100;
/** A prime, so that deletions reach every object. */
const deleteEvery = 7;

/** Reads an object and compares it with the ledger. */
export async function verify(client: ApiClient, ledger: Ledger, name: string): Promise<ConfigMap | undefined> {
  const found = await readOrUndefined(client.get(configMaps, { namespace, name }, options));
  ledger.observe(name, found === undefined ? undefined : Number(found.data?.['value']));
  return found;
}

/** Creates, updates and deletes ConfigMaps in turn. Each is verified before it is overwritten. */
export async function writeContinuously(
  client: ApiClient,
  ledger: Ledger,
  signal: AbortSignal,
  names: readonly string[] = ledgerNames,
): Promise<void> {
  for (let value = 0; !signal.aborted; value++) {
    const name = names[value % names.length] ?? '';
    try {
      const found = await verify(client, ledger, name);
      const { resourceVersion } = found?.metadata ?? {};
      const state = found !== undefined && value % deleteEvery === 0 ? undefined : value;
      const metadata = { namespace, name, resourceVersion };
      const object: ConfigMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { value: String(value) } };
      ledger.attempt(name, state);
      if (state === undefined)
        await client.delete(configMaps, { namespace, name }, { preconditions: { resourceVersion } }, options);
      else if (found === undefined) await client.create(configMaps, object, options);
      else await client.update(configMaps, object, options);
      ledger.acknowledge(name, state);
    } catch (err) {
      // The write was not acknowledged, so it may or may not have run.
      if (!(err instanceof ClientError)) throw err;
    }
    await delay(intervalMs);
  }
}
