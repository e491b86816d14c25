import { textCharsMax } from './limits.ts';

/** The files of one volume, or of an image, by their paths without a slash in front. A folder has the name `NAME/`. */
export type Volume = Map<string, string>;

export interface Mount {
  /** Where it is in the container. */
  readonly path: string;
  readonly volume: Volume;
  /** Which part of the volume, without a slash in front; '' for all of it. */
  readonly subPath: string;
  readonly isReadOnly: boolean;
}

/** What a program is told when a file cannot be used, in the words of the C library. */
export class FileFault extends Error {}

/** The files that a container sees: those of its image, and volumes over them. */
export interface Files {
  /** Undefined if there is none. */
  read(path: string): string | undefined;
  isFolder(path: string): boolean;
  /** The names in a folder, sorted; those of folders end with a slash. Undefined if it is none. */
  list(path: string): readonly string[] | undefined;
  write(path: string, text: string): void;
  makeFolder(path: string): void;
  /** Removes a file, or a folder with all that is in it. */
  remove(path: string): void;
}

/** `/a/./b/../c` becomes `/a/c`. */
export function fullPath(folder: string, path: string): string {
  const parts: string[] = [];
  for (const part of (path.startsWith('/') ? path : `${folder}/${path}`).split('/'))
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  return `/${parts.join('/')}`;
}

const under = (folder: string, path: string): boolean =>
  folder === '/' || path === folder || path.startsWith(`${folder}/`);

/** Shows mounts over each other: the one with the longest path that fits has a file. */
export function mountedFiles(mounts: readonly Mount[]): Files {
  const sorted = [...mounts].sort((a, b) => b.path.length - a.path.length);
  const placeOf = (path: string): { readonly mount: Mount; readonly key: string } => {
    const mount = sorted.find((one) => under(one.path, path)) as Mount;
    const rest = path.slice(mount.path === '/' ? 1 : mount.path.length + 1);
    return { mount, key: [mount.subPath, rest].filter((part) => part !== '').join('/') };
  };
  const namesIn = (path: string): ReadonlySet<string> => {
    const { mount, key } = placeOf(path);
    const start = key === '' ? '' : `${key}/`;
    const names = new Set<string>();
    for (const name of mount.volume.keys()) {
      if (!name.startsWith(start) || name === start) continue;
      const [first = '', more] = name.slice(start.length).split('/');
      names.add(more === undefined ? first : `${first}/`);
    }
    for (const { path: at } of sorted) {
      const [first = ''] = at.slice(path === '/' ? 1 : path.length + 1).split('/');
      if (at === path || !under(path, at) || names.has(first)) continue;
      names.add(files.read(fullPath(path, first)) === undefined ? `${first}/` : first);
    }
    return names;
  };
  const files: Files = {
    read: (path) => {
      const { mount, key } = placeOf(path);
      return mount.volume.get(key);
    },
    isFolder: (path) => {
      const { mount, key } = placeOf(path);
      return (
        (key === mount.subPath && files.read(path) === undefined) ||
        mount.volume.has(`${key}/`) ||
        namesIn(path).size > 0
      );
    },
    list: (path) => (files.isFolder(path) ? [...namesIn(path)].sort() : undefined),
    write: (path, text) => {
      const { mount, key } = placeOf(path);
      if (mount.isReadOnly) throw new FileFault('Read-only file system');
      if (files.isFolder(path)) throw new FileFault('Is a directory');
      if (!files.isFolder(fullPath(path, '..'))) throw new FileFault('No such file or directory');
      if (text.length > textCharsMax) throw new FileFault('No space left on device');
      mount.volume.set(key, text);
    },
    makeFolder: (path) => {
      const { mount, key } = placeOf(path);
      if (mount.isReadOnly) throw new FileFault('Read-only file system');
      mount.volume.set(`${key}/`, '');
    },
    remove: (path) => {
      const { mount, key } = placeOf(path);
      if (mount.isReadOnly) throw new FileFault('Read-only file system');
      for (const name of mount.volume.keys())
        if (key === '' || name === key || name.startsWith(`${key}/`)) mount.volume.delete(name);
    },
  };
  return files;
}
