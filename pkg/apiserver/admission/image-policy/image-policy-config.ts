import { shapeProblem, type FileShape } from '../../../api/file-shape.ts';
import { keyPairErrors } from '../../../base/crypto/key-pair.ts';
import { formatGoDuration } from '../../../base/duration.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../../base/json.ts';
import { decodePem } from '../../../base/x509/pem.ts';
import type { ServerDeps } from '../../contracts/server-deps.ts';
import { readDestination, type Destination } from '../../outgoing/kubeconfig.ts';

export interface ImagePolicyConfig {
  readonly backend: Destination;
  readonly allowTtlMs: number;
  readonly denyTtlMs: number;
  readonly retryBackoffMs: number;
  /** Whether pods are admitted when the backend fails. */
  readonly defaultAllow: boolean;
}

const fieldShapes: Readonly<Record<string, FileShape>> = {
  kubeConfigFile: 'string',
  allowTTL: 'integer',
  denyTTL: 'integer',
  retryBackoff: 'integer',
  defaultAllow: 'boolean',
};

const durations = {
  retryBackoff: { unitMs: 1, defaultMs: 500, maxMs: 300_000, range: '1ns and 5m0s' },
  allowTTL: { unitMs: 1000, defaultMs: 300_000, maxMs: 1_800_000, range: '1s and 30m0s' },
  denyTTL: { unitMs: 1000, defaultMs: 30_000, maxMs: 1_800_000, range: '1s and 30m0s' },
} as const;

/** Upstream ignores the case of these field names, so `kubeconfigFile` works too. */
function fieldValue(object: JsonValue | undefined, name: string): JsonValue | undefined {
  if (!isJsonObject(object)) return undefined;
  return Object.entries(object).findLast(([key]) => key.toLowerCase() === name.toLowerCase())?.[1];
}

/** In the file, 0 selects the default and -1 means no time. */
function configuredMs(fields: JsonObject, name: keyof typeof durations): number {
  const { unitMs, defaultMs, maxMs, range } = durations[name];
  const value = Number(fields[name] ?? 0);
  if (value === 0) return defaultMs;
  if (value === -1) return 0;
  const ms = value * unitMs;
  if (ms < 0 || ms > maxMs)
    throw new Error(`${name}: valid value is between ${range}, got ${formatGoDuration(ms * 1e6)}`);
  return ms;
}

function certificateError({ ca, insecure, clientCert, clientKey }: Destination): string | undefined {
  if (ca !== undefined && insecure === true) {
    return 'specifying a root certificates file with the insecure flag is not allowed';
  }
  if (ca !== undefined && ca !== '' && !decodePem(ca).some(({ type }) => type === 'CERTIFICATE')) {
    return 'unable to load root certificates: unable to parse bytes as PEM block';
  }
  if (clientCert === undefined) return undefined;
  if (clientKey === undefined) {
    return 'client-key-data or client-key must be specified to use the clientCert authentication method';
  }
  return keyPairErrors(clientCert, clientKey)[0];
}

async function readBackend(file: JsonValue | undefined, readText: ServerDeps['readText']): Promise<Destination> {
  if (typeof file !== 'string' || file === '') {
    throw new Error('invalid configuration: no configuration has been provided; set imagePolicy.kubeConfigFile');
  }
  const backend = await readDestination(file, readText).catch((cause: unknown) => {
    throw new Error('invalid configuration', { cause });
  });
  const url = backend.url.includes('://') ? backend.url : `http://${backend.url}`;
  if (!URL.canParse(url)) throw new Error(`${file}: host must be a URL or a host:port pair: "${backend.url}"`);
  // Credentials are sent only over TLS.
  if (new URL(url).protocol === 'http:') return { url };
  const error = certificateError(backend);
  if (error !== undefined) throw new Error(`${file}: ${error}`);
  return backend;
}

/** Reads the document with the field `imagePolicy`, and the kubeconfig that it names. Throws if either is invalid. */
export async function readImagePolicyConfig(
  document: JsonObject,
  readText: ServerDeps['readText'],
): Promise<ImagePolicyConfig> {
  const policy = fieldValue(document, 'imagePolicy');
  const fields = Object.fromEntries(Object.keys(fieldShapes).map((name) => [name, fieldValue(policy, name) ?? null]));
  const problem = shapeProblem(fields, fieldShapes, 'ignore');
  if (problem !== undefined) throw new Error(`imagePolicy.${problem.path}: ${problem.message}`);
  return {
    retryBackoffMs: configuredMs(fields, 'retryBackoff'),
    allowTtlMs: configuredMs(fields, 'allowTTL'),
    denyTtlMs: configuredMs(fields, 'denyTTL'),
    defaultAllow: fields['defaultAllow'] === true,
    backend: await readBackend(fields['kubeConfigFile'], readText),
  };
}
