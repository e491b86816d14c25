/** Copies files to and from containers as tar archives, because an engine may share no files with this process. */
import { createReadStream, existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import path from 'node:path';
import { Readable } from 'node:stream';
import type { Container } from 'dockerode';
import { create, Header, Parser, type ReadEntry } from 'tar';
import { fingerprint } from '../../rootfs/fingerprint.ts';
import type { Installation } from '../../host/package-directory.ts';

export interface ContainerFile {
  /** An absolute path in the container. */
  readonly target: string;
  readonly content: string;
  readonly mode: number;
}

const blockBytes = 512;
const paddingOf = (size: number): Buffer => Buffer.alloc((blockBytes - (size % blockBytes)) % blockBytes);

function headerOf(target: string, mode: number, size: number): Buffer {
  const header = Buffer.alloc(blockBytes);
  new Header({ path: target.slice(1), type: 'File', mode, uid: 0, gid: 0, size, mtime: new Date() }).encode(header);
  return header;
}

/** Returns the files as a tar archive for the root of a container. */
export function archiveOf(files: readonly ContainerFile[]): Buffer {
  const entries = files.flatMap(({ target, content, mode }) => {
    const body = Buffer.from(content);
    return [headerOf(target, mode, body.length), body, paddingOf(body.length)];
  });
  return Buffer.concat([...entries, Buffer.alloc(2 * blockBytes)]);
}

/** Streams a file of the host to `target`, whose directory must exist. Only root can read it. */
export async function uploadFile(container: Container, file: string, target: string): Promise<void> {
  const { size } = await stat(file);
  async function* archive(): AsyncGenerator<Buffer> {
    yield headerOf(`/${path.posix.basename(target)}`, 0o600, size);
    yield* createReadStream(file);
    yield Buffer.concat([paddingOf(size), Buffer.alloc(2 * blockBytes)]);
  }
  await container.putArchive(Readable.from(archive(), { objectMode: false }), { path: path.posix.dirname(target) });
}

/** Streams the content of a file in a container. The stream fails if the engine sends only a part of it. */
export async function downloadFile(container: Pick<Container, 'getArchive'>, source: string): Promise<Readable> {
  const tar = await container.getArchive({ path: source });
  return new Promise((resolve, reject) => {
    let file: Readable | undefined;
    const fail = (err: Error): void => {
      reject(err);
      file?.destroy(err);
    };
    const onReadEntry = (entry: ReadEntry): void => resolve((file = Readable.from(entry, { objectMode: false })));
    const parser = new Parser({ strict: true, onReadEntry }).on('error', fail);
    tar.on('error', fail).pipe(parser as NodeJS.WritableStream);
  });
}

const deployParts = ['images', 'node', 'probe'];
const commandsOf = (bundle: string): string => bundle.replace(/(\.cjs)?$/, (suffix) => (suffix === '' ? '.none' : ''));

/** Changes whenever the files of `installationArchives` do. */
export function installationStamp({ deployDirectory, bundle }: Installation): string {
  return fingerprint([...deployParts.map((name) => path.join(deployDirectory, name)), bundle, commandsOf(bundle)]);
}

/** Returns archives that put `deploy` and `dist` into `target`, below the place where they are extracted. */
export function installationArchives({ deployDirectory, bundle }: Installation, target: string): readonly Readable[] {
  const pack = (cwd: string, names: readonly string[], pathOf: (name: string) => string): Readable => {
    const onWriteEntry = (entry: { path: string; stat?: { mode: number } }): void => {
      entry.path = `${target.slice(1)}/${pathOf(entry.path)}`;
      // Windows has no executable bits, and a umask may have taken those for other users.
      if (entry.stat !== undefined) entry.stat.mode |= 0o755;
    };
    // A package manager may link files to its store, or to each other.
    const options = { cwd, portable: true, follow: true, linkCache: new NoLinks(), onWriteEntry };
    return Readable.from(create(options, [...names]), { objectMode: false });
  };
  const commands = commandsOf(bundle);
  return [
    pack(deployDirectory, deployParts, (name) => `deploy/${name}`),
    pack(path.dirname(bundle), [path.basename(bundle)], () => 'dist/coxswain.cjs'),
    ...(existsSync(commands) ? [pack(commands, ['.'], (name) => path.posix.join('dist/coxswain', name))] : []),
  ];
}

/** Makes tar store each hard link as a file of its own. */
class NoLinks extends Map<`${number}:${number}`, string> {
  override set(): this {
    return this;
  }
}
