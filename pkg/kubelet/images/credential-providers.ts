import { execFile } from 'node:child_process';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { type JsonValue, parseJsonObject } from '../../base/json.ts';
import type { ServiceDependencies } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { withoutTag } from '../../cri/client/image-name.ts';
import { keyringEntries, lookUp, matchesImage, type KeyringEntry } from './docker-config.ts';
import type { CredentialProvider } from './provider-config.ts';
import { fetchPullIdentity, type PullIdentity, type PullingPod } from './pull-identity.ts';
import type { PullCredential } from './pull-secrets.ts';

/** The upstream timeout. A provider may need to retry a request. */
const runMsMax = 60_000;
const responseBytesMax = 1024 * 1024;

interface Answer {
  readonly cacheKeyType?: string;
  readonly cacheDuration?: string;
  /** Keyed by image pattern. */
  readonly auth?: JsonValue;
}
interface Cached {
  readonly answer: Answer;
  readonly untilMs: number;
}

/**
 * Runs the plugins of a CredentialProviderConfig, which supply short-lived credentials such as those of cloud
 * registries.
 */
export class CredentialProviders {
  readonly #providers: readonly CredentialProvider[];
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** Keyed by provider, identity and cache key type: image, registry or global. */
  readonly #cache = new Map<string, Cached>();
  /** Keyed by provider, identity and image, so that concurrent pulls share one plugin run. */
  readonly #running = new Map<string, Promise<Answer>>();
  constructor(providers: readonly CredentialProvider[], { clock, logger }: ServiceDependencies) {
    this.#providers = providers;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Returns the credentials for a fully qualified image. A failing provider is logged and skipped. */
  async credentials(fullName: string, pulling: PullingPod): Promise<readonly PullCredential[]> {
    // As upstream does, omit the tag, so that one response covers all versions of the image.
    const image = withoutTag(fullName);
    const requested = this.#providers.filter(({ matchImages }) =>
      matchImages.some((pattern) => matchesImage(pattern, image)),
    );
    const responses = await Promise.all(
      requested.map((provider) =>
        this.#entries(provider, image, pulling).catch((err: unknown) => {
          this.#logger.warn({ provider: provider.name, image, cause: errorMessage(err) }, 'credential provider failed');
          return [];
        }),
      ),
    );
    return lookUp(responses.flat(), image).map(({ auth, serviceAccount }) => ({ auth, serviceAccount }));
  }

  async #entries(
    provider: CredentialProvider,
    image: string,
    pulling: PullingPod,
  ): Promise<readonly (KeyringEntry & PullCredential)[]> {
    const identity = await fetchPullIdentity(provider.tokenAttributes, pulling);
    if (identity === undefined) return [];
    const { auth } = await this.#request(provider, image, identity);
    return keyringEntries(auth).map((entry) => ({ ...entry, serviceAccount: identity.serviceAccount }));
  }

  async #request(provider: CredentialProvider, image: string, identity: PullIdentity): Promise<Answer> {
    const { serviceAccount, annotations, token } = identity;
    const isCachedByToken = provider.tokenAttributes?.cacheType === 'Token';
    const scope = JSON.stringify([provider.name, serviceAccount, annotations, isCachedByToken ? token : undefined]);
    const nowMs = this.#clock.nowMs();
    for (const [key, { untilMs }] of this.#cache) if (untilMs <= nowMs) this.#cache.delete(key);
    const keys = { Image: image, Registry: image.split('/')[0] ?? '', Global: '' };
    for (const key of Object.values(keys)) {
      const known = this.#cache.get(`${scope} ${key}`);
      if (known !== undefined) return known.answer;
    }
    const runKey = JSON.stringify([provider.name, identity, image]);
    const running =
      this.#running.get(runKey) ?? run(provider, image, identity).finally(() => this.#running.delete(runKey));
    this.#running.set(runKey, running);
    const answer = await running;
    if (token !== undefined && !isCachedByToken) rejectReturnedToken(answer, token);
    const cacheMs =
      typeof answer.cacheDuration === 'string' ? parseDurationMs(answer.cacheDuration) : provider.defaultCacheMs;
    const type = answer.cacheKeyType as keyof typeof keys;
    if (!Object.hasOwn(keys, type))
      throw new Error(`cacheKeyType ${JSON.stringify(type)} is not Image, Registry or Global`);
    if (cacheMs > 0) this.#cache.set(`${scope} ${keys[type]}`, { answer, untilMs: nowMs + cacheMs });
    return answer;
  }
}

/** The token is bound to one pod, so it must not be cached for the others of its service account. */
function rejectReturnedToken(answer: Answer, token: string): void {
  if (keyringEntries(answer.auth).every(({ auth }) => auth.password !== token)) return;
  throw new Error(
    "credential provider plugin returned the service account token as the password which is not allowed when service account cache type is not set to 'Token'",
  );
}

/** Sends a CredentialProviderRequest and reads a CredentialProviderResponse. Errors must never include the response. */
function run(
  { program, args, env, apiVersion }: CredentialProvider,
  image: string,
  identity: PullIdentity,
): Promise<Answer> {
  const request = {
    kind: 'CredentialProviderRequest',
    apiVersion,
    image,
    serviceAccountToken: identity.token,
    serviceAccountAnnotations: identity.annotations,
  };
  return new Promise((resolve, reject) => {
    const limits = { timeout: runMsMax, killSignal: 'SIGKILL' as const, maxBuffer: responseBytesMax };
    const options = { env: { ...process.env, ...env }, ...limits };
    const child = execFile(program, args, options, (err, stdout, stderr) => {
      if (err !== null) {
        const why =
          err.killed === true ? `timed out after ${runMsMax / 1000} s` : `exited with code ${String(err.code)}`;
        reject(new Error(`${why}: ${stderr.trim()}`));
        return;
      }
      const answer = parseJsonObject(stdout);
      if (answer?.['kind'] !== 'CredentialProviderResponse')
        reject(new Error('the output is not a CredentialProviderResponse'));
      else if (answer['apiVersion'] !== apiVersion)
        reject(new Error(`the response has apiVersion ${String(answer['apiVersion'])}, expected ${apiVersion}`));
      else resolve(answer as Answer);
    });
    // The plugin may exit without reading its request.
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(JSON.stringify(request));
  });
}
