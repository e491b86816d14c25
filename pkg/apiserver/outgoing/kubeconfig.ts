import { errorMessage } from '../../base/errors.ts';
import type { ComponentKubeconfig, KubeconfigUser, TextSource } from '../../client/kubeconfig.ts';
import type { TlsIdentity } from '../contracts/outgoing.ts';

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
  /** Why the server is unreachable. The message already includes it. */
  readonly networkError: unknown;
  constructor(
    code: OutgoingError['code'],
    message: string,
    options?: ErrorOptions & { readonly status?: number; readonly networkError?: unknown },
  ) {
    super(message, options);
    this.code = code;
    this.status = options?.status;
    this.networkError = options?.networkError;
  }
}

type TextReader = (path: string) => Promise<string>;

/** Throws OutgoingError badConfig if the file cannot be read, or `select` throws. */
async function fromKubeconfig<T>(
  file: string,
  readText: TextReader,
  select: (config: ComponentKubeconfig) => T,
): Promise<T> {
  const { ComponentKubeconfig } = await import('../../client/kubeconfig.ts');
  try {
    return select(new ComponentKubeconfig(await readText(file), file));
  } catch (err) {
    throw new OutgoingError('badConfig', `${file} cannot be read as a kubeconfig: ${errorMessage(err)}`);
  }
}

async function contentOf(source: TextSource | undefined, readText: TextReader): Promise<string | undefined> {
  return source?.kind === 'file' ? readText(source.path) : source?.text;
}

async function credentialsOf(user: KubeconfigUser | undefined, readText: TextReader): Promise<ClientCredentials> {
  if (user === undefined) return {};
  const first = await readCredentials(user, readText);
  if ([user.token, user.cert, user.key].every((source) => source?.kind !== 'file')) return first;
  let current = Promise.resolve(first);
  let readMs = -Infinity;
  const latest = (nowMs: number): Promise<ClientCredentials> => {
    if (nowMs - readMs < rereadMs) return current;
    readMs = nowMs;
    // If a file is missing during a rotation, the previous credentials stay in use.
    const previous = current;
    return (current = readCredentials(user, readText).catch(() => previous));
  };
  return { ...first, latest };
}

async function readCredentials(user: KubeconfigUser, readText: TextReader): Promise<ClientCredentials> {
  const clientCert = await contentOf(user.cert, readText);
  const clientKey = await contentOf(user.key, readText);
  const token = (await contentOf(user.token, readText))?.trim();
  const basic = user.login && Buffer.from(user.login).toString('base64');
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
  const { cluster, user } = await fromKubeconfig(file, readText, (config) => ({
    cluster: config.cluster(),
    user: config.user(),
  }));
  const ca = await contentOf(cluster.ca, readText);
  return {
    url: cluster.server,
    ...(ca !== undefined && { ca }),
    ...(cluster.serverName !== undefined && { serverName: cluster.serverName }),
    ...(cluster.insecureSkipVerify === true && { insecure: true }),
    ...(await credentialsOf(user, readText)),
  };
}

/** Returns all users of a kubeconfig by name, and that of the current context as ''. Throws like `readDestination`. */
export async function readUsers(file: string, readText: TextReader): Promise<ReadonlyMap<string, ClientCredentials>> {
  const named = await fromKubeconfig(file, readText, (config) => [
    ...config.userNames.map((name) => ({ name, user: config.user(name) })),
    { name: '', user: config.user() },
  ]);
  const users = new Map<string, ClientCredentials>();
  for (const { name, user } of named) if (user !== undefined) users.set(name, await credentialsOf(user, readText));
  return users;
}
