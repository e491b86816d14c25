import path from 'node:path';
import type { Clock } from '../../base/clock.ts';

/** The disk operations that the log needs. Paths are used as given on the command line. */
export interface AuditDisk {
  /** Appends to the file, and creates it, readable by its owner only, when it is missing. */
  append(file: string, bytes: Buffer): Promise<void>;
  /** Returns 0 for a missing file. */
  size(file: string): Promise<number>;
  rename(from: string, to: string): Promise<void>;
  remove(file: string): Promise<void>;
  /** Returns the names in the directory; none when it is missing. */
  names(directory: string): Promise<readonly string[]>;
  makeDirectory(directory: string): Promise<void>;
  /** Compresses a file to file.gz and removes the original. */
  compress(file: string): Promise<void>;
  /** Writes to standard output, for the path "-". */
  print(bytes: Buffer): Promise<void>;
}

export interface RotationOptions {
  readonly file: string;
  /** 0: no limit of size. */
  readonly bytesMax: number;
  /** 0: all backups are kept. */
  readonly backupsMax: number;
  /** 0: no limit of age. */
  readonly ageMsMax: number;
  readonly compress: boolean;
}

/**
 * A log file with rotation: a full audit.log is renamed to audit-2026-03-01T12-00-00.000.log, and the oldest backups
 * are removed. Writes run one after another.
 */
export class RotatingFile {
  readonly #options: RotationOptions;
  readonly #disk: AuditDisk;
  readonly #clock: Clock;
  #tail: Promise<void> = Promise.resolve();
  /** The file size in bytes; undefined until the first write has read it from disk. */
  #size: number | undefined;
  constructor(options: RotationOptions, disk: AuditDisk, clock: Clock) {
    this.#options = options;
    this.#disk = disk;
    this.#clock = clock;
  }

  /** Creates the file if it is missing. Rejects when it cannot be written. */
  async open(): Promise<void> {
    if (this.#options.file !== '-') await this.write(Buffer.alloc(0));
  }

  /** Resolves when the bytes have been written; rejects when that fails. */
  write(bytes: Buffer): Promise<void> {
    const done = this.#tail.then(() => this.#write(bytes));
    this.#tail = done.catch(() => undefined);
    return done;
  }

  async #write(bytes: Buffer): Promise<void> {
    const { file, bytesMax } = this.#options;
    if (file === '-') return this.#disk.print(bytes);
    if (this.#size === undefined) {
      await this.#disk.makeDirectory(path.dirname(file));
      this.#size = await this.#disk.size(file);
    }
    if (bytesMax > 0 && bytes.length > 0 && this.#size > 0 && this.#size + bytes.length > bytesMax)
      await this.#rotate();
    await this.#disk.append(file, bytes);
    this.#size += bytes.length;
  }

  async #rotate(): Promise<void> {
    const { file, compress } = this.#options;
    const { dir, name, ext } = path.parse(file);
    const aside = path.join(
      dir,
      `${name}-${new Date(this.#clock.nowMs()).toISOString().slice(0, -1).replaceAll(':', '-')}${ext}`,
    );
    await this.#disk.rename(file, aside);
    this.#size = 0;
    if (compress) await this.#disk.compress(aside);
    await this.#clean();
  }

  async #clean(): Promise<void> {
    const { file, backupsMax, ageMsMax } = this.#options;
    const { dir, name, ext } = path.parse(file);
    const backups = (await this.#disk.names(dir))
      .flatMap((entry) => {
        const plain = entry.endsWith('.gz') ? entry.slice(0, -3) : entry;
        const stamp =
          plain.startsWith(`${name}-`) && plain.endsWith(ext)
            ? timeOf(plain.slice(name.length + 1, plain.length - ext.length))
            : undefined;
        return stamp === undefined ? [] : [{ entry, stamp }];
      })
      .sort((a, b) => b.stamp - a.stamp);
    const oldestMs = ageMsMax === 0 ? Number.NEGATIVE_INFINITY : this.#clock.nowMs() - ageMsMax;
    for (const [i, { entry, stamp }] of backups.entries()) {
      if ((backupsMax > 0 && i >= backupsMax) || stamp < oldestMs) await this.#disk.remove(path.join(dir, entry));
    }
  }

  /** Resolves when all writes have finished. */
  async close(): Promise<void> {
    await this.#tail;
  }
}

function timeOf(stamp: string): number | undefined {
  const match = /^(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d\.\d{3})$/.exec(stamp);
  return match === null ? undefined : Date.parse(`${match[1]}T${match[2]}:${match[3]}:${match[4]}Z`);
}
