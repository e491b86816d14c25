import { readFileSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { errorMessage } from '../../base/errors.ts';
import { canAccess } from '../../base/files/can-access.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { readTokenAttributes, type TokenAttributes } from './token-attributes.ts';

/** A plugin that provides credentials for some registries. */
export interface CredentialProvider {
  readonly name: string;
  readonly program: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly apiVersion: string;
  readonly matchImages: readonly string[];
  readonly defaultCacheMs: number;
  readonly tokenAttributes?: TokenAttributes | undefined;
}

const versions = ['v1', 'v1beta1', 'v1alpha1'];
const fields = new Set(['name', 'matchImages', 'defaultCacheDuration', 'apiVersion', 'args', 'env', 'tokenAttributes']);

/**
 * Reads a CredentialProviderConfig, or a directory of them in alphabetical order. Throws KubeletError `badConfig` with
 * the file and field.
 */
export function readProviderConfig(file: string, binDir: string): readonly CredentialProvider[] {
  const providers = new Map<string, CredentialProvider>();
  for (const name of filesOf(file)) {
    const fail = (problem: string): KubeletError =>
      new KubeletError('badConfig', `failed to read the credential provider config ${name}: ${problem}`);
    let config: unknown;
    try {
      config = readYaml(readFileSync(name));
    } catch (err) {
      throw fail(errorMessage(err));
    }
    const { kind, apiVersion, providers: rows } = isJsonObject(config) ? config : ({} as JsonObject);
    if (kind !== 'CredentialProviderConfig' || !versions.some((row) => apiVersion === `kubelet.config.k8s.io/${row}`))
      throw fail('expected kind: CredentialProviderConfig and apiVersion: kubelet.config.k8s.io/v1');
    if (!Array.isArray(rows) || rows.length === 0) throw fail('providers: at least one is required');
    for (const row of rows as readonly JsonValue[]) {
      if (!isJsonObject(row)) throw fail('providers: must be objects');
      const provider = providerOf(row, binDir, fail);
      if (providers.has(provider.name)) throw fail(`duplicate provider name "${provider.name}"`);
      providers.set(provider.name, provider);
    }
  }
  return [...providers.values()];
}

function filesOf(file: string): readonly string[] {
  try {
    if (!statSync(file).isDirectory()) return [file];
    const found = readdirSync(file).filter((name) => /\.(json|ya?ml)$/.test(name));
    if (found.length > 0) return found.sort().map((name) => path.join(file, name));
  } catch (cause) {
    throw new KubeletError('badConfig', `failed to read the credential provider config: ${errorMessage(cause)}`, {
      cause,
    });
  }
  throw new KubeletError('badConfig', `no configuration files found in directory "${file}"`);
}

function providerOf(row: JsonObject, binDir: string, fail: (problem: string) => KubeletError): CredentialProvider {
  const { name, apiVersion, defaultCacheDuration } = row;
  if (typeof name !== 'string' || !/^[^/ ]+$/.test(name) || name === '.' || name === '..')
    throw fail(`providers.name: ${JSON.stringify(name)} must be a binary name without "/" or spaces`);
  const invalid = (field: string, problem: string): KubeletError => fail(`providers.${field} of ${name}: ${problem}`);
  for (const field of Object.keys(row)) if (!fields.has(field)) throw invalid(field, 'unknown field');
  if (!versions.some((version) => apiVersion === `credentialprovider.kubelet.k8s.io/${version}`))
    throw invalid('apiVersion', `${JSON.stringify(apiVersion)} must be credentialprovider.kubelet.k8s.io/v1`);
  const matchImages = textsOf(row['matchImages']);
  if (matchImages.length === 0) throw invalid('matchImages', 'at least one is required');
  if (typeof defaultCacheDuration !== 'string') throw invalid('defaultCacheDuration', 'required');
  const defaultCacheMs = parseDurationMs(defaultCacheDuration);
  if (defaultCacheMs < 0) throw invalid('defaultCacheDuration', 'must be greater than or equal to 0');
  const program = path.join(binDir, name);
  if (!canAccess(program, 'execute')) throw invalid('name', `plugin binary executable ${program} did not exist`);
  const env = (Array.isArray(row['env']) ? (row['env'] as readonly JsonValue[]) : []).filter(isJsonObject);
  return {
    name,
    program,
    matchImages,
    defaultCacheMs,
    apiVersion: apiVersion as string,
    tokenAttributes: readTokenAttributes(row['tokenAttributes'], apiVersion as string, fail),
    args: textsOf(row['args']),
    env: Object.fromEntries(env.map((pair) => [String(pair['name']), String(pair['value'] ?? '')])),
  };
}

function textsOf(value: JsonValue | undefined): readonly string[] {
  return Array.isArray(value) ? (value as readonly JsonValue[]).map(String) : [];
}
