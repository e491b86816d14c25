import { open, stat } from 'node:fs/promises';
import { readClusterFile, type ClusterFile } from './cluster-file.ts';
import { detectFormat, formats, headBytes, type DetectedFormat, type SavedFormat } from './formats.ts';
import { readNodeFile, type NodeFile } from './node-file.ts';
import { SavedFileError, unreadable } from './saved-file-error.ts';

/** The result of `openSavedFile` for each format. For the tar formats, it includes the validated manifest. */
type OpenedFiles = { readonly cluster: ClusterFile; readonly node: NodeFile } & {
  readonly [F in Exclude<SavedFormat, 'cluster' | 'node'>]: { readonly format: F; readonly file: string };
};

async function detectFile(file: string): Promise<DetectedFormat> {
  const stats = await stat(file);
  if (stats.isDirectory()) return { format: 'objects', title: 'a directory' };
  // Reading the start of a pipe would consume it.
  if (!stats.isFile()) return { format: 'unknown', title: 'not a regular file' };
  const handle = await open(file);
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(headBytes), 0, headBytes, 0);
    return detectFormat(buffer.subarray(0, bytesRead));
  } finally {
    await handle.close();
  }
}

/** Returns the error for a file that the caller cannot open. It names the format and the command that can. */
export function wrongFormat(file: string, { format, title }: DetectedFormat): SavedFileError {
  return new SavedFileError(`${file} is ${title}`, formats[format].fix);
}

/**
 * Opens a saved file of any format. Throws a SavedFileError if the file is unreadable or damaged, or if its format is
 * not one of `accepted`.
 */
export async function openSavedFile<F extends SavedFormat>(
  file: string,
  ...accepted: readonly F[]
): Promise<OpenedFiles[F]> {
  const found = await detectFile(file).catch((cause: Error) => {
    throw unreadable(file, cause);
  });
  const { format } = found;
  if (!accepted.some((each) => each === format)) throw wrongFormat(file, found);
  const opened =
    format === 'cluster'
      ? await readClusterFile(file)
      : format === 'node'
        ? await readNodeFile(file)
        : { format, file };
  return opened as OpenedFiles[F];
}
