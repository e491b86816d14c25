import { pipeline, type Writable } from 'node:stream';
import { tarStream, type TarEntry } from '../images/oci/tar-stream.ts';

/** The content of files, by their absolute paths. Those in a directory `bin` are executable. */
export type BuilderFiles = Readonly<Record<string, string | Buffer>>;

/** Writes files as a tar archive. If the reader fails before the end, its own output says why. */
export function sendFiles(files: BuilderFiles, reader: Writable): void {
  const entries = Object.entries(files).map(([file, content]): readonly [string, TarEntry] => [
    file.slice(1),
    { type: 'file', content, mode: file.includes('/bin/') ? 0o755 : 0o644 },
  ]);
  pipeline(tarStream(entries), reader, () => undefined);
}
