import {
  appendFileSync,
  chmodSync,
  lstatSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  type Stats,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { makeReadableDirectory } from '../../base/files/readable-directory.ts';
import { attempt } from '../../base/errors.ts';
import { temporaryName } from '../../base/files/replace-file.ts';
import { resolveInRoot } from '../../base/files/resolve-in-root.ts';

const fileBytesMax = 1024 * 1024;

/** The small files of a node. Paths and symbolic links mean what they mean on the node, also if its host reads them. */
export class NodeRoot {
  readonly hostname: string;
  readonly #directory: string;
  constructor(directory: string, hostname: string) {
    this.#directory = directory;
    this.hostname = hostname;
  }

  #target(file: string): string {
    return resolveInRoot(this.#directory, file);
  }

  /** Like `#target`, but does not follow a link at the end of the path. */
  #entry(file: string): string {
    return path.join(this.#target(path.dirname(file)), path.basename(file));
  }

  stat(file: string): Stats | undefined {
    return attempt(() => lstatSync(this.#target(file), { throwIfNoEntry: false }));
  }

  exists(file: string): boolean {
    return this.stat(file) !== undefined;
  }

  isLink(file: string): boolean {
    return attempt(() => lstatSync(this.#entry(file)).isSymbolicLink()) === true;
  }

  list(directory: string): readonly string[] {
    return attempt(() => readdirSync(this.#target(directory)).sort()) ?? [];
  }

  /** A missing file is empty, and so is a device or a pipe. */
  read(file: string, bytesMax = fileBytesMax): string {
    const stats = this.stat(file);
    if (stats?.isFile() !== true || stats.size === 0) return '';
    if (stats.size > bytesMax) throw new Error(`${file} is larger than ${bytesMax} bytes`);
    return attempt(() => readFileSync(this.#target(file), 'utf8'), 'ENOENT') ?? '';
  }

  /** Readers see the former text or the new one. Every user can read it, whatever the umask. */
  write(file: string, text: string): void {
    const entry = this.#entry(file);
    const temporary = temporaryName(entry);
    makeReadableDirectory(path.dirname(entry));
    rmSync(temporary, { force: true });
    writeFileSync(temporary, text, { flag: 'wx' });
    chmodSync(temporary, 0o644);
    renameSync(temporary, entry);
  }

  append(file: string, text: string): void {
    const stats = this.stat(file);
    if (stats === undefined) this.write(file, text);
    else if (stats.isFile()) appendFileSync(this.#target(file), text);
  }

  link(target: string, file: string): void {
    const entry = this.#entry(file);
    makeReadableDirectory(path.dirname(entry));
    rmSync(entry, { force: true });
    symlinkSync(target, entry);
  }

  remove(file: string): void {
    rmSync(this.#entry(file), { force: true, recursive: true });
  }
}
