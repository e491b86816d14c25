import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { objectOrEmpty, parseJsonObject, textOrEmpty, type JsonObject } from '../../../base/json.ts';
import type { HostUser } from '../../host/host-user.ts';

/** One entry of `auths` in Docker's config.json. */
export interface RegistryLogin {
  readonly username: string;
  readonly password: string;
  /** An OAuth refresh token, as Azure's registries issue. */
  readonly identitytoken?: string;
}

/** Docker stores Docker Hub's login under this key. */
export const hubServer = 'https://index.docker.io/v1/';
/** Long enough to unlock a keyring. */
const helperMsMax = 30_000;

function parseObject(text: string): JsonObject {
  return parseJsonObject(text.replace(/^\uFEFF/, '')) ?? {};
}

/** The logins of a CI job, then Docker's configuration, then Podman's. */
async function readConfigs({ home, env }: HostUser): Promise<readonly JsonObject[]> {
  const runtime = env['XDG_RUNTIME_DIR'];
  const files = [
    path.join(env['DOCKER_CONFIG'] || path.join(home, '.docker'), 'config.json'),
    env['REGISTRY_AUTH_FILE'],
    runtime === undefined ? undefined : path.join(runtime, 'containers/auth.json'),
    path.join(home, '.config/containers/auth.json'),
  ].filter((file) => file !== undefined);
  const texts = await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => '')));
  return [env['DOCKER_AUTH_CONFIG'] ?? '', ...texts].map(parseObject);
}

/** Returns the registry of a key such as https://index.docker.io/v1/, as image names spell it. */
function registryOf(server: string): string {
  const [host = ''] = server.replace(/^https?:\/\//, '').split('/');
  return /^(index|registry-1)\.docker\.io$/.test(host) ? 'docker.io' : host;
}

/** Returns the key for a registry in a table. The exact spelling wins. */
function keyIn(table: JsonObject, registry: string): string | undefined {
  return Object.hasOwn(table, registry) ? registry : Object.keys(table).find((key) => registryOf(key) === registry);
}

function storedLogin(entry: JsonObject): RegistryLogin | undefined {
  const [user = '', ...rest] = Buffer.from(textOrEmpty(entry['auth']), 'base64').toString().split(':');
  const username = user === '' ? textOrEmpty(entry['username']) : user;
  const password = user === '' ? textOrEmpty(entry['password']) : rest.join(':');
  const identitytoken = textOrEmpty(entry['identitytoken']);
  // containerd uses the token only when there is no user name.
  if (identitytoken !== '') return { username: '', password: '', identitytoken };
  return username === '' ? undefined : { username, password };
}

/** Returns the login for a registry from a table such as `auths` in Docker's config.json. */
export function loginInTable(auths: JsonObject, registry: string): RegistryLogin | undefined {
  const key = keyIn(auths, registry);
  return key === undefined ? undefined : storedLogin(objectOrEmpty(auths[key]));
}

/** A credential helper that fails has no login. */
async function queryHelper(name: string, server: string, user: HostUser): Promise<RegistryLogin | undefined> {
  const options = { ...user.ids, env: user.env, timeout: helperMsMax, killSignal: 'SIGKILL' as const };
  const running = promisify(execFile)(`docker-credential-${name}`, ['get'], options);
  running.child.stdin?.on('error', () => undefined).end(server);
  const { stdout } = await running.catch(() => ({ stdout: '' }));
  const result = parseObject(stdout);
  const username = textOrEmpty(result['Username']);
  const password = textOrEmpty(result['Secret']);
  if (password === '') return undefined;
  return username === '<token>' ? storedLogin({ identitytoken: password }) : { username, password };
}

async function loginIn(
  config: JsonObject,
  registry: string,
  user: HostUser,
  onlyHelpers: boolean,
): Promise<RegistryLogin | undefined> {
  const auths = objectOrEmpty(config['auths']);
  const helpers = objectOrEmpty(config['credHelpers']);
  const [authKey, helperKey] = [keyIn(auths, registry), keyIn(helpers, registry)];
  const helper = helperKey === undefined ? config['credsStore'] : helpers[helperKey];
  const server = authKey ?? (registry === 'docker.io' ? hubServer : registry);
  const stored = typeof helper === 'string' && helper !== '' ? await queryHelper(helper, server, user) : undefined;
  return stored ?? (onlyHelpers ? undefined : loginInTable(auths, registry));
}

/** Returns what `docker login` or `podman login` stored for a registry, from the file or from its credential helper. */
export async function hostCredentials(
  registry: string,
  user: HostUser,
  { onlyHelpers = false } = {},
): Promise<RegistryLogin | undefined> {
  for (const config of await readConfigs(user)) {
    const login = await loginIn(config, registry, user, onlyHelpers);
    if (login !== undefined) return login;
  }
  return undefined;
}

/** Returns the user's logins for these registries, as `auths` of Docker's config.json. */
export async function hostLogins(
  registries: readonly string[],
  user: HostUser,
): Promise<Readonly<Record<string, RegistryLogin>>> {
  const auths: Record<string, RegistryLogin> = {};
  // One at a time, so that a locked keyring prompts once.
  for (const registry of new Set(registries)) {
    const login = await hostCredentials(registry, user);
    if (login !== undefined) auths[registry] = login;
  }
  return auths;
}
