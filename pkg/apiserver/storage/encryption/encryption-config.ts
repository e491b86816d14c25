import { isJsonObject, type JsonObject, type JsonValue, textOrEmpty } from '../../../base/json.ts';
import { parseDurationMs } from '../../../base/duration.ts';
import { EncryptionError } from './transformer.ts';
import { shapeProblem, type FileShape } from '../../../api/file-shape.ts';

export interface NamedKey {
  readonly name: string;
  readonly secret: Buffer;
}

export type EncryptionProvider =
  | { readonly kind: 'identity' }
  | { readonly kind: 'aescbc' | 'aesgcm' | 'secretbox'; readonly keys: readonly NamedKey[] }
  | { readonly kind: 'kms'; readonly name: string; readonly socket: string; readonly timeoutMs: number };

export interface ResourceEncryption {
  /**
   * Resource names as secrets or deployments.apps; `*.apps` stands for a group, `*.` for the core group, `*.*` for
   * everything.
   */
  readonly resources: readonly string[];
  readonly providers: readonly EncryptionProvider[];
}

const keyBytes: Readonly<Record<'aescbc' | 'aesgcm' | 'secretbox', readonly number[]>> = {
  aescbc: [16, 24, 32],
  aesgcm: [16, 24, 32],
  secretbox: [32],
};
const defaultTimeoutMs = 3_000;

const keysShape: FileShape = { keys: [{ name: 'string', secret: 'string' }] };
const kmsShape: FileShape = {
  apiVersion: 'string',
  name: 'string',
  cachesize: 'integer',
  endpoint: 'string',
  timeout: 'string',
};
const providerShape: FileShape = {
  aesgcm: keysShape,
  aescbc: keysShape,
  secretbox: keysShape,
  identity: {},
  kms: kmsShape,
};
const fileShape: FileShape = {
  kind: 'string',
  apiVersion: 'string',
  resources: [{ resources: ['string'], providers: [providerShape] }],
};

function bad(path: string, cause: string): EncryptionError {
  return new EncryptionError('badConfig', `encryption configuration: ${path}: ${cause}`);
}

function list(value: JsonValue | undefined, path: string): readonly JsonValue[] {
  if (!Array.isArray(value) || value.length === 0) throw bad(path, 'Required value: at least one is needed');
  return value as readonly JsonValue[];
}

/**
 * Reads an EncryptionConfiguration (apiserver.config.k8s.io/v1) that has been parsed from YAML. Throws EncryptionError
 * badConfig, which names the field.
 */
export function readEncryptionConfig(parsed: unknown): readonly ResourceEncryption[] {
  if (
    !isJsonObject(parsed) ||
    parsed['kind'] !== 'EncryptionConfiguration' ||
    parsed['apiVersion'] !== 'apiserver.config.k8s.io/v1'
  ) {
    throw bad('kind', 'the file must hold an EncryptionConfiguration of apiserver.config.k8s.io/v1');
  }
  const problem = shapeProblem(parsed, fileShape, 'reject');
  if (problem !== undefined) throw bad(problem.path, problem.message);
  const entries = list(parsed['resources'], 'resources').map((entry, i) => readEntry(entry, `resources[${i}]`));
  const seen = new Set<string>();
  for (const name of entries.flatMap(({ resources }) => resources)) {
    if (seen.has(name))
      throw bad('resources', `Invalid value: ${JSON.stringify(name)}: a resource may be listed in one entry only`);
    seen.add(name);
  }
  const kmsNames = entries
    .flatMap(({ providers }) => providers)
    .flatMap((provider) => (provider.kind === 'kms' ? [provider.name] : []));
  if (new Set(kmsNames).size !== kmsNames.length)
    throw bad('resources', 'Invalid value: the name of a kms provider must be unique');
  return entries;
}

function readEntry(entry: JsonValue, path: string): ResourceEncryption {
  if (!isJsonObject(entry)) throw bad(path, 'must be an object');
  const resources = list(entry['resources'], `${path}.resources`).map(textOrEmpty);
  for (const [i, name] of resources.entries()) {
    if (name === '' || name === '*' || (name.includes('*') && !name.startsWith('*.')))
      throw bad(
        `${path}.resources[${i}]`,
        `Invalid value: ${JSON.stringify(name)}: use resource, resource.group, *.group, *. for core, or *.*`,
      );
    if (name.toLowerCase() !== name)
      throw bad(`${path}.resources[${i}]`, `Invalid value: ${JSON.stringify(name)}: resource names are in lower case`);
  }
  return {
    resources,
    providers: list(entry['providers'], `${path}.providers`).map((provider, i) =>
      readProvider(provider, `${path}.providers[${i}]`),
    ),
  };
}

function readProvider(provider: JsonValue, path: string): EncryptionProvider {
  if (!isJsonObject(provider)) throw bad(path, 'must be an object');
  // `identity:` without `{}` is null, which names no provider.
  const kinds = Object.keys(provider).filter((name) => provider[name] !== null);
  if (kinds.length === 0)
    throw bad(
      path,
      'Invalid value: provider does not contain any of the expected providers: KMS, AESGCM, AESCBC, Secretbox, Identity',
    );
  const [kind] = kinds;
  if (kinds.length !== 1 || kind === undefined)
    throw bad(
      path,
      'Invalid value: more than one provider specified in a single element, should split into different list elements',
    );
  const settings = isJsonObject(provider[kind]) ? provider[kind] : {};
  switch (kind) {
    case 'identity':
      return { kind };
    case 'aescbc':
    case 'aesgcm':
    case 'secretbox':
      return {
        kind,
        keys: list(settings['keys'], `${path}.${kind}.keys`).map((key, i) =>
          readKey(key, kind, `${path}.${kind}.keys[${i}]`),
        ),
      };
    case 'kms':
      return readKms(settings, `${path}.kms`);
    default:
      throw bad(
        path,
        `Invalid value: ${JSON.stringify(kind)}: a provider is one of identity, aescbc, aesgcm, secretbox, kms`,
      );
  }
}

function readKey(key: JsonValue, kind: keyof typeof keyBytes, path: string): NamedKey {
  if (!isJsonObject(key)) throw bad(path, 'must be an object');
  const name = textOrEmpty(key['name']);
  if (name === '' || name.includes(':'))
    throw bad(`${path}.name`, `Required value: a name without a colon is needed, not ${JSON.stringify(name)}`);
  const encoded = textOrEmpty(key['secret']);
  if (encoded === '' || !/^[A-Za-z0-9+/\s]+=*\s*$/.test(encoded))
    throw bad(`${path}.secret`, 'Invalid value: secrets must be base64 encoded');
  const secret = Buffer.from(encoded, 'base64');
  if (!keyBytes[kind].includes(secret.length))
    throw bad(
      `${path}.secret`,
      `Invalid value: secret is not of the expected length, got ${secret.length}, expected one of [${keyBytes[kind].join(' ')}]`,
    );
  return { name, secret };
}

function readKms(settings: JsonObject, path: string): EncryptionProvider {
  const version = settings['apiVersion'] ?? 'v1';
  if (version !== 'v2') {
    throw bad(
      `${path}.apiVersion`,
      'KMSv1 is deprecated and will only receive security updates going forward. Use KMSv2 instead.  Set --feature-gates=KMSv1=true to use the deprecated KMSv1 feature. (this server has no KMSv1 at all: set apiVersion: v2)',
    );
  }
  const name = textOrEmpty(settings['name']);
  if (name === '' || name.includes(':'))
    throw bad(`${path}.name`, `Invalid value: ${JSON.stringify(name)}: a name without a colon is needed`);
  const endpoint = textOrEmpty(settings['endpoint']);
  if (!endpoint.startsWith('unix://') || endpoint.length === 'unix://'.length)
    throw bad(
      `${path}.endpoint`,
      `Invalid value: ${JSON.stringify(endpoint)}: unsupported scheme, must be unix:///path/of/socket`,
    );
  if (settings['cachesize'] !== undefined)
    throw bad(`${path}.cachesize`, 'Invalid value: cachesize is not supported in v2');
  const timeoutMs =
    settings['timeout'] === undefined ? defaultTimeoutMs : parseDurationMs(textOrEmpty(settings['timeout']));
  if (!(timeoutMs > 0)) throw bad(`${path}.timeout`, 'Invalid value: timeout should be a positive value');
  return { kind: 'kms', name, socket: endpoint.slice('unix://'.length), timeoutMs };
}

/** Reports whether a resource name or pattern of the configuration matches the resource. */
export function matchesResource(pattern: string, group: string, resource: string): boolean {
  if (pattern === '*.*') return true;
  if (pattern.startsWith('*.')) return pattern.slice(2) === group;
  const own = group === '' ? resource : `${resource}.${group}`;
  return pattern === own || (group === '' && pattern === `${resource}.`);
}
