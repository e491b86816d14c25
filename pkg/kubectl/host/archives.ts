import { closeSync, constants, lstatSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Parser, type EntryData } from 'tar';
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
  /** The descriptor of the file that gets the current entry's content. */
  #file: number | undefined;
  #error: Error | undefined;
  constructor(target: string, prefix: string, warn: (text: string) => void) {
    this.#target = target;
    this.#prefix = prefix;
    this.#warn = warn;
    // The parser reports a truncated or corrupt archive only as a warning.
    const onwarn = (_: string, message: string): void => {
      if (message !== 'Unrecognized archive format') this.#fail(new Error(message));
    };
    this.#parser = new Parser({ onwarn });
  }

  get error(): Error | undefined {
    return this.#error;
  }

  write(bytes: Uint8Array): void {
    if (this.#error !== undefined) return;
    this.#parser.push(Buffer.from(bytes));
    this.#extract();
  }

  end(): Promise<void> {
    this.#parser.end();
    this.#extract();
    this.#closeFile();
    return this.#error === undefined ? Promise.resolve() : Promise.reject(this.#error);
  }

  /** Writes synchronously, so that the archive is not buffered in memory when the disk is slower than the network. */
  #extract(): void {
    try {
      for (let event = this.#parser.next(); event && this.#error === undefined; event = this.#parser.next()) {
        if (event.type === 'entry' && !event.entry.ignore) this.#openFile(event.entry);
        if (event.type === 'body' && this.#file !== undefined) writeFileSync(this.#file, event.data);
        if (event.type === 'entryEnd') this.#closeFile();
        if (event.type === 'end') return;
      }
    } catch (err) {
      this.#fail(err);
    }
  }

  /** Returns the destination of an entry, or undefined if it is not a regular file or lies outside the target. */
  #destination({ path: name, type, linkpath = '' }: EntryData): string | undefined {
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

  #openFile(entry: EntryData): void {
    const file = this.#destination(entry);
    if (file === undefined) return;
    const { O_WRONLY, O_CREAT, O_TRUNC, O_NOFOLLOW } = constants;
    this.#file = openSync(file, O_WRONLY | O_CREAT | O_TRUNC | (file === this.#target ? 0 : O_NOFOLLOW));
  }

  #closeFile(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }

  #fail(err: unknown): void {
    this.#closeFile();
    this.#error ??= err instanceof Failure ? err : new Failure(`error: ${escapeTerminal(errorMessage(err))}`);
  }
}
