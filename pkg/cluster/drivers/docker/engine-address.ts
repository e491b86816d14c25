import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { DockerOptions } from 'dockerode';
import { errorCode, errorMessage } from '../../../base/errors.ts';
import { deactivatingVariables, selectsBuilder } from '../../host/docker-env-variables.ts';
import { invokingUser, type Environment } from '../../host/host-user.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { listDirectory } from '../../host/proc.ts';
import { isLoopback } from '../../images/outbound/host-proxy.ts';

/** Where a container engine listens. */
export interface EngineAddress {
  /** Such as unix:///var/run/docker.sock. */
  readonly url: string;
  /** The source of the address, such as `the Docker context "colima"`. */
  readonly origin: string;
  /** The directory with ca.pem, cert.pem and key.pem. */
  readonly tlsDirectory?: string | undefined;
  /** For dockerode. Empty for DOCKER_HOST, which dockerode reads by itself. */
  readonly options: DockerOptions;
}

const contextFix = 'run "docker context ls", and choose a context with "docker context use NAME"';

/** Returns undefined if the file does not exist. */
export function readJson<T>(file: string, fix = 'fix the file, or set DOCKER_HOST'): T | undefined {
  try {
    // This also trims a byte-order mark.
    return JSON.parse(readFileSync(file, 'utf8').trim() || '{}') as T;
  } catch (cause) {
    if (errorCode(cause) === 'ENOENT') return undefined;
    throw new ClusterError('bad-file', `cannot read ${file}: ${errorMessage(cause)}`, fix, { cause });
  }
}

function optionsOf(url: string, env: Environment, tlsDirectory?: string): DockerOptions {
  const socketPath = /^(?:unix|npipe):\/\/(.+)$/.exec(url)?.[1];
  if (socketPath !== undefined) return { socketPath };
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  if (parsed?.protocol !== 'tcp:' && parsed?.protocol !== 'ssh:')
    throw new ClusterError('missing-program', `the engine's address ${url} is not supported`, contextFix);
  const { hostname: host, port, username } = parsed;
  if (parsed.protocol === 'ssh:')
    return { protocol: 'ssh', host, port: port || 22, username, sshOptions: { agent: env['SSH_AUTH_SOCK'] ?? '' } };
  const pems = ['ca', 'cert', 'key'].flatMap((name) => {
    const file = path.join(tlsDirectory ?? '', `${name}.pem`);
    return tlsDirectory !== undefined && existsSync(file) ? [[name, readFileSync(file)] as const] : [];
  });
  const isTls = pems.length > 0;
  return { protocol: isTls ? 'https' : 'http', host, port: port || (isTls ? 2376 : 2375), ...Object.fromEntries(pems) };
}

/** dockerode takes these from DOCKER_HOST and DOCKER_CERT_PATH unless they are given. */
const withoutDefaults = {
  protocol: 'http',
  host: undefined,
  port: undefined,
  socketPath: undefined,
  ca: undefined,
  cert: undefined,
  key: undefined,
};

/** Returns an address that does not depend on DOCKER_HOST. */
export function addressOf(url: string, origin: string, env: Environment, tlsDirectory?: string): EngineAddress {
  return {
    url,
    origin,
    tlsDirectory,
    options: { ...withoutDefaults, ...optionsOf(url, env, tlsDirectory) } as DockerOptions,
  };
}

const configDirectoryOf = (env: Environment): string =>
  env['DOCKER_CONFIG'] || path.join(invokingUser(env).home, '.docker');

function contextUrl(directory: string): string | undefined {
  return readJson<{ readonly Endpoints?: { readonly docker?: { readonly Host?: string } } }>(
    path.join(directory, 'meta.json'),
  )?.Endpoints?.docker?.Host;
}

function contextAddress(name: string, configDirectory: string, env: Environment): EngineAddress {
  const id = createHash('sha256').update(name).digest('hex');
  const origin = `the Docker context "${name}"`;
  const url = contextUrl(path.join(configDirectory, 'contexts', 'meta', id));
  if (url === undefined) throw new ClusterError('missing-program', `${origin} does not exist`, contextFix);
  const tlsDirectory = path.join(configDirectory, 'contexts', 'tls', id, 'docker');
  return { url, origin, tlsDirectory, options: optionsOf(url, env, tlsDirectory) };
}

/** On macOS, each running Podman machine has the socket NAME-api.sock. The default machine comes first. */
function podmanMachineSockets(temporaryDirectory: string): readonly string[] {
  const directory = path.posix.join(temporaryDirectory, 'podman');
  const names = listDirectory(directory).filter((name) => name.endsWith('-api.sock'));
  return [...new Set(['podman-machine-default-api.sock', ...names])].map((name) => path.posix.join(directory, name));
}

function defaultSockets(env: Environment, home: string, platform: NodeJS.Platform): readonly string[] {
  if (platform === 'win32') return ['npipe:////./pipe/docker_engine', 'npipe:////./pipe/podman-machine-default'];
  const below = (directory: string | undefined, name: string): string[] =>
    directory ? [path.posix.join(directory, name)] : [];
  return [
    ...below(home, '.docker/run/docker.sock'),
    '/var/run/docker.sock',
    ...below(env['XDG_RUNTIME_DIR'], 'docker.sock'),
    ...below(env['XDG_RUNTIME_DIR'], 'podman/podman.sock'),
    '/run/podman/podman.sock',
    ...(platform === 'darwin' && env['TMPDIR'] ? podmanMachineSockets(env['TMPDIR']) : []),
  ].map((file) => `unix://${file}`);
}

/**
 * Returns the addresses to try, in order. As for the docker command, DOCKER_HOST wins over DOCKER_CONTEXT, which wins
 * over the current context. Without any of them, Podman's CONTAINER_HOST or the default sockets of both engines apply.
 * A shell that has the variables of `coxswain docker-env` keeps the engine that it had before.
 */
export function engineAddresses(env: Environment, platform = process.platform): readonly EngineAddress[] {
  if (!selectsBuilder(env)) return selectedAddresses(env, platform);
  const addresses = selectedAddresses({ ...env, ...deactivatingVariables(env) }, platform);
  return addresses.map(({ url, origin, tlsDirectory }) => addressOf(url, origin, env, tlsDirectory));
}

function selectedAddresses(env: Environment, platform: NodeJS.Platform): readonly EngineAddress[] {
  if (env['DOCKER_HOST'])
    return [{ url: env['DOCKER_HOST'], origin: 'DOCKER_HOST', tlsDirectory: env['DOCKER_CERT_PATH'], options: {} }];
  const { home } = invokingUser(env);
  const configDirectory = configDirectoryOf(env);
  const context =
    env['DOCKER_CONTEXT'] ||
    readJson<{ readonly currentContext?: string } | null>(path.join(configDirectory, 'config.json'))?.currentContext;
  if (context && context !== 'default') return [contextAddress(context, configDirectory, env)];
  const atSocket = (url: string, origin: string): EngineAddress => ({ url, origin, options: optionsOf(url, env) });
  const podman = env['CONTAINER_HOST'];
  if (podman?.startsWith('unix://')) return [atSocket(podman, 'CONTAINER_HOST')];
  return defaultSockets(env, home, platform).map((url) => atSocket(url, 'the default'));
}

/** Returns the sockets of the user's Docker contexts and, unless DOCKER_HOST is set, the default ones. */
export function localEngineAddresses(env: Environment): readonly EngineAddress[] {
  const contexts = path.join(configDirectoryOf(env), 'contexts', 'meta');
  const urls = [
    ...listDirectory(contexts).flatMap((id) => contextUrl(path.join(contexts, id)) ?? []),
    ...(env['DOCKER_HOST'] ? [] : defaultSockets(env, invokingUser(env).home, process.platform)),
  ];
  return urls.filter((url) => /^(unix|npipe):/.test(url)).map((url) => addressOf(url, 'another local engine', env));
}

/** Returns the name of the computer that an engine runs on, unless it is this one. */
export function remoteHostOf({ url }: EngineAddress): string | undefined {
  const host = /^(?:tcp|ssh|https?):\/\/(?:.*@)?(\[.*\]|[^:/]+)/.exec(url)?.[1]?.replace(/^\[|\]$/g, '');
  return host === undefined || isLoopback(host) ? undefined : host;
}
