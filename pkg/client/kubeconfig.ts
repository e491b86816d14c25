import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { shapeProblem, type FileShape } from '../api/file-shape.ts';
import { readYaml } from '../api/yaml/read-yaml.ts';
import { CodedError, withoutSourceExcerpt } from '../base/errors.ts';
import { isJsonObject } from '../base/json.ts';

/** The source of a PEM text or a token. Files are read again when they change. */
export type TextSource =
  { readonly kind: 'inline'; readonly text: string } | { readonly kind: 'file'; readonly path: string };

export interface ClientConfig {
  /** https://host:port, or http:// for tests. */
  readonly server: string;
  readonly ca?: TextSource;
  readonly cert?: TextSource;
  readonly key?: TextSource;
  readonly token?: TextSource;
  /** Name expected in the server's certificate when it is not the host. */
  readonly serverName?: string;
  readonly insecureSkipVerify?: boolean;
  /** Default namespace of the context. */
  readonly namespace?: string;
  readonly userAgent?: string;
  /** Whether informers get the existing objects from their first watch, instead of from a list. */
  readonly streamsLists?: boolean;
}

export class KubeconfigError extends CodedError<'unreadable' | 'malformed' | 'unsupported'> {
  override readonly name = 'KubeconfigError';
}

const texts = (names: string): Record<string, FileShape> =>
  Object.fromEntries(names.split(' ').map((name) => [name, 'string']));
const clusterShape: FileShape = {
  ...texts('server tls-server-name certificate-authority certificate-authority-data proxy-url'),
  'insecure-skip-tls-verify': 'boolean',
};
const userShape = texts(
  'client-certificate client-certificate-data client-key client-key-data token tokenFile username password as',
);
const fileShape: FileShape = {
  'current-context': 'string',
  clusters: [{ name: 'string', cluster: clusterShape }],
  users: [{ name: 'string', user: userShape }],
  contexts: [{ name: 'string', context: texts('cluster user namespace') }],
};

type Fields = Readonly<Record<string, unknown>>;

const textOf = (value: unknown): string | undefined => (typeof value === 'string' && value !== '' ? value : undefined);

export interface KubeconfigUser {
  readonly cert: TextSource | undefined;
  readonly key: TextSource | undefined;
  readonly token: TextSource | undefined;
  /** For basic authentication: `username:password`. */
  readonly login: string | undefined;
  readonly impersonates: boolean;
}

/** The kubeconfig of a component or a webhook. The constructor and all methods throw KubeconfigError. */
export class ComponentKubeconfig {
  readonly #file: string;
  readonly #fields: Fields;
  readonly #contextName: string;

  /** Uses the current context by default. Relative paths are relative to the file. */
  constructor(content: Uint8Array | string, file: string, context?: string) {
    this.#file = file;
    let fields: unknown;
    try {
      fields = readYaml(content);
    } catch (err) {
      throw new KubeconfigError('malformed', `kubeconfig ${file} is not YAML`, { cause: withoutSourceExcerpt(err) });
    }
    if (!isJsonObject(fields)) throw new KubeconfigError('malformed', `kubeconfig ${file} is empty or not an object`);
    const problem = shapeProblem(fields, fileShape, 'ignore');
    if (problem !== undefined) throw this.#error('malformed', `${problem.path}: ${problem.message}`);
    this.#fields = fields;
    this.#contextName = context ?? textOf(fields['current-context']) ?? '';
  }

  get userNames(): readonly string[] {
    return this.#entries('user').flatMap((entry) => textOf(entry?.['name']) ?? []);
  }

  /** Returns the server of the context. */
  cluster(): Pick<ClientConfig, 'server' | 'ca' | 'serverName' | 'insecureSkipVerify' | 'namespace'> {
    const context = this.#named('context', this.#contextName);
    if (context === undefined) throw this.#error('malformed', `no context "${this.#contextName}"`);
    const name = textOf(context['cluster']) ?? '';
    const cluster = this.#named('cluster', name) ?? {};
    const server = textOf(cluster['server']);
    if (server === undefined) throw this.#error('malformed', `no cluster "${name}" with a server`);
    if (textOf(cluster['proxy-url']) !== undefined) throw this.unsupported('proxy-url');
    return withoutUndefined({
      server,
      ca: this.#source(cluster, 'certificate-authority'),
      serverName: textOf(cluster['tls-server-name']),
      insecureSkipVerify: (cluster['insecure-skip-tls-verify'] ?? undefined) as boolean | undefined,
      namespace: textOf(context['namespace']),
    });
  }

  /** Returns the user of the context by default, and undefined if there is no such user. */
  user(name = textOf(this.#named('context', this.#contextName)?.['user']) ?? ''): KubeconfigUser | undefined {
    const user = this.#named('user', name);
    if (user === undefined) return undefined;
    if (isJsonObject(user['exec'])) throw this.unsupported('exec credential plugins');
    if (isJsonObject(user['auth-provider'])) throw this.unsupported('auth-provider');
    const token = textOf(user['token']);
    const username = textOf(user['username']);
    return {
      cert: this.#source(user, 'client-certificate'),
      key: this.#source(user, 'client-key'),
      token: this.#source(user, 'tokenFile') ?? (token === undefined ? undefined : { kind: 'inline', text: token }),
      login: username && `${username}:${textOf(user['password']) ?? ''}`,
      impersonates: textOf(user['as']) !== undefined,
    };
  }

  unsupported(feature: string): KubeconfigError {
    return this.#error('unsupported', `${feature} is not supported; use a client certificate or a token`);
  }

  #error(code: KubeconfigError['code'], problem: string): KubeconfigError {
    return new KubeconfigError(code, `kubeconfig ${this.#file}: ${problem}`);
  }

  #entries(part: string): readonly (Fields | null)[] {
    return (this.#fields[`${part}s`] ?? []) as readonly (Fields | null)[];
  }

  #named(part: 'cluster' | 'context' | 'user', name: string): Fields | undefined {
    const entry = this.#entries(part).find((each) => each?.['name'] === name);
    return entry === undefined ? undefined : ((entry?.[part] ?? {}) as Fields);
  }

  #source(fields: Fields, name: string): TextSource | undefined {
    const data = textOf(fields[`${name}-data`]);
    if (data !== undefined) return { kind: 'inline', text: Buffer.from(data, 'base64').toString() };
    const file = textOf(fields[name]);
    return file === undefined ? undefined : { kind: 'file', path: path.resolve(path.dirname(this.#file), file) };
  }
}

/**
 * Reads a kubeconfig and resolves its current (or the given) context. Relative paths in it are relative to the file.
 * Throws KubeconfigError.
 */
export function loadKubeconfig(file: string, options: { readonly context?: string } = {}): ClientConfig {
  let content: Uint8Array;
  try {
    content = readFileSync(file);
  } catch (cause) {
    throw new KubeconfigError('unreadable', `cannot read kubeconfig ${file}`, { cause });
  }
  return parseKubeconfig(content, { file, ...options });
}

export function parseKubeconfig(
  content: Uint8Array | string,
  { file, context }: { readonly file: string; readonly context?: string },
): ClientConfig {
  const config = new ComponentKubeconfig(content, file, context);
  const cluster = config.cluster();
  const { cert, key, token, login, impersonates } = config.user() ?? {};
  if (login !== undefined) throw config.unsupported('basic authentication');
  if (impersonates === true) throw config.unsupported('impersonation');
  return withoutUndefined({ ...cluster, server: cluster.server.replace(/\/+$/, ''), cert, key, token });
}

const serviceAccountDirectory = '/var/run/secrets/kubernetes.io/serviceaccount';

/**
 * Returns the configuration for a process in a pod, from the environment and the mounted service account. Throws
 * KubeconfigError outside a pod.
 */
export function inClusterConfig(
  environment: Readonly<Record<string, string | undefined>>,
  directory: string = serviceAccountDirectory,
): ClientConfig {
  const host = environment['KUBERNETES_SERVICE_HOST'];
  const port = environment['KUBERNETES_SERVICE_PORT'];
  const token = path.join(directory, 'token');
  if (host === undefined || port === undefined || !existsSync(token)) {
    throw new KubeconfigError(
      'unreadable',
      'unable to load in-cluster configuration: KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT and a mounted service account token are required',
    );
  }
  const namespaceFile = path.join(directory, 'namespace');
  return withoutUndefined({
    server: `https://${host.includes(':') ? `[${host}]` : host}:${port}`,
    ca: { kind: 'file' as const, path: path.join(directory, 'ca.crt') },
    token: { kind: 'file' as const, path: token },
    namespace: existsSync(namespaceFile) ? readFileSync(namespaceFile, 'utf8').trim() : undefined,
  });
}

function withoutUndefined(config: { readonly [K in keyof ClientConfig]: ClientConfig[K] | undefined }): ClientConfig {
  return Object.fromEntries(
    Object.entries(config).filter(([, value]) => value !== undefined),
  ) as unknown as ClientConfig;
}

/** Applies a component's --master flag. */
export function withServer(config: ClientConfig, server: string | undefined): ClientConfig {
  return server === undefined ? config : { ...config, server: server.replace(/\/+$/, '') };
}
