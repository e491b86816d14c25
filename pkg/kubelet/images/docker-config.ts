import { attempt } from '../../base/errors.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { withoutTag } from '../../cri/client/image-name.ts';
import type { AuthConfig } from '../../generated/grpc/cri.ts';

export interface KeyringEntry {
  /** The key in a Docker configuration, such as https://index.docker.io/v1/ or *.example.io/team. */
  readonly server: string;
  /**
   * Has no `server_address`, because containerd drops credentials unless it is a URL of exactly the host being
   * contacted.
   */
  readonly auth: AuthConfig;
}

/** Go matches JSON field names case-insensitively. */
function field(object: JsonObject, name: string): JsonValue | undefined {
  return object[name] ?? Object.entries(object).find(([key]) => key.toLowerCase() === name)?.[1];
}

function authOf(entry: JsonObject): AuthConfig {
  const text = (name: string): string => {
    const value = field(entry, name);
    return typeof value === 'string' ? value : '';
  };
  const decoded = Buffer.from(text('auth'), 'base64').toString('utf8');
  const colon = decoded.indexOf(':');
  const [username, password] =
    colon < 0 ? [text('username'), text('password')] : [decoded.slice(0, colon), decoded.slice(colon + 1)];
  // containerd uses the token only when there is no user name, and Azure's logins come with a placeholder.
  return password === '' && text('identitytoken') !== ''
    ? { identity_token: text('identitytoken') }
    : { username, password };
}

/** Returns the entries of a table of credentials by server. */
export function keyringEntries(auths: JsonValue | undefined): readonly KeyringEntry[] {
  return Object.entries(isJsonObject(auths) ? auths : {}).flatMap(([server, entry]) =>
    isJsonObject(entry) ? [{ server, auth: authOf(entry) }] : [],
  );
}

/**
 * Returns the entries of a Docker configuration, or undefined if it is not JSON. With `hasAuths`, they are read from
 * `auths`, as in config.json. Otherwise they are at the top level, as in the legacy .dockercfg.
 */
export function dockerConfigEntries(text: string, hasAuths: boolean): readonly KeyringEntry[] | undefined {
  return attempt(() => {
    const parsed = JSON.parse(text) as JsonValue;
    return keyringEntries(hasAuths && isJsonObject(parsed) ? field(parsed, 'auths') : parsed);
  });
}

/** The scheme and a leading /v1/ or /v2/ are not part of the pattern. */
function patternOf(server: string): string {
  return server
    .replace(/^https?:\/\//, '')
    .replace(/^([^/]+)\/v[12](\/|$)/, '$1/')
    .replace(/^([^/]+)\/$/, '$1');
}

/**
 * Returns the entries for an image with its full name, in the order in which upstream's keyring tries them: a longer
 * path before its prefix, and a host name before a glob. Docker Hub's traditional key counts when nothing else matches.
 */
export function lookUp<Entry extends KeyringEntry>(entries: readonly Entry[], image: string): readonly Entry[] {
  const rows = entries.map((entry) => ({ entry, pattern: patternOf(entry.server) }));
  const repository = withoutTag(image);
  const matching = rows
    .filter(({ pattern }) => matchesImage(pattern, repository))
    .sort((a, b) => Number(a.pattern < b.pattern) - Number(a.pattern > b.pattern));
  const isOnHub = matching.length === 0 && repository.startsWith('docker.io/');
  return (isOnHub ? rows.filter(({ pattern }) => pattern === 'index.docker.io') : matching).map(({ entry }) => entry);
}

/** Whether a name matches a glob with stars, without the backtracking of a regular expression. */
function matchesGlob(glob: string, name: string): boolean {
  const [first = '', ...middle] = glob.split('*');
  const last = middle.pop();
  if (last === undefined) return glob === name;
  if (!name.startsWith(first)) return false;
  let at = first.length;
  for (const part of middle) {
    const found = name.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return name.slice(at).endsWith(last);
}

/** Whether a pattern such as `*.example.io/team` covers an image. A star stays within one label of the host name. */
export function matchesImage(pattern: string, image: string): boolean {
  const split = (
    name: string,
  ): { readonly labels: readonly string[]; readonly port: string; readonly path: string } => {
    const [ca = '', ...path] = name.split('/');
    const port = /:\d+$/.exec(ca)?.[0] ?? '';
    return { labels: ca.slice(0, ca.length - port.length).split('.'), port, path: path.join('/') };
  };
  const [glob, target] = [split(pattern), split(image)];
  return (
    glob.port === target.port &&
    glob.labels.length === target.labels.length &&
    target.path.startsWith(glob.path) &&
    glob.labels.every((label, at) => matchesGlob(label, target.labels[at] ?? ''))
  );
}
