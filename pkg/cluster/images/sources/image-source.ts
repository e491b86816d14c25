import { spawn } from 'node:child_process';
import { createReadStream, existsSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { errorMessage } from '../../../base/errors.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { Environment } from '../../host/host-user.ts';
import { isFullDisk } from '../../model/state/disk-full.ts';
import { fileRange, indexArchive, memberName, readArchive, type SourceFiles } from './archive-files.ts';
import { isImageId } from '../oci/layout-index.ts';
import type { Staging } from './staging.ts';
import { createZstdDecompress } from 'node:zlib';

/** An archive, an OCI layout or the name of an engine's image, or else a stream of an archive. */
export type ImageSource = string | Readable;

/** Marks a source that is an image of Docker or Podman, even if a file has its name. */
export const enginePrefix = 'engine://';
/** Marks a file whose images need no names. */
export const archivePrefix = 'archive://';

export interface OpenedSource {
  readonly files: SourceFiles;
  /** What an engine was asked for. */
  readonly reference?: string;
}

export interface OpenOptions {
  readonly staging: Staging;
  readonly env: Environment;
  readonly signal?: AbortSignal | undefined;
  /** The sizes of layers that an engine's archive has, but that the cluster does not need. */
  readonly skippedSizes?: ReadonlySet<number> | undefined;
}

export function sourceError(problem: string, cause?: unknown): ClusterError {
  const fix = 'name an image of Docker or Podman, a file from "docker save", or an OCI layout';
  return new ClusterError('bad-file', problem, fix, { cause });
}

/** Runs a command and passes its output to `read`. Throws with the last line of its error output if it fails. */
async function readOutput<Result>(
  [program = '', ...args]: readonly string[],
  env: Environment,
  read: (output: Readable) => Promise<Result>,
  signal?: AbortSignal,
): Promise<Result> {
  const child = spawn(program, args, { env, signal, stdio: ['ignore', 'pipe', 'pipe'] });
  const exit = new Promise<number | null>((resolve, reject) => {
    child.on('error', reject).on('close', resolve);
  });
  const reading = read(child.stdout).finally(() => child.stdout.resume());
  reading.catch((err: unknown) => isUnrelated(err, signal) && child.kill());
  const [result, code, output] = await Promise.allSettled([reading, exit, text(child.stderr)]);
  signal?.throwIfAborted();
  if (result.status === 'rejected' && isUnrelated(result.reason, signal)) throw result.reason;
  if (code.status === 'rejected') throw new Error(`${program} is not installed`, { cause: code.reason });
  const errors = output.status === 'fulfilled' ? output.value.trim() : '';
  if (code.value !== 0) throw new Error(`${program}: ${errors.split('\n').at(-1) || `exit code ${code.value}`}`);
  if (result.status === 'rejected') throw result.reason;
  return result.value;
}

/** Detects a file's compression from its first bytes. Node.js reads the first two, and the others name a program. */
export async function compressionOf(file: string): Promise<'gzip' | 'zstd' | 'xz' | 'bzip2' | undefined> {
  const handle = await open(file);
  const { buffer } = await handle.read(Buffer.alloc(4), 0, 4, 0).finally(() => handle.close());
  const magics = { gzip: '1f8b', zstd: '28b52ffd', xz: 'fd377a58', bzip2: '425a68' } as const;
  return (['gzip', 'zstd', 'xz', 'bzip2'] as const).find((name) => buffer.toString('hex').startsWith(magics[name]));
}

async function readArchiveFile(file: string, { staging, env, signal }: OpenOptions): Promise<SourceFiles> {
  // A pipe, such as /dev/stdin, can be read only once.
  const isSeekable = statSync(file).isFile();
  const compression = isSeekable ? await compressionOf(file) : undefined;
  const indexed = isSeekable && compression === undefined ? await indexArchive(file) : undefined;
  if (indexed !== undefined) return indexed;
  if (compression === undefined || compression === 'gzip') return readArchive(createReadStream(file), staging);
  if (compression === 'zstd') return readArchive(createReadStream(file).compose(createZstdDecompress()), staging);
  return readOutput([compression, '-dc', '--', file], env, (output) => readArchive(output, staging), signal);
}

/** Whether a failure says nothing about the source. */
function isUnrelated(err: unknown, signal: AbortSignal | undefined): boolean {
  return isFullDisk(err) || signal?.aborted === true;
}

function explainingArchive(
  name: string,
  reading: Promise<SourceFiles>,
  signal: AbortSignal | undefined,
  note = '',
): Promise<SourceFiles> {
  return reading.catch((cause: unknown) => {
    if (isUnrelated(cause, signal)) throw cause;
    throw sourceError(`${name} is not a valid tar archive: ${errorMessage(cause)}${note}`, cause);
  });
}

const engines = ['docker', 'podman'];
const looksLikePath = (source: string): boolean => /^[/.-]|^$|\.(tar(\.\w+)?|tgz)$/.test(source);

/** Returns the reference to ask an engine for, unless the source is a file. */
export function engineReferenceOf(source: string): string | undefined {
  if (source.startsWith(enginePrefix)) {
    const reference = source.slice(enginePrefix.length);
    return /^\w/.test(reference) ? reference : undefined;
  }
  // A project's directory often has the name of its image.
  const isProject = existsSync(source) && statSync(source).isDirectory() && !existsSync(`${source}/index.json`);
  if (source.startsWith(archivePrefix) || (existsSync(source) && !isProject) || looksLikePath(source)) return undefined;
  // Without a tag, "docker save" writes every tag of the repository.
  return /[:@][^/]*$/.test(source) || isImageId(source) ? source : `${source}:latest`;
}

export interface EngineImage {
  /** The digest of its configuration, or with Docker's containerd store, that of its manifest or index. */
  readonly id: string;
  /** The digests of its uncompressed layers. */
  readonly diffIds: readonly string[];
}

export async function inspectEngineImage(reference: string, env: Environment): Promise<EngineImage | undefined> {
  const format = '{{ .Id }}{{ range .RootFS.Layers }} {{ . }}{{ end }}';
  for (const engine of engines) {
    const output = await readOutput([engine, 'image', 'inspect', '-f', format, reference], env, text).catch(() => '');
    const [id = '', ...diffIds] = output.trim().split(/\s+/);
    if (id !== '') return { id: `sha256:${id.replace(/^sha256:/, '')}`, diffIds };
  }
  return undefined;
}

function layoutFiles(directory: string): SourceFiles {
  return (name) => {
    const member = path.join(directory, memberName(name));
    const stats = statSync(member, { throwIfNoEntry: false });
    return stats?.isFile() === true ? fileRange(member, stats.size) : undefined;
  };
}

/** Opens an archive, an OCI layout directory, or an image of Docker or Podman. */
export async function openSource(source: ImageSource, options: OpenOptions): Promise<OpenedSource> {
  const { staging, env, signal, skippedSizes } = options;
  if (typeof source !== 'string')
    return { files: await explainingArchive('the input', readArchive(source, staging), signal) };
  const reference = engineReferenceOf(source);
  const problems: string[] = [];
  if (reference !== undefined) {
    const read = (tar: Readable): Promise<SourceFiles> => readArchive(tar, staging, skippedSizes);
    for (const engine of engines) {
      try {
        return { reference, files: await readOutput([engine, 'save', reference], env, read, signal) };
      } catch (err) {
        if (isUnrelated(err, signal)) throw err;
        problems.push(errorMessage(err));
      }
    }
  }
  const file = withoutPrefix(source);
  const noImage = `${file} is neither a file nor an image on this host (${problems.join('; ')})`;
  if (!existsSync(file)) throw sourceError(reference === undefined ? `${file} does not exist` : noImage);
  const alsoNoImage = reference === undefined ? '' : `, and no engine has such an image (${problems.join('; ')})`;
  if (statSync(file).isDirectory()) {
    if (existsSync(path.join(file, 'index.json'))) return { files: layoutFiles(file) };
    throw sourceError(`${file} has no index.json: it is not an OCI layout${alsoNoImage}`);
  }
  return { files: await explainingArchive(file, readArchiveFile(file, options), signal, alsoNoImage) };
}

export function withoutPrefix(source: string): string {
  const prefix = [enginePrefix, archivePrefix].find((each) => source.startsWith(each));
  return source.slice(prefix?.length ?? 0);
}
