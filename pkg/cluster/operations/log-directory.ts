import { appendFile, lstat, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../base/errors.ts';
import { entryPattern, ignoreInGit } from '../../base/files/git-ignore.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';

/** Has a line for each file that an export has written, so that the next export can tell it from the user's. */
const listName = '.coxswain-logs';

/** Returns undefined if the file does not exist. An edit by the user changes the line. */
async function listLine(directory: string, name: string): Promise<string | undefined> {
  const stats = await lstat(path.join(directory, name)).catch(ignoreErrno('ENOENT'));
  return stats && JSON.stringify([name, stats.size, Math.floor(stats.mtimeMs)]);
}

/** Returns a file at or below an entry that no export has written. It does not follow symbolic links. */
async function findUserFile(directory: string, name: string, list: ReadonlySet<string>): Promise<string | undefined> {
  const entry = path.join(directory, name);
  const stats = await lstat(entry).catch(ignoreErrno('ENOENT'));
  if (stats === undefined) return undefined;
  if (!stats.isDirectory()) return list.has((await listLine(directory, name)) ?? '') ? undefined : entry;
  for (const child of await readdir(entry)) {
    const userFile = await findUserFile(directory, path.join(name, child), list);
    if (userFile !== undefined) return userFile;
  }
  return undefined;
}

/** Writes a file below one of the directory's claimed entries. */
export type WriteLog = (name: string, content: Iterable<string>) => Promise<void>;

/**
 * Claims entries of a directory for an export, and keeps them out of Git. The directory can have other files, as that of
 * a CI job's artifacts does. Throws, and changes nothing, if one of these entries has a file of the user.
 */
export async function openLogDirectory(directory: string, entries: readonly string[]): Promise<WriteLog> {
  const listFile = path.join(directory, listName);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const list = new Set((await readFile(listFile, 'utf8').catch(ignoreErrno('ENOENT')))?.split('\n'));
  for (const entry of entries) {
    const userFile = await findUserFile(directory, entry, list);
    if (userFile === undefined) continue;
    const message = `cannot export the logs to ${directory}, because ${userFile} is not from an earlier export`;
    throw new ClusterError('bad-file', message, 'choose another directory, or move that file');
  }
  ignoreInGit(directory, [listName, ...entries].map(entryPattern));

  return async (name, content) => {
    const file = path.join(directory, name);
    await mkdir(path.dirname(file), { recursive: true });
    await rm(file, { force: true });
    await writeFile(file, content, { flag: 'wx' });
    await appendFile(listFile, `${await listLine(directory, path.normalize(name))}\n`);
  };
}
