import { chmod, copyFile, link, mkdir, stat, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { tarStream, type TarEntry } from './tar-stream.ts';

type LayerEntry = Exclude<TarEntry, { readonly type: 'link' }>;

/**
 * The files of an image layer. Paths are relative to the image's root. Parent directories are added as needed, and a
 * later entry replaces an earlier one. The host's umask has no effect on the result.
 */
export class Layer {
  readonly #entries = new Map<string, LayerEntry>();

  has(name: string): boolean {
    return this.#entries.has(name);
  }

  addDirectory(name: string, mode = 0o755): void {
    this.#add(name, { type: 'directory', mode });
  }

  addSymlink(name: string, target: string): void {
    this.#add(name, { type: 'symlink', target });
  }

  addFile(name: string, content: string | Buffer, mode = 0o644): void {
    this.#add(name, { type: 'file', content, mode });
  }

  /** Adds a file of the host. It is read when the layer is archived. */
  addCopy(name: string, source: string, mode = 0o644): void {
    this.#add(name, { type: 'copy', source, mode });
  }

  archive(): AsyncGenerator<Buffer> {
    return tarStream(this.#sortedEntries());
  }

  /** Creates the layer's files in a new directory, so that its executables can be tried in a chroot. */
  async extractTo(root: string): Promise<void> {
    await mkdir(root);
    for (const [name, entry] of this.#sortedEntries()) {
      const file = path.join(root, name);
      if (entry.type === 'directory') await mkdir(file);
      else if (entry.type === 'symlink') await symlink(entry.target, file);
      else if (entry.type === 'file') await writeFile(file, entry.content, { mode: entry.mode });
      else if (((await stat(entry.source)).mode & 0o100) >= (entry.mode & 0o100))
        await link(entry.source, file).catch(() => copyFile(entry.source, file));
      else await copyFile(entry.source, file).then(() => chmod(file, entry.mode));
    }
  }

  #add(name: string, entry: LayerEntry): void {
    const parent = path.posix.dirname(name);
    if (parent !== '.' && !this.has(parent)) this.addDirectory(parent);
    this.#entries.set(name, entry);
  }

  /** A directory sorts before its contents. */
  #sortedEntries(): readonly (readonly [string, LayerEntry])[] {
    return [...this.#entries].sort(([a], [b]) => (a < b ? -1 : 1));
  }
}
