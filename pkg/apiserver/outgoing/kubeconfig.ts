import path from 'node:path';
import { withoutSourceExcerpt } from '../../base/errors.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { TlsIdentity } from '../contracts/outgoing.ts';
import { shapeProblem, type FileShape } from '../../api/file-shape.ts';

/** The server of an outgoing call, and the credentials for it. PEM fields contain the text itself. */
export interface Destination extends TlsIdentity {
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Set if the credentials come from files, which may be rotated. Returns their contents, at most a minute old. */
  readonly latest?: (nowMs: number) => Promise<ClientCredentials>;
}

/** The credentials of the caller. */
export type ClientCredentials = Pick<Destination, 'clientCert' | 'clientKey' | 'headers' | 'latest'>;

/** As in client-go. */
const rereadMs = 60_000;

export class OutgoingError extends Error {
  override readonly name = 'OutgoingError';
  /**
   * badConfig: invalid configuration file. unreachable: no response. status: an error status. badAnswer: an invalid
   * response.
   */
  readonly code: 'badConfig' | 'unreachable' | 'status' | 'badAnswer';
  readonly status: number | undefined;
  constructor(code: OutgoingError['code'], message: string, options?: ErrorOptions & { readonly status?: number }) {
    super(message, options);
    this.code = code;
    this.status = options?.status;
  }
}

function named(list: JsonValue | undefined, name: string, part: string): JsonObject {
  const entry = (Array.isArray(list) ? (list as readonly JsonValue[]) : []).find(
    (candidate) => isJsonObject(candidate) && candidate['name'] === name,
  );
  const inner = isJsonObject(entry) ? entry[part] : undefined;
  return isJsonObject(inner) ? inner : {};
}

function text(value: JsonValue | undefined): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

const texts = (...names: readonly string[]): Record<string, FileShape> =>
  Object.fromEntries(names.map((name) => [name, 'string']));
const clusterShape: FileShape = {
  ...texts('server', 'tls-server-name', 'certificate-authority', 'certificate-authority-data'),
  'insecure-skip-tls-verify': 'boolean',
};
const userShape: FileShape = texts(
  'client-certificate',
  'client-certificate-data',
  'client-key',
  'client-key-data',
  'token',
  'tokenFile',
  'username',
  'password',
);
const fileShape: FileShape = {
  'current-context': 'string',
  clusters: [{ name: 'string', cluster: clusterShape }],
  users: [{ name: 'string', user: userShape }],
  contexts: [{ name: 'string', context: texts('cluster', 'user') }],
};

type TextReader = (path: string) => Promise<string>;

async function parseConfig(file: string, readText: TextReader): Promise<JsonObject> {
  const { readYaml } = await import('../../api/yaml/read-yaml.ts');
  let config: unknown;
  try {
    config = readYaml(await readText(file));
  } catch (err) {
    throw new OutgoingError('badConfig', `${file} cannot be read as a kubeconfig`, {
      cause: withoutSourceExcerpt(err),
    });
  }
  if (!isJsonObject(config)) throw new OutgoingError('badConfig', `${file} is not a kubeconfig`);
  const problem = shapeProblem(config, fileShape, 'ignore');
  if (problem !== undefined) throw new OutgoingError('badConfig', `${file}: ${problem.path}: ${problem.message}`);
  return config;
}

function reject(file: string, part: JsonObject, ...fields: readonly string[]): void {
  const found = fields.find((field) => part[field] !== undefined);
  if (found !== undefined)
    throw new OutgoingError(
      'badConfig',
      `${file}: ${found} is not supported; specify a server, a certificate or a token`,
    );
}

async function pemOf(file: string, part: JsonObject, field: string, readText: TextReader): Promise<string | undefined> {
  const inline = text(part[`${field}-data`]);
  if (inline !== undefined) return Buffer.from(inline, 'base64').toString();
  const name = text(part[field]);
  return name === undefined ? undefined : readText(path.resolve(path.dirname(file), name));
}

async function credentialsOf(file: string, user: JsonObject, readText: TextReader): Promise<ClientCredentials> {
  const first = await readCredentials(file, user, readText);
  if (['tokenFile', 'client-certificate', 'client-key'].every((field) => text(user[field]) === undefined)) return first;
  let current = Promise.resolve(first);
  let readMs = -Infinity;
  const latest = (nowMs: number): Promise<ClientCredentials> => {
    if (nowMs - readMs < rereadMs) return current;
    readMs = nowMs;
    // If a file is missing during a rotation, the previous credentials stay in use.
    const previous = current;
    return (current = readCredentials(file, user, readText).catch(() => previous));
  };
  return { ...first, latest };
}

async function readCredentials(file: string, user: JsonObject, readText: TextReader): Promise<ClientCredentials> {
  reject(file, user, 'exec', 'auth-provider');
  const [clientCert, clientKey] = await Promise.all([
    pemOf(file, user, 'client-certificate', readText),
    pemOf(file, user, 'client-key', readText),
  ]);
  const tokenFile = text(user['tokenFile']);
  const token =
    tokenFile === undefined
      ? text(user['token'])
      : (await readText(path.resolve(path.dirname(file), tokenFile))).trim();
  const basic =
    text(user['username']) === undefined
      ? undefined
      : Buffer.from(`${text(user['username'])}:${text(user['password']) ?? ''}`).toString('base64');
  const authorization = token !== undefined ? `Bearer ${token}` : basic === undefined ? undefined : `Basic ${basic}`;
  return {
    ...(clientCert === undefined ? {} : { clientCert }),
    ...(clientKey === undefined ? {} : { clientKey }),
    ...(authorization === undefined ? {} : { headers: { authorization } }),
  };
}

/**
 * Reads the cluster and user of a kubeconfig file's current context, which is how webhooks are configured. Relative
 * paths are resolved against the file's directory. Throws OutgoingError badConfig if the file has no server, or uses
 * exec plugins or proxies, which are not supported.
 */
export async function readDestination(file: string, readText: TextReader): Promise<Destination> {
  const config = await parseConfig(file, readText);
  const context = named(config['contexts'], text(config['current-context']) ?? '', 'context');
  const cluster = named(config['clusters'], text(context['cluster']) ?? '', 'cluster');
  const url = text(cluster['server']);
  if (url === undefined)
    throw new OutgoingError('badConfig', `${file}: the current context names no cluster with a server`);
  reject(file, cluster, 'proxy-url');
  const credentials = await credentialsOf(file, named(config['users'], text(context['user']) ?? '', 'user'), readText);
  const ca = await pemOf(file, cluster, 'certificate-authority', readText);
  const serverName = text(cluster['tls-server-name']);
  return {
    url,
    ...(ca === undefined ? {} : { ca }),
    ...(serverName === undefined ? {} : { serverName }),
    ...(cluster['insecure-skip-tls-verify'] === true ? { insecure: true } : {}),
    ...credentials,
  };
}

/** Returns all users of a kubeconfig by name, and that of the current context as ''. Throws like `readDestination`. */
export async function readUsers(file: string, readText: TextReader): Promise<ReadonlyMap<string, ClientCredentials>> {
  const config = await parseConfig(file, readText);
  const users = new Map<string, ClientCredentials>();
  for (const entry of Array.isArray(config['users']) ? (config['users'] as readonly JsonValue[]) : []) {
    const [name, user] = isJsonObject(entry) ? [text(entry['name']), entry['user']] : [];
    if (name !== undefined) users.set(name, await credentialsOf(file, isJsonObject(user) ? user : {}, readText));
  }
  const current = users.get(
    text(named(config['contexts'], text(config['current-context']) ?? '', 'context')['user']) ?? '',
  );
  return current === undefined ? users : users.set('', current);
}
