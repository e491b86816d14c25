import path from 'node:path';
import type { Logger } from '../../base/log.ts';
import type { SnapshotMark } from '../raft/types.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { SnapshotError, type MemberState, type SnapshotFormat, type SnapshotSource } from './member-state.ts';

/** Two, so that the member can start when the newest is damaged; the log is kept back to the older one. */
export const snapshotsKeptDefault = 2;

interface SnapshotFile {
  readonly path: string;
  readonly term: number;
  readonly index: number;
}

export interface SnapshotDirectoryOptions {
  readonly directory: string;
  readonly format: SnapshotFormat;
  readonly files: FileSystem;
  readonly logger: Logger;
  /** The number of files to keep, at least 1; Infinity keeps all. */
  readonly keep?: number;
}

/** The snapshot files of one member, named TERM-INDEX.EXT. A file exists only when it is complete. */
export class SnapshotDirectory {
  readonly #options: SnapshotDirectoryOptions;
  #filesCreated = 0;
  constructor(options: SnapshotDirectoryOptions) {
    const { directory, files } = options;
    this.#options = options;
    files.makeDirectory(directory);
    for (const name of files.list(directory)) if (name.endsWith('.tmp')) files.remove(path.join(directory, name));
  }
  get format(): SnapshotFormat {
    return this.#options.format;
  }

  /** Oldest first. */
  #list(): SnapshotFile[] {
    const { directory, files, format } = this.#options;
    return files
      .list(directory)
      .flatMap((name) => {
        const match = /^([0-9a-f]{16})-([0-9a-f]{16})\.(\w+)$/.exec(name);
        if (match === null || match[3] !== format.extension) return [];
        return [
          {
            path: path.join(directory, name),
            term: parseInt(match[1] as string, 16),
            index: parseInt(match[2] as string, 16),
          },
        ];
      })
      .sort((a, b) => a.index - b.index);
  }

  /** The index of the newest file, readable or not; 0 without files. */
  get newestIndex(): number {
    return this.#list().at(-1)?.index ?? 0;
  }

  get isEmpty(): boolean {
    return this.#list().length === 0;
  }

  /**
   * Loads the newest undamaged snapshot among those in `known`. Returns undefined when there are no files; throws
   * SnapshotError corrupt when all are damaged.
   */
  loadNewest(known: readonly SnapshotMark[]): MemberState | undefined {
    const found = this.#list().filter((file) => isAmong(known, file));
    for (const file of found.reverse()) {
      try {
        return this.#decode(file.path);
      } catch (err) {
        this.#options.logger.error({ err, file: file.path }, 'failed to read snapshot; trying an older one');
      }
    }
    if (found.length > 0) throw new SnapshotError('corrupt', `no snapshot in ${this.#options.directory} can be read`);
    return undefined;
  }

  /** Loads the newest undamaged snapshot, even if the log has lost its record. */
  salvage(): MemberState | undefined {
    for (const file of this.#list().reverse()) {
      try {
        return this.#decode(file.path);
      } catch (cause) {
        if (!(cause instanceof SnapshotError)) throw cause;
      }
    }
    return undefined;
  }

  /** Writes a snapshot and resolves when it is durable. Yields to the event loop between chunks. */
  async save(state: MemberState): Promise<void> {
    await this.#write(state.mark, this.#options.format.encode(state, true));
  }

  /** Writes a snapshot from another member. An incomplete or damaged one is rejected, and replaces no file. */
  async receive(mark: SnapshotMark, chunks: Iterable<Buffer> | AsyncIterable<Buffer>): Promise<void> {
    await this.#write(mark, chunks, (file) => this.#decode(file));
  }

  /** The file appears under its name only when all chunks are synced, and `verify` has not thrown. */
  async #write(
    mark: SnapshotMark,
    chunks: Iterable<Buffer> | AsyncIterable<Buffer>,
    verify?: (file: string) => void,
  ): Promise<void> {
    const { files, directory } = this.#options;
    const target = this.#path(mark);
    // A leader can repeat a snapshot while this member still waits for the first attempt.
    const temporary = `${target}.${++this.#filesCreated}.tmp`;
    const file = files.create(temporary);
    try {
      for await (const chunk of chunks) await file.append(chunk);
      await file.sync();
      await file.close();
      verify?.(temporary);
    } catch (cause) {
      await file.close().catch(() => undefined);
      files.remove(temporary);
      throw cause;
    }
    files.rename(temporary, target);
    files.syncDirectory(directory);
  }

  load(mark: { readonly term: number; readonly index: number }): MemberState {
    return this.#decode(this.#path(mark));
  }

  discard(mark: { readonly term: number; readonly index: number }): void {
    this.#options.files.remove(this.#path(mark));
  }

  /**
   * Removes all but the newest files that the log has recorded, and returns the index of the oldest one left. Later
   * files are kept, because they were just received and Raft may be about to record them.
   */
  purge(recorded: readonly SnapshotMark[]): number {
    const found = this.#list();
    const kept = found
      .filter((file) => isAmong(recorded, file))
      .slice(-Math.max(1, this.#options.keep ?? snapshotsKeptDefault));
    const newest = kept.at(-1)?.index ?? 0;
    for (const file of found) if (file.index <= newest && !kept.includes(file)) this.#options.files.remove(file.path);
    return kept[0]?.index ?? 0;
  }

  #decode(file: string): MemberState {
    return this.#options.format.decode(snapshotSource(this.#options.files, file));
  }
  #path(mark: { readonly term: number; readonly index: number }): string {
    return path.join(this.#options.directory, snapshotName(mark, this.#options.format.extension));
  }
}

function isAmong(marks: readonly SnapshotMark[], { index, term }: SnapshotFile): boolean {
  return marks.some((mark) => mark.index === index && mark.term === term);
}

export function snapshotName(mark: { readonly term: number; readonly index: number }, extension = 'db'): string {
  const hex = (number: number): string => number.toString(16).padStart(16, '0');
  return `${hex(mark.term)}-${hex(mark.index)}.${extension}`;
}

export function snapshotSource(files: FileSystem, file: string): SnapshotSource {
  return {
    name: file,
    size: files.size(file),
    read: (position, length, scratch) => files.read(file, position, length, scratch),
  };
}
