import { shapeProblem, type FileShape } from '../../../api/file-shape.ts';
import { backoffMs } from '../../../base/backoff.ts';
import { sleep } from '../../../base/clock.ts';
import { BoundedCache } from '../../../base/collections/bounded-cache.ts';
import { errorCode } from '../../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../../base/json.ts';
import { UntilRollback } from '../../../base/rollbacks.ts';
import type { ServerDeps } from '../../contracts/server-deps.ts';
import { cleanPath } from '../../outgoing/clean-path.ts';
import { JsonClient, type JsonResponse } from '../../outgoing/json-client.ts';
import type { OutgoingError } from '../../outgoing/kubeconfig.ts';
import { connectText } from '../../webhook/connect-errors.ts';
import { WebhookError } from '../../webhook/errors.ts';
import type { ImagePolicyConfig } from './image-policy-config.ts';

export interface ImageReviewStatus {
  readonly allowed?: boolean | null;
  readonly reason?: string | null;
  readonly auditAnnotations?: Readonly<Record<string, string>> | null;
}

interface CachedReview {
  readonly status: ImageReviewStatus;
  readonly expiresMs: number;
}

const reviewType = { kind: 'ImageReview', apiVersion: 'imagepolicy.k8s.io/v1alpha1' } as const;
const responseShape: FileShape = {
  kind: 'string',
  apiVersion: 'string',
  status: { allowed: 'boolean', reason: 'string', auditAnnotations: { '*': 'string' } },
};
const timeoutSeconds = 30;
const attemptsMax = 5;
const cachedReviewsMax = 1024;
/** Users control the size of annotations, so larger reviews are not cached. */
const cacheKeyCharsMax = 10_000;

/** As in upstream, a refused connection and a plain 503 are final. */
function isTransient(result: JsonResponse | WebhookError): boolean {
  if (result instanceof WebhookError) return errorCode(result.cause) === 'ECONNRESET';
  if (result.status === 503) return result.headers['retry-after'] !== undefined;
  return result.status === 429 || result.status >= 500;
}

function reviewStatus({ status, body }: JsonResponse): ImageReviewStatus {
  if (status < 200 || status > 299) {
    const text = typeof body === 'string' ? body.trim().slice(0, 1024) : '';
    throw new WebhookError('status', `Error contacting webhook: ${status}`, { status, body: text });
  }
  if (body === '') throw new WebhookError('body', `0-length response with status code: ${status}`);
  if (!isJsonObject(body))
    throw new WebhookError('body', "couldn't get version/kind; the response is not a JSON object");
  const problem = shapeProblem(body, responseShape, 'ignore');
  if (problem !== undefined) throw new WebhookError('body', `invalid ImageReview: ${problem.path}: ${problem.message}`);
  const kind = String(body['kind'] || reviewType.kind);
  const apiVersion = String(body['apiVersion'] || reviewType.apiVersion);
  if (kind !== reviewType.kind || apiVersion !== reviewType.apiVersion) {
    throw new WebhookError('body', `no kind "${kind}" is registered for version "${apiVersion}"`);
  }
  return (body['status'] ?? {}) as ImageReviewStatus;
}

/** Sends ImageReviews to the backend, retries transient failures, and caches the decisions. */
export class ImageReviewer {
  readonly #config: ImagePolicyConfig;
  readonly #deps: ServerDeps;
  readonly #client: JsonClient;
  readonly #cache = new UntilRollback(() => new BoundedCache<string, CachedReview>(cachedReviewsMax));
  constructor(config: ImagePolicyConfig, deps: ServerDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#client = new JsonClient(config.backend, deps);
  }

  /** Throws WebhookError if the backend makes no decision. */
  async review(spec: JsonObject, signal: AbortSignal | undefined): Promise<ImageReviewStatus> {
    const { clock } = this.#deps;
    const key = JSON.stringify(spec);
    const cached = this.#cache.value.get(key);
    if (cached !== undefined && clock.monotonicMs() < cached.expiresMs) return cached.status;
    const status = reviewStatus(await this.#postWithRetries(spec, signal));
    const ttlMs = status.allowed === true ? this.#config.allowTtlMs : this.#config.denyTtlMs;
    if (key.length <= cacheKeyCharsMax) this.#cache.value.set(key, { status, expiresMs: clock.monotonicMs() + ttlMs });
    return status;
  }

  async #postWithRetries(spec: JsonObject, signal: AbortSignal | undefined): Promise<JsonResponse> {
    const { clock, random } = this.#deps;
    const backoff = { baseMs: this.#config.retryBackoffMs, factor: 1.5, maxMs: Infinity, jitter: 0.2 };
    let result = await this.#post(spec, signal);
    for (let failures = 1; failures < attemptsMax && isTransient(result); failures++) {
      await sleep(clock, backoffMs(backoff, failures, random), signal && { signal });
      result = await this.#post(spec, signal);
    }
    if (result instanceof WebhookError) throw result;
    return result;
  }

  async #post(spec: JsonObject, signal: AbortSignal | undefined): Promise<JsonResponse | WebhookError> {
    const url = new URL(this.#client.url);
    const path = `${cleanPath(url.pathname)}?timeout=${timeoutSeconds}s`;
    const body = { ...reviewType, metadata: {}, spec, status: { allowed: false } };
    try {
      return await this.#client.call(
        'POST',
        { path, body },
        { timeoutMs: timeoutSeconds * 1000, ...(signal && { signal }) },
      );
    } catch (err) {
      // A client that cancels its request must not make the plugin fail open.
      signal?.throwIfAborted();
      const cause = (err as OutgoingError).networkError ?? err;
      const address = `${url.hostname}:${url.port || (url.protocol === 'http:' ? 80 : 443)}`;
      return new WebhookError('connect', `Post "${url.origin}${path}": ${connectText(cause, address)}`, { cause });
    }
  }
}
