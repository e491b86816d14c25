import { execFile } from 'node:child_process';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, type JsonValue } from '../../base/json.ts';
import type { Logger } from '../../base/log.ts';
import { parseDurationMs } from '../../base/duration.ts';
import type { AuthConfig } from '../../cri/client/messages.ts';
import { withoutTag } from '../../cri/client/image-name.ts';
import { keyringEntries, lookUp, matchesImage } from './docker-config.ts';
import type { CredentialProvider } from './provider-config.ts';

/** The limit of upstream: a program may have to repeat a request. */
const runMsMax = 60_000;
const responseBytesMax = 1024 * 1024;

interface Answer {
  readonly cacheKeyType?: string;
  readonly cacheDuration?: string;
  /** By the images that they are for. */
  readonly auth?: JsonValue;
}
interface Cached {
  readonly answer: Answer;
  readonly untilMs: number;
}

/** Runs the programs of a CredentialProviderConfig, which know credentials that change, such as those of clouds. */
export class CredentialProviders {
  readonly #providers: readonly CredentialProvider[];
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** By provider and what its answer holds for: an image, a registry or everything. */
  readonly #cache = new Map<string, Cached>();
  /** By provider and image. Pods that start together share one run of the program. */
  readonly #running = new Map<string, Promise<Answer>>();
  constructor(
    providers: readonly CredentialProvider[],
    { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#providers = providers;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Returns the credentials for an image, by its full name. A provider that fails has none, and is named in the log. */
  async credentials(fullName: string): Promise<readonly AuthConfig[]> {
    // As upstream's kubelet asks: one answer is for all versions of an image.
    const image = withoutTag(fullName);
    const requested = this.#providers.filter(({ matchImages }) =>
      matchImages.some((pattern) => matchesImage(pattern, image)),
    );
    const responses = await Promise.all(
      requested.map((provider) =>
        this.#request(provider, image).catch((err: unknown) => {
          this.#logger.warn(
            { provider: provider.name, image, cause: errorMessage(err) },
            'a credential provider failed',
          );
          return {} as Answer;
        }),
      ),
    );
    const entries = responses.flatMap(({ auth }) => keyringEntries(auth));
    return lookUp(entries, image).map(({ auth }) => auth);
  }

  async #request(provider: CredentialProvider, image: string): Promise<Answer> {
    const nowMs = this.#clock.nowMs();
    for (const [key, { untilMs }] of this.#cache) if (untilMs <= nowMs) this.#cache.delete(key);
    const keys = { Image: image, Registry: image.split('/')[0] ?? '', Global: '' };
    for (const key of Object.values(keys)) {
      const known = this.#cache.get(`${provider.name} ${key}`);
      if (known !== undefined) return known.answer;
    }
    const runKey = `${provider.name} ${image}`;
    const running = this.#running.get(runKey) ?? run(provider, image).finally(() => this.#running.delete(runKey));
    this.#running.set(runKey, running);
    const answer = await running;
    const cacheMs =
      typeof answer.cacheDuration === 'string' ? parseDurationMs(answer.cacheDuration) : provider.defaultCacheMs;
    const type = answer.cacheKeyType as keyof typeof keys;
    if (!Object.hasOwn(keys, type))
      throw new Error(`cacheKeyType ${JSON.stringify(type)} is not Image, Registry or Global`);
    if (cacheMs > 0) this.#cache.set(`${provider.name} ${keys[type]}`, { answer, untilMs: nowMs + cacheMs });
    return answer;
  }
}

/** The program gets a CredentialProviderRequest and writes a CredentialProviderResponse, which errors must not repeat. */
function run({ program, args, env, apiVersion }: CredentialProvider, image: string): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const limits = { timeout: runMsMax, killSignal: 'SIGKILL' as const, maxBuffer: responseBytesMax };
    const options = { env: { ...process.env, ...env }, ...limits };
    const child = execFile(program, args, options, (err, stdout, stderr) => {
      if (err !== null) {
        const why =
          err.killed === true ? `it took longer than ${runMsMax / 1000} s` : `it ended with ${String(err.code)}`;
        reject(new Error(`${why}: ${stderr.trim()}`));
        return;
      }
      const answer = parsed(stdout);
      if (!isJsonObject(answer) || answer['kind'] !== 'CredentialProviderResponse')
        reject(new Error('it did not write a CredentialProviderResponse'));
      else if (answer['apiVersion'] !== apiVersion)
        reject(new Error(`it answered in ${String(answer['apiVersion'])} where ${apiVersion} is configured`));
      else resolve(answer as Answer);
    });
    // A program that does not read its request may have ended.
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(JSON.stringify({ kind: 'CredentialProviderRequest', apiVersion, image }));
  });
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
