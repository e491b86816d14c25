/**
 * The disk operations of a member. node-file-system.ts implements them; the simulation has a disk that loses and tears
 * unsynced writes.
 *
 * The following are durable: a `sync`ed write, with all earlier writes to the same file; a file's name, once
 * `syncDirectory` of its directory has returned; and `truncate`, when it returns. After a crash, any part of an
 * unsynced write may be on disk.
 *
 * An Error with `code` ENOSPC means that the disk is full and earlier writes are intact; the caller may retry later.
 * Any other error is fatal for the file, even if a later call succeeds.
 */
export interface FileSystem {
  /** Returns the names in a directory, unordered; none if it does not exist. Throws when it cannot be read. */
  list(directory: string): readonly string[];
  /** Throws if this cannot be determined, for example without search permission on the directory. */
  exists(path: string): boolean;
  size(path: string): number;
  /**
   * Returns the whole file, or `length` bytes from `position`, fewer at its end. The result may use the memory of
   * `scratch`, which must be large enough.
   */
  read(path: string, position?: number, length?: number, scratch?: Buffer): Buffer;
  /** Creates the directory and its parents, if they do not exist. */
  makeDirectory(path: string): void;
  /** Removes the file, if it exists. */
  remove(path: string): void;
  rename(from: string, to: string): void;
  truncate(path: string, size: number): void;
  syncDirectory(path: string): void;
  /** Opens an existing file for latency-critical log writes. Other I/O does not delay them. */
  openLog(path: string): WalFile;
  /** Creates an empty file for sequential writes. */
  create(path: string): BulkFile;
  /**
   * Creates or replaces a file of `size` zero bytes. Its content is durable on return, but its name is not. Leaves no
   * file behind on failure.
   */
  prepare(path: string, size: number): Promise<void>;
  close(): Promise<void>;
}

export interface WalFile {
  /**
   * Writes `bytes`, which must not change afterwards, and syncs the file if `sync` is set. Calls are executed in order.
   * Returns undefined when it is done already. Errors reject or are thrown synchronously.
   */
  write(bytes: Buffer, position: number, sync: boolean): Promise<void> | undefined;
  close(): void;
}

export interface BulkFile {
  append(bytes: Buffer): Promise<void>;
  sync(): Promise<void>;
  close(): Promise<void>;
}

/** Returns true for the error of a full disk. */
export function isDiskFull(cause: unknown): boolean {
  return cause instanceof Error && (cause as NodeJS.ErrnoException).code === 'ENOSPC';
}
