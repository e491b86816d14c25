/** Turns the flags of `docker build` into a request, and reads the files that they name. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import path from 'node:path';
import { advice, coxswain } from '../../base/advice.ts';
import { attempt, errorMessage, isNotFound } from '../../base/errors.ts';
import { OptionError } from '../../base/option-error.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import { cacheLimit } from '../model/config/cache-limits.ts';
import { cacheDirectory, type Environment } from '../host/host-user.ts';
import type { BuildRequest, DirectoryContext, NamedContext } from './build-request.ts';
import { DockerignoreRules, literalPattern, parseDockerignore } from './dockerignore.ts';

/** The values of the flags, as the user typed them. */
export interface BuildFlags {
  readonly context: string | undefined;
  readonly file: string | undefined;
  readonly tags: readonly string[];
  readonly buildArgs: readonly string[];
  readonly labels: readonly string[];
  readonly secrets: readonly string[];
  readonly buildContexts: readonly string[];
  readonly addHosts: readonly string[];
  readonly platforms: readonly string[];
  readonly target: string | undefined;
  readonly network: string | undefined;
  readonly noCache: boolean;
  readonly pull: boolean;
}

export interface BuildEnvironment {
  readonly env: Environment;
  /** Relative paths start here. */
  readonly workingDirectory: string;
  /** It is never a part of a context, and neither is the user's cache. */
  readonly stateDirectory: string;
  readonly readInput: () => Promise<string>;
}

/** The limit of Docker. */
const secretBytesMax = 500 * 1024;
const isRemote = (source: string): boolean => /^(\w[\w+-]*:\/\/|git@)/.test(source);

/** Splits at the first equals sign. */
function nameAndValue(text: string): readonly [name: string, value: string | undefined] {
  const at = text.indexOf('=');
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)];
}

function fullTag(tag: string): string {
  const name = normalizeImage(tag);
  if (name === undefined) {
    const reason =
      normalizeImage(tag.toLowerCase()) === undefined ? 'such as app:dev' : 'because it has capital letters';
    throw new OptionError(`--tag: "${tag}" is not a valid image name, ${reason}`);
  }
  if (name.includes('@')) {
    throw new OptionError(`--tag: "${tag}" must not have a digest`);
  }
  return name;
}

/** Without a value, an argument has that of the environment variable. If that is unset too, the default applies. */
function buildArgsOf(texts: readonly string[], env: Environment): readonly string[] {
  return texts.flatMap((text) => {
    const [name, value = env[name]] = nameAndValue(text);
    if (name === '') {
      throw new OptionError(`--build-arg: "${text}" has no name`);
    }
    return value === undefined ? [] : [`${name}=${value}`];
  });
}

function platformOf(texts: readonly string[]): string | undefined {
  const [platform, other] = new Set(texts.flatMap((text) => text.split(',')));
  if (other !== undefined) {
    throw new OptionError('--platform: a cluster runs one platform, so specify only one');
  }
  if (platform !== undefined && !/^linux\/\w+(\/[\w.]+)?$/.test(platform)) {
    throw new OptionError(`--platform: must be linux/ARCHITECTURE, such as linux/arm64, not "${platform}"`);
  }
  return platform;
}

function hasNetwork(network = 'default'): boolean {
  if (!['default', 'host', 'none'].includes(network)) {
    throw new OptionError(`--network: must be default, host or none, not "${network}"`);
  }
  return network !== 'none';
}

function extraHostOf(text: string): string {
  const [, host, address = ''] = /^([\w.-]+)[=:]\[?(.*?)\]?$/.exec(text) ?? [];
  if (isIP(address) === 0 && address !== 'host-gateway') {
    throw new OptionError(`--add-host: must be HOST=IP, not "${text}"`);
  }
  return `${host}:${address}`;
}

/** Returns the limit of the build cache. Throws OptionError if the variable is invalid. */
export function buildCacheLimit(env: Environment): number {
  return cacheLimit('COXSWAIN_BUILD_CACHE_SIZE', env);
}

async function readNamedFile(what: string, file: string): Promise<Buffer> {
  return readFile(file).catch((cause: unknown) => {
    const problem = isNotFound(cause) ? `${file} does not exist` : `cannot read ${file}: ${errorMessage(cause)}`;
    throw new OptionError(`${what}: ${problem}`, { cause });
  });
}

/** As in Docker, a secret with only an ID is the variable of that name if it is set, and otherwise the file. */
async function readSecret(text: string, host: BuildEnvironment): Promise<BuildRequest['secrets'][number]> {
  const fields = new Map(text.split(',').map((field) => nameAndValue(field.replace(/^source=/, 'src='))));
  const id = fields.get('id') ?? '';
  const type = fields.get('type');
  const hasKnownFields = [...fields.keys()].every((name) => ['id', 'type', 'src', 'env'].includes(name));
  if (id === '' || !hasKnownFields || !['file', 'env', undefined].includes(type)) {
    throw new OptionError(`--secret: must be id=ID,src=FILE or id=ID,env=VARIABLE, not "${text}"`);
  }
  const source = fields.get('src') ?? id;
  const isImplied = type === undefined && !fields.has('src') && host.env[id] !== undefined;
  const variable = fields.get('env') ?? (type === 'env' || isImplied ? source : undefined);
  const content =
    variable === undefined
      ? await readNamedFile('--secret', path.resolve(host.workingDirectory, source))
      : Buffer.from(host.env[variable] ?? '');
  if (content.length > secretBytesMax) {
    throw new OptionError(`--secret: ${id} is larger than 500 KiB`);
  }
  return { id, base64: content.toString('base64') };
}

function contextDirectory(what: string, source: string, { workingDirectory }: BuildEnvironment): string {
  if (isRemote(source)) {
    throw new OptionError(`${what}: URLs are not supported; download or clone ${source}, and specify the directory`);
  }
  const directory = path.resolve(workingDirectory, source);
  if (attempt(() => statSync(directory).isDirectory()) !== true) {
    throw new OptionError(`${what}: ${directory} is not a directory`);
  }
  return realpathSync(directory);
}

/** Returns the pattern that excludes `excluded` from a context, or none if it is not below that. */
function patternsExcluding(context: string, excluded: string): readonly string[] {
  const relative = path.relative(context, attempt(() => realpathSync(excluded)) ?? excluded);
  const names = relative.split(path.sep);
  return names[0] === '..' || names[0] === '' || path.isAbsolute(relative) ? [] : [literalPattern(names.join('/'))];
}

/** `ownIgnoreFile` takes precedence over the directory's .dockerignore. */
async function readContext(
  directory: string,
  { stateDirectory, env }: BuildEnvironment,
  ownIgnoreFile = '',
): Promise<DirectoryContext> {
  const file = [ownIgnoreFile, path.join(directory, '.dockerignore')].find((candidate) => existsSync(candidate));
  const text = file === undefined ? '' : (await readNamedFile('.dockerignore', file)).toString();
  const ownFiles = [stateDirectory, cacheDirectory(env)].flatMap((excluded) => patternsExcluding(directory, excluded));
  const ignorePatterns = [...parseDockerignore(text), ...ownFiles];
  // An invalid pattern fails here, before anything is downloaded.
  void new DockerignoreRules(ignorePatterns);
  return { directory, ignorePatterns };
}

async function readNamedContext(text: string, host: BuildEnvironment): Promise<NamedContext> {
  const [name, source = ''] = nameAndValue(text);
  if (name === '' || source === '') {
    throw new OptionError(`--build-context: must be NAME=DIRECTORY or NAME=docker-image://IMAGE, not "${text}"`);
  }
  if (!source.startsWith('docker-image://')) {
    return { name, ...(await readContext(contextDirectory('--build-context', source, host), host)) };
  }
  const image = normalizeImage(source.slice('docker-image://'.length));
  if (image === undefined) {
    throw new OptionError(`--build-context: "${source}" does not have a valid image name`);
  }
  return { name, image };
}

function findDockerfile(directory: string): string {
  const candidates = ['Dockerfile', 'dockerfile', 'Containerfile'].map((name) => path.join(directory, name));
  const file = candidates.find((candidate) => existsSync(candidate));
  if (file === undefined) {
    throw new OptionError(`${directory} has no Dockerfile; specify one with --file`);
  }
  return file;
}

async function readSources(
  { context, file }: BuildFlags,
  host: BuildEnvironment,
): Promise<Pick<BuildRequest, 'dockerfile' | 'context'>> {
  if (context === undefined) {
    throw new OptionError(
      advice`specify the build context, for example ${coxswain('image build', '-t', 'app:dev', '.')}`,
    );
  }
  if (context === '-') {
    throw new OptionError('the context must be a directory; to read only the Dockerfile from a pipe, use "-f - ."');
  }
  const directory = contextDirectory('the build context', context, host);
  if (file === '-') {
    return { dockerfile: await host.readInput(), context: await readContext(directory, host) };
  }
  const dockerfile = file === undefined ? findDockerfile(directory) : path.resolve(host.workingDirectory, file);
  return {
    dockerfile: (await readNamedFile('the Dockerfile', dockerfile)).toString(),
    context: await readContext(directory, host, `${dockerfile}.dockerignore`),
  };
}

/** Throws OptionError for an invalid flag or a missing file. */
export async function readBuildRequest(options: BuildFlags, host: BuildEnvironment): Promise<BuildRequest> {
  if (options.tags.length === 0) {
    throw new OptionError(
      advice`specify the name that pods will use, for example ${coxswain('image build', '-t', 'app:dev', '.')}`,
    );
  }
  const settings = {
    tags: [...new Set(options.tags.map(fullTag))],
    buildArgs: buildArgsOf(options.buildArgs, host.env),
    labels: options.labels.map((label) => (label.includes('=') ? label : `${label}=`)),
    extraHosts: options.addHosts.map(extraHostOf),
    target: options.target,
    platform: platformOf(options.platforms),
    usesCache: !options.noCache,
    pulls: options.pull,
    hasNetwork: hasNetwork(options.network),
    cacheBytesMax: buildCacheLimit(host.env),
    secrets: await Promise.all(options.secrets.map((text) => readSecret(text, host))),
    namedContexts: await Promise.all(options.buildContexts.map((text) => readNamedContext(text, host))),
  };
  const sources = await readSources(options, host);
  if (sources.dockerfile.trim() === '') {
    throw new OptionError('the Dockerfile is empty');
  }
  return { ...settings, ...sources };
}
