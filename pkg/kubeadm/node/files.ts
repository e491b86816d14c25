import { existsSync, readFileSync, statSync } from 'node:fs';
import { cp, lstat, mkdir, readdir, readFile, realpath, rm } from 'node:fs/promises';
import path from 'node:path';
import { errorCode, ifMissing } from '../../base/errors.ts';
import { removeTree } from '../../base/files/file-tree.ts';
import { isTemporaryName, replaceFile } from '../../base/files/replace-file.ts';

/** Whether the path does not exist, or one of its parent directories is a file. */
function isMissing(err: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes(errorCode(err) ?? '');
}

/**
 * The node's file system, under a root that tests can change. With `overlay`, writes go to that directory instead, and
 * later reads see them.
 */
export class NodeFiles {
  readonly #root: string;
  readonly overlay: string | undefined;
  readonly #written = new Set<string>();
  constructor(root = '/', { overlay }: { readonly overlay?: string } = {}) {
    this.#root = root;
    this.overlay = overlay;
  }
  /** Returns the real path to read a file from. */
  resolve(file: string): string {
    const changed = this.overlay === undefined ? undefined : path.join(this.overlay, file);
    return changed !== undefined && existsSync(changed) ? changed : path.join(this.#root, file);
  }
  /**
   * Resolves the symlinks of a directory, which often point to a larger disk. Returns undefined if it does not exist.
   */
  async realPath(directory: string): Promise<string | undefined> {
    return realpath(this.resolve(directory)).catch(ifMissing(undefined));
  }
  /** Files that this process wrote, in order. */
  get written(): readonly string[] {
    return [...this.#written];
  }
  /**
   * Throws if the file cannot be checked. Assuming that it is missing could overwrite a CA, and assuming that it exists
   * would skip its creation.
   */
  exists(file: string): boolean {
    try {
      return statSync(this.resolve(file), { throwIfNoEntry: false }) !== undefined;
    } catch (err) {
      if (isMissing(err)) return false;
      throw err;
    }
  }
  isEmptyDirectory(directory: string): Promise<boolean> {
    return this.list(directory).then((names) => names.length === 0);
  }
  /** Lists a directory. Returns no names if it does not exist, and rejects if it cannot be read. */
  async list(directory: string): Promise<readonly string[]> {
    return readdir(this.resolve(directory)).catch((err: unknown): string[] => {
      if (isMissing(err)) return [];
      throw err;
    });
  }
  read(file: string): Promise<string> {
    return readFile(this.resolve(file), 'utf8');
  }
  readBytes(file: string): Buffer {
    return readFileSync(this.resolve(file));
  }
  /** Returns undefined if the file does not exist. */
  async readIfExists(file: string): Promise<string | undefined> {
    return this.exists(file) ? this.read(file) : undefined;
  }
  mode(file: string): number {
    return statSync(this.resolve(file)).mode & 0o777;
  }
  /** Writes the file atomically and durably. Removes the temporary files that a killed kubeadm left for it. */
  async write(file: string, content: string, mode = 0o600): Promise<void> {
    const target = path.join(this.overlay ?? this.#root, file);
    await mkdir(path.dirname(target), { recursive: true });
    const base = path.basename(target);
    for (const name of await readdir(path.dirname(target)))
      if (name.startsWith(`.${base}.`) && isTemporaryName(name))
        await rm(path.join(path.dirname(target), name), { force: true });
    await replaceFile(target, content, { mode });
    this.#written.add(file);
  }
  /** Copies the content of a directory into another one, except sockets. `from` may be a symbolic link. */
  async copyDirectory(from: string, to: string): Promise<void> {
    const target = path.join(this.overlay ?? this.#root, to);
    await mkdir(target, { recursive: true, mode: 0o700 });
    // A running etcd member locks its data directory with a socket.
    const filter = async (file: string): Promise<boolean> => !(await lstat(file)).isSocket();
    await cp(await realpath(this.resolve(from)), await realpath(target), {
      recursive: true,
      verbatimSymlinks: true,
      filter,
    });
  }
  /** Rejects at a mount point, whose files are not the node's. */
  async remove(file: string): Promise<void> {
    await removeTree(path.join(this.overlay ?? this.#root, file));
  }
}
