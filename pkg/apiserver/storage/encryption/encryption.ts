import type { Clock, Timer } from '../../../base/clock.ts';
import { errorMessage, withoutSourceExcerpt } from '../../../base/errors.ts';
import type { Logger } from '../../../base/log.ts';
import type { Random } from '../../../base/random.ts';
import type { StorageResource } from '../storage.ts';
import { aesCbc, aesGcm } from './aes.ts';
import {
  matchesResource,
  readEncryptionConfig,
  type NamedKey,
  type EncryptionProvider,
  type ResourceEncryption,
} from './encryption-config.ts';
import type { KmsTransformer } from './kms.ts';
import { identity, PrefixTransformers, type PrefixedTransformer } from './providers.ts';
import { EncryptionError, type Transformer } from './transformer.ts';

/** Selects how the values of a resource are encrypted; undefined: not at all. */
export interface Encryption {
  transformerOf(resource: StorageResource): Transformer | undefined;
}

export interface EncryptionOptions {
  /** --encryption-provider-config */
  readonly file: string;
  /** --encryption-provider-config-automatic-reload */
  readonly reload: boolean;
}

export interface EncryptionDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
  readonly readText: (path: string) => Promise<string>;
  readonly signal: AbortSignal;
}

type ProviderDeps = Pick<EncryptionDeps, 'clock' | 'logger' | 'random'>;

/** Interval between reads of the file when reloading is enabled. */
const reloadMs = 10_000;
/**
 * Delay between activating a new configuration and closing the plugin connections of the old one: requests in flight
 * may still use them.
 */
const lingerMs = 60_000;

interface Loaded {
  readonly entries: readonly { readonly resources: readonly string[]; readonly transformer: Transformer }[];
  readonly plugins: readonly KmsTransformer[];
}

/** Opens encryption at rest as configured in the file. Throws EncryptionError badConfig for an invalid file. */
export async function openEncryption(options: EncryptionOptions, deps: EncryptionDeps): Promise<ConfiguredEncryption> {
  const text = await deps.readText(options.file);
  return new ConfiguredEncryption(options, deps, text, await load(text, deps));
}

export class ConfiguredEncryption implements Encryption {
  readonly #options: EncryptionOptions;
  readonly #deps: EncryptionDeps;
  #text: string;
  #loaded: Loaded;
  #known = new Map<string, Transformer | undefined>();
  #timer: Timer | undefined;
  #failure: string | undefined;
  constructor(options: EncryptionOptions, deps: EncryptionDeps, text: string, loaded: Loaded) {
    this.#options = options;
    this.#deps = deps;
    this.#text = text;
    this.#loaded = loaded;
    if (options.reload) this.#scheduleReload();
    deps.signal.addEventListener('abort', () => this.#close(), { once: true });
  }

  transformerOf(resource: StorageResource): Transformer | undefined {
    let transformer = this.#known.get(resource.name);
    if (transformer === undefined && !this.#known.has(resource.name)) {
      const plural = resource.group === '' ? resource.name : resource.name.slice(0, -(resource.group.length + 1));
      transformer = this.#loaded.entries.find(({ resources }) =>
        resources.some((pattern) => matchesResource(pattern, resource.group, plural)),
      )?.transformer;
      this.#known.set(resource.name, transformer);
    }
    return transformer;
  }

  /**
   * The checks for /healthz: one per plugin, or one for all when the file is reloaded, because the plugins may change.
   */
  get healthChecks(): readonly { readonly name: string; check(): string | undefined }[] {
    if (this.#options.reload) {
      return [
        {
          name: 'kms-providers',
          check: () => {
            const causes = this.#loaded.plugins.flatMap(({ health }) => health ?? []);
            return causes.length === 0 ? undefined : causes.join(', ');
          },
        },
      ];
    }
    return this.#loaded.plugins.map((plugin, i) => ({ name: `kms-provider-${i}`, check: () => plugin.health }));
  }

  /** Why the current file could not be loaded; undefined when it is in use. */
  get reloadFailure(): string | undefined {
    return this.#failure;
  }

  #scheduleReload(): void {
    if (this.#deps.signal.aborted) return;
    this.#timer = this.#deps.clock.after(reloadMs, () => {
      void this.reload().finally(() => this.#scheduleReload());
    });
  }

  /**
   * Reads the file again, and activates it if it changed and is valid; otherwise the old configuration stays active.
   */
  async reload(): Promise<void> {
    try {
      const text = await this.#deps.readText(this.#options.file);
      this.#failure = undefined;
      if (text === this.#text) return;
      const next = await load(text, this.#deps);
      const before = this.#loaded;
      this.#text = text;
      this.#loaded = next;
      this.#known = new Map();
      this.#deps.clock.after(lingerMs, () => {
        for (const plugin of before.plugins) plugin.close();
      });
      this.#deps.logger.info({ file: this.#options.file }, 'encryption configuration reloaded');
    } catch (err) {
      this.#failure = errorMessage(err);
      this.#deps.logger.error(
        { file: this.#options.file, cause: this.#failure },
        'invalid encryption configuration; keeping the previous one',
      );
    }
  }

  #close(): void {
    this.#timer?.cancel();
    for (const plugin of this.#loaded.plugins) plugin.close();
  }
}

async function parseConfig(text: string): Promise<readonly ResourceEncryption[]> {
  const { readYaml, rejectRepeatedKeys } = await import('../../../api/yaml/read-yaml.ts');
  let parsed: unknown;
  try {
    parsed = readYaml(text, rejectRepeatedKeys);
  } catch (err) {
    throw new EncryptionError('badConfig', `encryption configuration: ${withoutSourceExcerpt(err).message}`);
  }
  return readEncryptionConfig(parsed);
}

/** Decrypts the values of any resource with the keys that are in a configuration. It calls no KMS plugin. */
export async function openLocalKeys(text: string, deps: ProviderDeps): Promise<Pick<Transformer, 'decrypt'>> {
  const providers = (await parseConfig(text)).flatMap((entry) => entry.providers).filter(({ kind }) => kind !== 'kms');
  return new PrefixTransformers(await Promise.all(providers.map((provider) => build(provider, [], deps))));
}

async function load(text: string, deps: EncryptionDeps): Promise<Loaded> {
  const plugins: KmsTransformer[] = [];
  const entries = await Promise.all(
    (await parseConfig(text)).map(async ({ resources, providers }: ResourceEncryption) => ({
      resources,
      transformer: new PrefixTransformers(
        await Promise.all(providers.map((provider) => build(provider, plugins, deps))),
      ),
    })),
  );
  return { entries, plugins };
}

/** Creates a provider. Ciphers and the gRPC client are imported on demand, because most servers need neither. */
async function build(
  provider: EncryptionProvider,
  plugins: KmsTransformer[],
  deps: ProviderDeps,
): Promise<PrefixedTransformer> {
  const { random } = deps;
  switch (provider.kind) {
    case 'identity':
      return { prefix: '', transformer: identity };
    case 'aescbc':
      return keyed(provider, (key) => aesCbc(key, random));
    case 'aesgcm':
      return keyed(provider, (key) => aesGcm(key, random));
    case 'secretbox': {
      const { secretbox } = await import('./secretbox.ts');
      return keyed(provider, (key) => secretbox(key, random));
    }
    case 'kms': {
      const [{ KmsTransformer: Kms }, { KmsClient }] = await Promise.all([
        import('./kms.ts'),
        import('./kms-client.ts'),
      ]);
      const plugin = new Kms(provider.name, new KmsClient(provider.socket, provider.timeoutMs, deps.clock), deps);
      plugins.push(plugin);
      return { prefix: `k8s:enc:kms:v2:${provider.name}:`, transformer: plugin };
    }
  }
}

function keyed(
  { kind, keys }: { readonly kind: string; readonly keys: readonly NamedKey[] },
  make: (key: Buffer) => Transformer,
): PrefixedTransformer {
  return {
    prefix: `k8s:enc:${kind}:v1:`,
    transformer: new PrefixTransformers(
      keys.map(({ name, secret }) => ({ prefix: `${name}:`, transformer: make(secret) })),
    ),
  };
}
