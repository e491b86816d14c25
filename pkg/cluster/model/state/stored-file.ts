import { readFileSync, statSync } from 'node:fs';
import { appendFile, mkdir, rm } from 'node:fs/promises';
import path from 'node:path';
import type { Advice } from '../../../base/advice.ts';
import { attempt, errorCode, errorMessage } from '../../../base/errors.ts';
import { replaceFile, syncDirectory } from '../../../base/files/replace-file.ts';
import { ClusterError } from '../contracts/cluster-error.ts';

/** An entry of a directory that Coxswain owns. */
export class StoredPath {
  readonly name: string;
  constructor(name: string) {
    this.name = name;
  }

  pathIn(directory: string): string {
    return path.join(directory, this.name);
  }

  existsIn(directory: string): boolean {
    return pathExists(this.pathIn(directory));
  }
}

export interface FileFormat<Value> {
  /** Returns undefined, or throws, if the text is damaged. It converts the formats of all releases. */
  decode(text: string): Value | undefined;
  encode(value: Value): string;
}

export interface FileOptions {
  /** Lets only the owner read the file. */
  readonly isPrivate?: boolean;
  /** Says how to repair the file. Without it, a damaged file counts as missing, and the next start writes it again. */
  readonly fix?: Advice;
}

/** A small file that has either its old or its new content after a power cut. */
export class StoredFile<Value> extends StoredPath {
  readonly #format: FileFormat<Value>;
  readonly #options: FileOptions;
  constructor(name: string, format: FileFormat<Value>, options: FileOptions = {}) {
    super(name);
    this.#format = format;
    this.#options = options;
  }

  /** Returns undefined if there is no such file. The error for a file that cannot be read has that failure as its cause. */
  read(directory: string): Value | undefined {
    const file = this.pathIn(directory);
    const { fix } = this.#options;
    let text: string;
    try {
      text = readFileSync(file, 'utf8');
    } catch (cause) {
      const code = errorCode(cause);
      if (code === 'ENOENT' || code === 'ENOTDIR' || fix === undefined) return undefined;
      const asOwner = 'run the command as the user who created the cluster, for example with sudo';
      const message = `cannot read ${file}: ${errorMessage(cause)}`;
      throw new ClusterError('bad-file', message, code === 'EACCES' ? asOwner : fix, { cause });
    }
    const value = attempt(() => this.#format.decode(text));
    if (value !== undefined || fix === undefined) return value;
    throw new ClusterError('bad-file', `${file} is damaged, or a later release of Coxswain wrote it`, fix);
  }

  /** Throws unless the file exists and is intact. */
  require(directory: string): void {
    if (this.read(directory) === undefined)
      throw new ClusterError('bad-file', `${this.pathIn(directory)} is missing`, this.#options.fix ?? 'restore it');
  }

  /** Like `read`, but a damaged file counts as missing. After an I/O error, the file may be intact, so that still throws. */
  readUnlessDamaged(directory: string): Value | undefined {
    try {
      return this.read(directory);
    } catch (err) {
      if (!(err instanceof ClusterError) || err.cause !== undefined) throw err;
      return undefined;
    }
  }

  /** Resolves when the value is on the disk. A file that has it already is left alone, so that needs no free space. */
  async write(directory: string, value: Value): Promise<void> {
    const text = this.#format.encode(value);
    if (hasText(this.pathIn(directory), text)) return;
    await mkdir(directory, { recursive: true });
    await replaceFile(this.pathIn(directory), text, { mode: this.#options.isPrivate === true ? 0o600 : 0o644 });
  }

  /** For a format whose encodings can be concatenated. Several processes can append at once. */
  async append(directory: string, value: Value): Promise<void> {
    await appendFile(this.pathIn(directory), this.#format.encode(value), { flush: true });
  }

  async remove(directory: string): Promise<void> {
    if (!this.existsIn(directory)) return;
    await rm(this.pathIn(directory), { force: true });
    await syncDirectory(directory);
  }
}

export function hasText(file: string, text: string): boolean {
  return attempt(() => readFileSync(file, 'utf8')) === text;
}

/** A file that was not synced can be empty after a power cut. */
export function hasContent(file: string): boolean {
  return (statSync(file, { throwIfNoEntry: false })?.size ?? 0) > 0;
}

/** Unlike `existsSync`, throws on a permission or I/O error, so that a failure is not mistaken for a missing file. */
export function pathExists(file: string): boolean {
  return statSync(file, { throwIfNoEntry: false }) !== undefined;
}
