import { pollDelayMs } from '../../base/backoff.ts';
import { type Clock, sleep, SystemClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { hasCode, type ClientErrorCode } from '../../client/client-error.ts';
import type { ClientConfig } from '../../client/kubeconfig.ts';
import { kinds } from '../../generated/schema.ts';
import { explain, KubeadmError } from '../config/kubeadm-error.ts';

/** Makes a client of an API server; the tests make theirs of a server in memory. */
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

/** Returns the plural of a kind: of a built-in one, or of one whose definition the server has. */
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

export async function createUnlessThere(client: ApiClient, object: JsonObject): Promise<void> {
  await client.raw('POST', await collection(client, object), object).catch((err: unknown) => {
    if (!hasCode(err, 'alreadyExists')) throw err;
  });
}

/**
 * Creates the object, or brings an existing one to this form. Fields that others have added stay, but for Secrets: a token
 * may do what its fields say, and must not keep an end or a use that was taken from it.
 */
export async function ensure(client: ApiClient, object: JsonObject, signal?: AbortSignal): Promise<void> {
  const path = await collection(client, object, signal);
  const { name } = object['metadata'] as { readonly name: string };
  try {
    await client.raw('POST', path, object, { signal });
  } catch (err) {
    // A Service that is there already is called invalid: its address is taken, by itself.
    if (!hasCode(err, 'alreadyExists', 'invalid')) throw err;
    const written =
      object['kind'] === 'Secret'
        ? client.raw('PUT', `${path}/${name}`, object, { signal })
        : client.raw('PATCH', `${path}/${name}`, object, { contentType: 'application/merge-patch+json', signal });
    await written.catch((writeError: unknown) => {
      throw hasCode(writeError, 'notFound') ? err : writeError;
    });
  }
}

export interface WaitOptions {
  readonly timeoutMs: number;
  readonly intervalMs?: number;
  readonly clock?: Clock;
  /** Hears after some seconds why it takes so long. */
  readonly tell?: (line: string) => void;
}

const patienceMs = 10_000;

/**
 * Asks until `attempt` gives a value; names `what` and the last failure when time runs out. A KubeadmError, and what the
 * server calls invalid, will not become better and is thrown at once.
 */
export async function waitFor<T>(
  what: string,
  attempt: () => Promise<T | undefined>,
  { timeoutMs, intervalMs = 100, clock = new SystemClock(), tell }: WaitOptions,
): Promise<T> {
  const startMs = clock.monotonicMs();
  let tellAtMs = startMs + patienceMs;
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
    if (nowMs > tellAtMs) {
      tell?.(`still waiting for ${what}${cause === undefined ? '' : `: ${explain(cause)}`}`);
      tellAtMs = nowMs + 3 * patienceMs;
    }
    await sleep(clock, Math.max(intervalMs, pollDelayMs(nowMs - attemptMs)));
  }
}

const passing: readonly ClientErrorCode[] = ['unavailable', 'tooManyRequests', 'other'];

/**
 * Reads from an API server that may be away for a while, or whose etcd has no leader. What it refuses is thrown at once,
 * as ClientError.
 */
export async function readPatiently<T>(what: string, read: () => Promise<T>, options: WaitOptions): Promise<T> {
  const answer = await waitFor(
    `the API server to answer about ${what}`,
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
  if ('err' in answer) throw answer.err;
  return answer.value;
}
