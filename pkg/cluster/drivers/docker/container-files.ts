/** Copies files to and from containers as tar archives, because an engine may share no files with this process. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import path from 'node:path';
import { Readable } from 'node:stream';
import type { Container } from 'dockerode';
import { entries as tarEntries } from 'tar';
import { tarStream, type TarEntry } from '../../images/oci/tar-stream.ts';
import { fingerprint } from '../../rootfs/fingerprint.ts';
import type { Installation } from '../../host/package-directory.ts';
import { TarError } from '../../../base/archive/tar-header.ts';

export interface ContainerFile {
  /** An absolute path in the container. */
  readonly target: string;
  readonly content: string;
  readonly mode: number;
}

function streamOf(entries: Iterable<readonly [name: string, entry: TarEntry]>): Readable {
  return Readable.from(tarStream(entries, new Date()), { objectMode: false });
}

/** Returns the files as a tar archive for the root of a container. */
export function archiveOf(files: readonly ContainerFile[]): Readable {
  return streamOf(files.map(({ target, content, mode }) => [target.slice(1), { type: 'file', content, mode }]));
}

/** Streams a file of the host to `target`, whose directory must exist. Only root can read it. */
export async function uploadFile(container: Container, source: string, target: string): Promise<void> {
  // A missing file fails here, and not in the middle of the request.
  await stat(source);
  const archive = streamOf([[path.posix.basename(target), { type: 'copy', source, mode: 0o600 }]]);
  await container.putArchive(archive, { path: path.posix.dirname(target) });
}

/** Streams the content of a file in a container. */
export async function downloadFile(container: Container, source: string): Promise<Readable> {
  return fileOfArchive(await container.getArchive({ path: source }));
}

/** Streams the first file of a tar archive. The stream fails if the engine sends only a part of it. */
export async function fileOfArchive(tar: NodeJS.ReadableStream): Promise<Readable> {
  const reader = tarEntries(tar as AsyncIterable<Buffer>, { strict: true });
  const { value: entry } = await reader.next();
  if (entry === undefined) throw new TarError('the archive is empty');
  const file = Readable.fromWeb(entry.body);
  return file.once('close', () => void reader.return?.());
}

const deployParts = ['images', 'node', 'probe'];
const commandsOf = (bundle: string): string => bundle.replace(/(\.cjs)?$/, (suffix) => (suffix === '' ? '.none' : ''));

/** Changes whenever the files of `installationArchive` do. */
export function installationStamp({ deployDirectory, bundle }: Installation): string {
  return fingerprint([...deployParts.map((name) => path.join(deployDirectory, name)), bundle, commandsOf(bundle)]);
}

/** Returns an archive that puts `deploy` and `dist` into `target`, below the place where it is extracted. */
export function installationArchive({ deployDirectory, bundle }: Installation, target: string): Readable {
  // Windows has no executable bits, and a umask may have taken those for other users.
  const mode = 0o755;
  const entries = new Map<string, TarEntry>();
  const add = (source: string, name: string): void => {
    // A package manager may link files to its store, so links are followed.
    const isDirectory = statSync(source).isDirectory();
    entries.set(
      `${target.slice(1)}/${name}`,
      isDirectory ? { type: 'directory', mode } : { type: 'copy', source, mode },
    );
    if (isDirectory) for (const entry of readdirSync(source)) add(path.join(source, entry), `${name}/${entry}`);
  };
  for (const name of deployParts) add(path.join(deployDirectory, name), `deploy/${name}`);
  add(bundle, 'dist/coxswain.cjs');
  if (existsSync(commandsOf(bundle))) add(commandsOf(bundle), 'dist/coxswain');
  return streamOf(entries);
}
