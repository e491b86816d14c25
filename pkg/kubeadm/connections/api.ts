import { pollDelayMs } from '../../base/backoff.ts';
import { type Clock, sleep, SystemClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { hasCode, type ClientErrorCode, ignoreCodes } from '../../client/client-error.ts';
import type { ClientConfig } from '../../client/kubeconfig.ts';
import { kinds } from '../../generated/schema.ts';
import { releaseFields } from '../../client/release-fields.ts';
import type { ApiObject } from '../../client/resource.ts';
import { explain, KubeadmError } from '../config/kubeadm-error.ts';

/** Creates an API client. Tests connect to an in-memory server instead. */
export type Connect = (config: ClientConfig, clock: Clock) => ApiClient;

export function connectToApi(config: ClientConfig, clock: Clock = new SystemClock()): ApiClient {
  return connectClient(
    { ...config, userAgent: 'kubeadm' },
    { clock, random: new SystemRandom(), logger: silentLogger },
  );
}

interface ResourceList {
  readonly resources: readonly { readonly name: string; readonly kind: string }[];
}

/** Returns the plural resource name of a built-in kind or an installed CRD. */
async function pluralOf(client: ApiClient, apiVersion: string, kind: string, signal?: AbortSignal): Promise<string> {
  const [group, version] = apiVersion.includes('/') ? (apiVersion.split('/') as [string, string]) : ['', apiVersion];
  const known = kinds.find((row) => row.group === group && row.version === version && row.kind === kind);
  if (known !== undefined) return known.plural;
  if (kinds.some((row) => row.group === group)) throw new KubeadmError('api', `no such kind: ${apiVersion} ${kind}`);
  const { resources } = await client.raw<ResourceList>('GET', `/apis/${apiVersion}`, undefined, { signal });
  const served = resources.find((row) => row.kind === kind && !row.name.includes('/'));
  if (served === undefined) throw new Error(`the server does not serve ${apiVersion} ${kind} yet`);
  return served.name;
}

async function collection(client: ApiClient, object: JsonObject, signal?: AbortSignal): Promise<string> {
  const apiVersion = object['apiVersion'] as string;
  const { namespace } = object['metadata'] as { readonly namespace?: string };
  const plural = await pluralOf(client, apiVersion, object['kind'] as string, signal);
  return `${apiVersion.includes('/') ? `/apis/${apiVersion}` : '/api/v1'}${namespace === undefined ? '' : `/namespaces/${namespace}`}/${plural}`;
}

export async function createIfMissing(client: ApiClient, object: JsonObject, deadlineMs: number): Promise<void> {
  await client
    .raw('POST', await collection(client, object), object, { deadlineMs })
    .catch(ignoreCodes('alreadyExists'));
}

/**
 * Creates or updates the object. Fields added by others are kept, except in Secrets: a token must not keep an
 * expiration or a usage that was removed from it.
 */
export async function ensure(client: ApiClient, object: JsonObject, signal?: AbortSignal): Promise<void> {
  const path = await collection(client, object, signal);
  const { name } = object['metadata'] as { readonly name: string };
  let stored: ApiObject;
  try {
    stored = await client.raw<ApiObject>('POST', path, object, { signal });
  } catch (err) {
    // Creating an existing Service fails as invalid, because its cluster IP is already allocated.
    if (!hasCode(err, 'alreadyExists', 'invalid')) throw err;
    const written =
      object['kind'] === 'Secret'
        ? client.raw<ApiObject>('PUT', `${path}/${name}`, object, { signal })
        : client.raw<ApiObject>('PATCH', `${path}/${name}`, object, {
            contentType: 'application/merge-patch+json',
            signal,
          });
    stored = await written.catch((writeError: unknown) => {
      throw hasCode(writeError, 'notFound') ? err : writeError;
    });
  }
  // An API has one APIService or CRD, which another project's manifest must be able to take over.
  if (object['kind'] === 'APIService' || object['kind'] === 'CustomResourceDefinition')
    await releaseFields(client, `${path}/${name}`, signal, stored);
}

export interface WaitOptions {
  readonly timeoutMs: number;
  readonly intervalMs?: number;
  readonly clock?: Clock;
  /** Receives a progress message if the wait takes more than a few seconds. */
  readonly onProgress?: (line: string) => void;
}

const patienceMs = 10_000;

/**
 * Retries until `attempt` returns a value. On timeout, the error names `what` and the last failure. A KubeadmError or
 * an Invalid response is permanent and is thrown immediately.
 */
export async function waitFor<T>(
  what: string,
  attempt: () => Promise<T | undefined>,
  { timeoutMs, intervalMs = 100, clock = new SystemClock(), onProgress }: WaitOptions,
): Promise<T> {
  const startMs = clock.monotonicMs();
  let reportAtMs = startMs + patienceMs;
  let cause: unknown;
  for (;;) {
    const attemptMs = clock.monotonicMs();
    try {
      const value = await attempt();
      if (value !== undefined) return value;
    } catch (err) {
      if (err instanceof KubeadmError || hasCode(err, 'invalid')) throw err;
      cause = err;
    }
    const nowMs = clock.monotonicMs();
    if (nowMs > startMs + timeoutMs)
      throw new KubeadmError('timeout', `timed out after ${timeoutMs / 1000} s waiting for ${what}`, { cause });
    if (nowMs > reportAtMs) {
      onProgress?.(`still waiting for ${what}${cause === undefined ? '' : `: ${explain(cause)}`}`);
      reportAtMs = nowMs + 3 * patienceMs;
    }
    await sleep(clock, Math.max(intervalMs, pollDelayMs(nowMs - attemptMs)));
  }
}

const passing: readonly ClientErrorCode[] = ['unavailable', 'tooManyRequests', 'other'];

/**
 * Retries a read while the API server is unavailable or etcd has no leader. Other errors are thrown immediately as
 * ClientError.
 */
export async function readWithRetries<T>(what: string, read: () => Promise<T>, options: WaitOptions): Promise<T> {
  const reply = await waitFor(
    `the API server to return ${what}`,
    () =>
      read().then(
        (value) => ({ value }),
        (err: unknown) => {
          if (hasCode(err, ...passing)) throw err;
          return { err };
        },
      ),
    options,
  );
  if ('err' in reply) throw reply.err;
  return reply.value;
}
