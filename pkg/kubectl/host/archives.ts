import { closeSync, constants, lstatSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Parser, type ReadEntry } from 'tar';
import { quoteAsGo } from '../../api/text.ts';
import { errorMessage } from '../../base/errors.ts';
import { Failure } from '../failure.ts';
import { escapeTerminal } from '../output/escape-terminal.ts';
import type { Archives, ArchiveExtractor } from '../terminal.ts';
import { packFiles } from './pack-files.ts';

/** Packs and extracts local files as tar archives, for `kubectl cp`. */
export const archives: Archives = {
  pack: (file, name) => {
    if (lstatSync(file, { throwIfNoEntry: false }) === undefined) return undefined;
    return packFiles(path.resolve(file), name);
  },
  unpack: (target, prefix, warn) => new FileWriter(path.resolve(target), prefix, warn),
};

/** The container chooses the names, so none of their control characters may reach the terminal. */
const quoted = (name: string): string =>
  quoteAsGo(name).replace(/[\u0080-\u009f]/g, (character) => `\\u00${character.charCodeAt(0).toString(16)}`);

class FileWriter implements ArchiveExtractor {
  readonly #target: string;
  readonly #prefix: string;
  readonly #warn: (text: string) => void;
  readonly #parser: Parser;
  readonly #ended: Promise<void>;
  #error: Error | undefined;
  constructor(target: string, prefix: string, warn: (text: string) => void) {
    this.#target = target;
    this.#prefix = prefix;
    this.#warn = warn;
    this.#parser = new Parser({ onReadEntry: (entry) => this.#handleEntry(entry) });
    // The parser reports a truncated or corrupt archive only as a warning.
    this.#parser.on('warn', (_: string, message: string) => {
      if (message !== 'Unrecognized archive format') this.#fail(new Error(message));
    });
    this.#ended = new Promise((resolve) => {
      this.#parser.on('end', () => resolve());
      this.#parser.on('error', (err: unknown) => {
        this.#fail(err);
        resolve();
      });
    });
  }

  get error(): Error | undefined {
    return this.#error;
  }

  write(bytes: Uint8Array): void {
    this.#parser.write(Buffer.from(bytes));
  }

  async end(): Promise<void> {
    this.#parser.end();
    await this.#ended;
    if (this.#error !== undefined) throw this.#error;
  }

  #handleEntry(entry: ReadEntry): void {
    try {
      const file = this.#error === undefined ? this.#destination(entry) : undefined;
      if (file !== undefined) this.#writeFile(entry, file);
    } catch (err) {
      this.#fail(err);
    }
    entry.resume();
  }

  /** Returns the destination of an entry, or undefined if it is not a regular file or lies outside the target. */
  #destination({ path: name, type, linkpath = '' }: ReadEntry): string | undefined {
    if (!name.startsWith(this.#prefix)) throw new Failure('error: tar contents corrupted');
    const file = path.join(this.#target, name.slice(this.#prefix.length));
    const skip = (warning: string): undefined => void this.#warn(`warning: ${warning}\n`);
    const parts = path
      .relative(this.#target, file)
      .split(path.sep)
      .filter((part) => part !== '');
    if (parts[0] === '..') return skip(`file ${quoted(file)} is outside target destination, skipping`);
    // The user chose the target, so it may be a symlink. The container chooses every path below it.
    let below = this.#target;
    for (const part of parts) {
      below = path.join(below, part);
      if (lstatSync(below, { throwIfNoEntry: false })?.isSymbolicLink() === true)
        return skip(`file ${quoted(file)} is behind the symlink ${quoted(below)}, skipping`);
    }
    mkdirSync(type === 'Directory' ? file : path.dirname(file), { recursive: true });
    if (type === 'SymbolicLink') return skip(`skipping symlink: ${quoted(file)} -> ${quoted(linkpath)}`);
    if (type === 'Link') return skip(`skipping hard link: ${quoted(file)} -> ${quoted(linkpath)}`);
    return type === 'Directory' ? undefined : file;
  }

  /** Writes synchronously, so that the archive is not buffered in memory when the disk is slower than the network. */
  #writeFile(entry: ReadEntry, file: string): void {
    const { O_WRONLY, O_CREAT, O_TRUNC, O_NOFOLLOW } = constants;
    const descriptor = openSync(file, O_WRONLY | O_CREAT | O_TRUNC | (file === this.#target ? 0 : O_NOFOLLOW));
    entry.on('end', () => closeSync(descriptor));
    entry.on('data', (chunk: Buffer) => {
      try {
        if (this.#error === undefined) writeFileSync(descriptor, chunk);
      } catch (err) {
        this.#fail(err);
      }
    });
  }

  #fail(err: unknown): void {
    this.#error ??= err instanceof Failure ? err : new Failure(`error: ${escapeTerminal(errorMessage(err))}`);
  }
}
