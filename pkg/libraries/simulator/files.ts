import { textCharsMax } from './limits.ts';
import { CommandError } from './command-error.ts';

/** The files of a volume or image, keyed by path without the leading slash. A directory's key is `NAME/`. */
export type Volume = Map<string, string>;

export interface Mount {
  /** The mount point in the container. */
  readonly path: string;
  readonly volume: Volume;
  /** The mounted path within the volume, without a leading slash. Empty for the whole volume. */
  readonly subPath: string;
  readonly isReadOnly: boolean;
}

/** A failed file operation. The message is the C library's text for the errno. */
export class FileError extends CommandError {}

/** A container's file system: the image with volumes mounted over it. */
export interface Files {
  readonly mounts: readonly Mount[];
  /** Returns undefined if the file does not exist. */
  read(path: string): string | undefined;
  isDirectory(path: string): boolean;
  /**
   * Returns a directory's sorted entries, with a trailing slash on subdirectories. Undefined if it is not a directory.
   */
  list(path: string): readonly string[] | undefined;
  write(path: string, text: string): void;
  makeDirectory(path: string): void;
  /** Removes a file, or a directory recursively. */
  remove(path: string): void;
}

/** Resolves a path against a directory and normalizes it: `/a/./b/../c` becomes `/a/c`. */
export function resolvePath(directory: string, path: string): string {
  const parts: string[] = [];
  for (const part of (path.startsWith('/') ? path : `${directory}/${path}`).split('/'))
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  return `/${parts.join('/')}`;
}

const isUnder = (directory: string, path: string): boolean =>
  directory === '/' || path === directory || path.startsWith(`${directory}/`);

/** Combines mounts into one file system. The longest matching mount point wins. */
export function mountedFiles(mounts: readonly Mount[]): Files {
  const sorted = [...mounts].sort((a, b) => b.path.length - a.path.length);
  const locate = (path: string): { readonly mount: Mount; readonly key: string } => {
    const mount = sorted.find((one) => isUnder(one.path, path)) as Mount;
    const rest = path.slice(mount.path === '/' ? 1 : mount.path.length + 1);
    return { mount, key: [mount.subPath, rest].filter((part) => part !== '').join('/') };
  };
  const namesIn = (path: string): ReadonlySet<string> => {
    const { mount, key } = locate(path);
    const start = key === '' ? '' : `${key}/`;
    const names = new Set<string>();
    for (const name of mount.volume.keys()) {
      if (!name.startsWith(start) || name === start) continue;
      const [first = '', more] = name.slice(start.length).split('/');
      names.add(more === undefined ? first : `${first}/`);
    }
    for (const { path: at } of sorted) {
      const [first = ''] = at.slice(path === '/' ? 1 : path.length + 1).split('/');
      if (at === path || !isUnder(path, at) || names.has(first)) continue;
      names.add(files.read(resolvePath(path, first)) === undefined ? `${first}/` : first);
    }
    return names;
  };
  const files: Files = {
    mounts,
    read: (path) => {
      const { mount, key } = locate(path);
      return mount.volume.get(key);
    },
    isDirectory: (path) => {
      const { mount, key } = locate(path);
      return (
        (key === mount.subPath && files.read(path) === undefined) ||
        mount.volume.has(`${key}/`) ||
        namesIn(path).size > 0
      );
    },
    list: (path) => (files.isDirectory(path) ? [...namesIn(path)].sort() : undefined),
    write: (path, text) => {
      const { mount, key } = locate(path);
      if (mount.isReadOnly) throw new FileError('Read-only file system');
      if (files.isDirectory(path)) throw new FileError('Is a directory');
      if (!files.isDirectory(resolvePath(path, '..'))) throw new FileError('No such file or directory');
      if (text.length > textCharsMax) throw new FileError('No space left on device');
      mount.volume.set(key, text);
    },
    makeDirectory: (path) => {
      const { mount, key } = locate(path);
      if (mount.isReadOnly) throw new FileError('Read-only file system');
      mount.volume.set(`${key}/`, '');
    },
    remove: (path) => {
      const { mount, key } = locate(path);
      if (mount.isReadOnly) throw new FileError('Read-only file system');
      for (const name of mount.volume.keys())
        if (key === '' || name === key || name.startsWith(`${key}/`)) mount.volume.delete(name);
    },
  };
  return files;
}

export interface FileEntry {
  readonly name: string;
  /** Undefined for a directory. */
  readonly text: string | undefined;
  readonly depth: number;
}

/** Yields a file, or a directory and everything below it, with `name` in place of `path`. Nothing if it is missing. */
export function* walk(files: Files, path: string, name: string, depth = 0): Generator<FileEntry> {
  const text = files.read(path);
  const children = text === undefined ? files.list(path) : [];
  if (children === undefined) return;
  yield { name, text, depth };
  for (const child of children.map((entry) => entry.replace(/\/$/, '')))
    yield* walk(files, resolvePath(path, child), `${name.replace(/\/$/, '')}/${child}`, depth + 1);
}
