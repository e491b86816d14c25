import { spawn } from 'node:child_process';
import { createReadStream, existsSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { Parser, type ReadEntry } from 'tar';
import { errorCode, errorMessage } from '../../base/errors.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { writeBlob } from './blob-writer.ts';
import type { Environment } from '../host/host-user.ts';
import { blobFile } from './oci.ts';

/** Returns the file that holds a member of an archive or a layout, or undefined when there is no such member. */
export type SourceFiles = (name: string) => string | undefined;

/** Marks a source that is an image of Docker or Podman, even if a file has its name. */
export const enginePrefix = 'engine://';
/** Marks a file whose images need no names. */
export const archivePrefix = 'archive://';

export interface OpenedSource {
  readonly files: SourceFiles;
  /** What an engine was asked for. */
  readonly reference?: string;
}

export const isImageId = (reference: string): boolean => /^(sha256:[0-9a-f]+|[0-9a-f]{12,64})$/.test(reference);

export function sourceError(problem: string, cause?: unknown): ClusterError {
  const fix = 'name an image of Docker or Podman, a file from "docker save", or an OCI layout';
  return new ClusterError('bad-file', problem, fix, { cause });
}

const memberName = (name: string): string => path.posix.normalize(`/${name}`).slice(1);

/** Stores each file of a tar archive in `blobs` under its digest, so names and links in the archive reach no path. */
async function readArchive(archive: Readable, blobs: string): Promise<SourceFiles> {
  const [files, links] = [new Map<string, string>(), new Map<string, string>()];
  const writes: Promise<unknown>[] = [];
  let lastEntry: ReadEntry | undefined;
  let hasFailed = false;
  await new Promise<void>((resolve, reject) => {
    const onReadEntry = (entry: ReadEntry): void => {
      lastEntry = entry;
      const [name, target] = [memberName(entry.path), entry.linkpath ?? ''];
      // "docker save" stores a repeated layer as a link.
      if (entry.type === 'SymbolicLink') links.set(name, memberName(path.posix.join(name, '..', target)));
      if (entry.type === 'Link') links.set(name, memberName(target));
      if (hasFailed || !entry.type.endsWith('File')) entry.resume();
      else writes.push(writeBlob(blobs, entry).then(({ digest }) => files.set(name, blobFile(blobs, digest)), reject));
    };
    const parser = new Parser({ strict: true, onReadEntry, maxDecompressionRatio: Infinity });
    parser.on('error', reject).on('end', resolve);
    archive.on('error', reject).pipe(parser as NodeJS.WritableStream);
  }).catch(async (err: unknown) => {
    // The caller removes `blobs` next, so the writes must end first. A truncated entry would never end by itself.
    hasFailed = true;
    archive.unpipe();
    lastEntry?.end();
    await Promise.allSettled(writes);
    throw err;
  });
  await Promise.all(writes);
  return (name) => files.get(memberName(name)) ?? files.get(links.get(memberName(name)) ?? '');
}

/** Runs a command and passes its output to `read`. Throws with the last line of its error output if it fails. */
export async function readOutput<Result>(
  [program = '', ...args]: readonly string[],
  env: Environment,
  read: (output: Readable) => Promise<Result>,
): Promise<Result> {
  const child = spawn(program, args, { env, stdio: ['ignore', 'pipe', 'pipe'] });
  const exit = new Promise<number | null>((resolve, reject) => {
    child.on('error', reject).on('close', resolve);
  });
  const reading = read(child.stdout).finally(() => child.stdout.resume());
  const [result, code, output] = await Promise.allSettled([reading, exit, text(child.stderr)]);
  if (code.status === 'rejected') throw new Error(`${program} is not installed`, { cause: code.reason });
  const errors = output.status === 'fulfilled' ? output.value.trim() : '';
  if (code.value !== 0) throw new Error(`${program}: ${errors.split('\n').at(-1) || `exit code ${code.value}`}`);
  if (result.status === 'rejected') throw result.reason;
  return result.value;
}

/** Detects a file's compression from its first bytes. The result is also the name of the decompressor. */
export async function compressionOf(file: string): Promise<'gzip' | 'zstd' | 'xz' | 'bzip2' | undefined> {
  const handle = await open(file);
  const { buffer } = await handle.read(Buffer.alloc(4), 0, 4, 0).finally(() => handle.close());
  const magics = { gzip: '1f8b', zstd: '28b52ffd', xz: 'fd377a58', bzip2: '425a68' } as const;
  return (['gzip', 'zstd', 'xz', 'bzip2'] as const).find((name) => buffer.toString('hex').startsWith(magics[name]));
}

async function readArchiveFile(file: string, blobs: string, env: Environment, note: string): Promise<SourceFiles> {
  try {
    // A pipe, such as /dev/stdin, can be read only once.
    const compression = statSync(file).isFile() ? await compressionOf(file) : undefined;
    if (compression === undefined || compression === 'gzip') return await readArchive(createReadStream(file), blobs);
    return await readOutput([compression, '-dc', '--', file], env, (output) => readArchive(output, blobs));
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOSPC') throw cause;
    throw sourceError(`${file} is not a valid tar archive: ${errorMessage(cause)}${note}`, cause);
  }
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

/** Returns the digest of an image's configuration, or with Docker's containerd store, that of its manifest or index. */
export async function engineImageId(reference: string, env: Environment): Promise<string | undefined> {
  for (const engine of engines) {
    const id = await readOutput([engine, 'image', 'inspect', '-f', '{{ .Id }}', reference], env, text).catch(() => '');
    if (id !== '') return `sha256:${id.trim().replace(/^sha256:/, '')}`;
  }
  return undefined;
}

/** Opens an archive, an OCI layout directory, or an image of Docker or Podman. `blobs` receives temporary files. */
export async function openSource(source: string, blobs: string, env: Environment): Promise<OpenedSource> {
  const reference = engineReferenceOf(source);
  const problems: string[] = [];
  if (reference !== undefined)
    for (const engine of engines)
      try {
        return {
          reference,
          files: await readOutput([engine, 'save', reference], env, (tar) => readArchive(tar, blobs)),
        };
      } catch (err) {
        if (errorCode(err) === 'ENOSPC') throw err;
        problems.push(errorMessage(err));
      }
  const file = withoutPrefix(source);
  const noImage = `${file} is neither a file nor an image on this host (${problems.join('; ')})`;
  if (!existsSync(file)) throw sourceError(reference === undefined ? `${file} does not exist` : noImage);
  const alsoNoImage = reference === undefined ? '' : `, and no engine has such an image (${problems.join('; ')})`;
  if (!statSync(file).isDirectory()) return { files: await readArchiveFile(file, blobs, env, alsoNoImage) };
  if (!existsSync(path.join(file, 'index.json')))
    throw sourceError(`${file} has no index.json: it is not an OCI layout${alsoNoImage}`);
  const files: SourceFiles = (name) => {
    const member = path.join(file, memberName(name));
    return existsSync(member) ? member : undefined;
  };
  return { files };
}

export function withoutPrefix(source: string): string {
  const prefix = [enginePrefix, archivePrefix].find((each) => source.startsWith(each));
  return source.slice(prefix?.length ?? 0);
}
