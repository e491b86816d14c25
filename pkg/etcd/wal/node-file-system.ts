import {
  closeSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
} from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { BulkFile, FileSystem, WalFile } from './file-system.ts';
import { LogWriter } from './log-writer.ts';

const zeroBytes = 256 * 1024;

/** The file system of Node. The log has a writer with its own thread; bulk writes use Node's thread pool. */
export class NodeFileSystem implements FileSystem {
  readonly #log: LogWriter;
  readonly #syncs: boolean;
  /** `isAlone` as for LogWriter. With `syncs: false` (--unsafe-no-fsync), a loss of power can lose or corrupt data. */
  constructor(isAlone: () => boolean = () => true, { syncs = true }: { readonly syncs?: boolean } = {}) {
    this.#syncs = syncs;
    this.#log = new LogWriter(() => performance.now(), isAlone);
  }

  list(directory: string): readonly string[] {
    try {
      return readdirSync(directory);
    } catch (cause) {
      // Any other error must not look like an empty directory.
      if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return [];
      throw cause;
    }
  }
  exists(path: string): boolean {
    return statSync(path, { throwIfNoEntry: false }) !== undefined;
  }
  size(path: string): number {
    return statSync(path).size;
  }
  read(path: string, position?: number, length?: number, scratch?: Buffer): Buffer {
    if (position === undefined) return readFileSync(path);
    const fd = openSync(path, 'r');
    try {
      const wanted = Math.max(0, Math.min(length ?? Infinity, statSync(path).size - position));
      const bytes = scratch === undefined ? Buffer.allocUnsafeSlow(wanted) : scratch.subarray(0, wanted);
      let done = 0;
      while (done < bytes.length) {
        const count = readSync(fd, bytes, done, bytes.length - done, position + done);
        if (count === 0) break;
        done += count;
      }
      return bytes.subarray(0, done);
    } finally {
      closeSync(fd);
    }
  }
  makeDirectory(path: string): void {
    mkdirSync(path, { recursive: true, mode: 0o700 });
  }
  remove(path: string): void {
    rmSync(path, { force: true });
  }
  removeDirectory(path: string): void {
    rmSync(path, { force: true, recursive: true });
  }
  rename(from: string, to: string): void {
    renameSync(from, to);
  }
  truncate(path: string, size: number): void {
    withFile(path, 'r+', (fd) => {
      ftruncateSync(fd, size);
      if (this.#syncs) fsyncSync(fd);
    });
  }
  syncDirectory(path: string): void {
    // Windows cannot sync a directory; NTFS journals its entries.
    if (this.#syncs && process.platform !== 'win32') withFile(path, 'r', fsyncSync);
  }
  openLog(path: string): WalFile {
    const fd = openSync(path, 'r+');
    return {
      write: (bytes, position, sync) => this.#log.write(fd, bytes, position, sync && this.#syncs),
      close: () => closeSync(fd),
    };
  }
  create(path: string): BulkFile {
    const opened = open(path, 'w', 0o600);
    opened.catch(() => undefined);
    return {
      append: async (bytes) => (await opened).writeFile(bytes),
      sync: async () => {
        const file = await opened;
        if (this.#syncs) await file.sync();
      },
      close: async () => {
        await opened.then(
          (file) => file.close(),
          () => undefined,
        );
      },
    };
  }
  /** Writes in slices in the shared thread pool, so that it does not delay appends. */
  async prepare(path: string, size: number): Promise<void> {
    // Check the free space first, because filling the disk would harm other processes that use it.
    const { bavail, bsize } = statfsSync(dirname(path));
    if (bavail * bsize < size)
      throw Object.assign(
        new Error(
          `ENOSPC: no space left on device: ${bavail * bsize} bytes are free and ${size} are needed, '${path}'`,
        ),
        { code: 'ENOSPC' },
      );
    const file = this.create(path);
    try {
      const zeros = Buffer.alloc(Math.min(zeroBytes, size));
      for (let left = size; left > 0; left -= zeros.length)
        await file.append(zeros.subarray(0, Math.min(left, zeros.length)));
      await file.sync();
      await file.close();
    } catch (cause) {
      await file.close().catch(() => undefined);
      await rm(path, { force: true });
      throw cause;
    }
  }
  async close(): Promise<void> {
    await this.#log.close();
  }
}

function withFile(path: string, flags: string, work: (fd: number) => void): void {
  const fd = openSync(path, flags);
  try {
    work(fd);
  } finally {
    closeSync(fd);
  }
}
