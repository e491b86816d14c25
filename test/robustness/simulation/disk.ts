import type { BulkFile, FileSystem, WalFile } from '../../../pkg/etcd/wal/file-system.ts';
import type { Life, World } from './world.ts';

const sectorBytes = 512;

interface Write {
  readonly position: number;
  readonly bytes: Buffer;
}

/** A file: its visible content, its durable content, and the unsynced writes between the two. */
interface SimFile {
  seen: Buffer;
  durable: Buffer;
  unsynced: Write[];
}

export interface DiskBehaviour {
  /** Writes fail with ENOSPC. */
  full: boolean;
  /** Additional time for each sync. */
  slowMs: number;
  /** The next sync fails with EIO. */
  failNextSync: boolean;
}

/** The disk of one member, which survives its processes. `crash` decides which unsynced writes remain. */
export class SimDisk {
  readonly #world: World;
  #files = new Map<string, SimFile>();
  /** The durable file names. */
  #durableNames = new Map<string, SimFile>();
  /** Renames, removals and new names since the directory was synced, in order. */
  #nameChanges: (readonly (readonly [name: string, file: SimFile | undefined])[])[] = [];
  #writer: Life | undefined;
  /** Set when an operation has failed. */
  refused = false;
  /** Data was corrupted or lost, so the member may refuse to start. */
  isDamaged = false;
  readonly behaviour: DiskBehaviour = { full: false, slowMs: 0, failNextSync: false };
  constructor(world: World) {
    this.#world = world;
  }

  /** Returns the file system for the process of `life`. Its pending operations end with the process. */
  mount(life: Life): FileSystem {
    return {
      list: (directory) =>
        [...this.#files.keys()]
          .filter((name) => name.startsWith(`${directory}/`) && !name.slice(directory.length + 1).includes('/'))
          .map((name) => name.slice(directory.length + 1)),
      exists: (path) => this.#files.has(path) || [...this.#files.keys()].some((name) => name.startsWith(`${path}/`)),
      size: (path) => this.#get(path).seen.length,
      read: (path, position = 0, length = Infinity) =>
        Buffer.from(this.#get(path).seen.subarray(position, position + length)),
      makeDirectory: () => undefined,
      remove: (path) => {
        this.#writes(life);
        if (this.#files.has(path)) this.#rename([[path, undefined]]);
      },
      rename: (from, to) => {
        this.#writes(life);
        // Atomic: after a crash the file has exactly one of the two names.
        this.#rename([
          [to, this.#get(from)],
          [from, undefined],
        ]);
      },
      truncate: (path, size) => {
        this.#writes(life);
        const file = this.#get(path);
        file.seen = Buffer.from(file.seen.subarray(0, size));
        file.durable = Buffer.from(file.seen);
        file.unsynced = [];
      },
      syncDirectory: () => this.#syncNames(),
      openLog: (path) => this.#open(this.#get(path), life),
      create: (path) => {
        this.#writes(life);
        return this.#bulk(this.#make(path), life);
      },
      prepare: async (path, size) => {
        await this.#wait(life, 2);
        if (this.behaviour.full) throw this.#noSpace();
        this.#writes(life);
        const file = this.#make(path);
        file.seen = Buffer.alloc(size);
        file.durable = Buffer.alloc(size);
      },
      close: () => Promise.resolve(),
    };
  }

  /**
   * Simulates a crash. The writes of a killed process survive in the kernel. A power failure loses or tears unsynced
   * writes.
   */
  crash(kind: 'process' | 'power'): void {
    if (kind === 'process') return;
    const kept = this.#world.int(0, this.#nameChanges.length + 1);
    for (const [name, file] of this.#nameChanges.slice(0, kept).flat()) setName(this.#durableNames, name, file);
    this.#nameChanges = [];
    this.#files = new Map(this.#durableNames);
    for (const file of new Set(this.#files.values())) this.#tear(file);
  }

  get paths(): readonly string[] {
    return [...this.#files.keys()].sort();
  }
  /** Flips a bit in a file, as a failing disk does, and returns the position. No process may be running. */
  damage(path: string): string {
    const file = this.#get(path);
    const written = file.seen.findLastIndex((byte) => byte !== 0) + 1;
    if (written === 0) return `nothing in ${path}`;
    const at = this.#world.chance(0.3) ? this.#world.int(0, Math.min(64, written)) : this.#world.int(0, written);
    file.seen[at] = (file.seen[at] as number) ^ (1 << this.#world.int(0, 8));
    file.durable = Buffer.from(file.seen);
    this.isDamaged = true;
    return `byte ${at} of ${written} of ${path}`;
  }
  /** Removes a file, or a directory as if it were not mounted. No process may be running. */
  lose(path: string): void {
    for (const names of [this.#files, this.#durableNames])
      for (const name of [...names.keys()]) if (name === path || name.startsWith(`${path}/`)) names.delete(name);
    this.isDamaged = true;
  }
  /** Deletes everything, as when the disk is replaced. */
  wipe(): void {
    this.#files = new Map();
    this.#durableNames = new Map();
    this.#nameChanges = [];
  }

  #tear(file: SimFile): void {
    const image = { bytes: Buffer.from(file.durable) };
    const mode = this.#world.int(0, 4);
    const upTo = mode === 0 ? 0 : mode === 1 ? file.unsynced.length : this.#world.int(0, file.unsynced.length + 1);
    file.unsynced.forEach((write, i) => {
      if (i < upTo) put(image, write.position, write.bytes);
      // Sectors of a write reach the disk in any order.
      else if (mode === 3) this.#tearWrite(image, write);
    });
    file.seen = image.bytes;
    file.durable = Buffer.from(image.bytes);
    file.unsynced = [];
  }
  #tearWrite(image: { bytes: Buffer }, write: Write): void {
    for (let at = 0; at < write.bytes.length;) {
      const length = Math.min(sectorBytes - ((write.position + at) % sectorBytes), write.bytes.length - at);
      if (this.#world.chance(0.5)) put(image, write.position + at, write.bytes.subarray(at, at + length));
      at += length;
    }
  }

  /** Asserts that only one process writes the files, from its first write until it exits. */
  #writes(life: Life): void {
    if (this.#writer !== life && this.#writer?.alive === true)
      this.#world.fail(
        'one-writer',
        `process ${life.number} of member ${life.owner} writes to its disk, and process ${this.#writer.number} still runs`,
      );
    this.#writer = life;
  }
  #get(path: string): SimFile {
    const file = this.#files.get(path);
    if (file === undefined) throw Object.assign(new Error(`ENOENT: no such file, '${path}'`), { code: 'ENOENT' });
    return file;
  }
  #make(path: string): SimFile {
    const file: SimFile = { seen: Buffer.alloc(0), durable: Buffer.alloc(0), unsynced: [] };
    this.#rename([[path, file]]);
    return file;
  }
  #rename(changes: readonly (readonly [name: string, file: SimFile | undefined])[]): void {
    for (const [name, file] of changes) setName(this.#files, name, file);
    this.#nameChanges.push(changes);
  }
  #syncNames(): void {
    for (const [name, file] of this.#nameChanges.flat()) setName(this.#durableNames, name, file);
    this.#nameChanges = [];
  }

  #open(file: SimFile, life: Life): WalFile {
    let last = Promise.resolve();
    let pendingCalls = 0;
    return {
      write: (bytes, position, sync) => {
        this.#writes(life);
        const write = { position, bytes: Buffer.from(bytes) };
        // As with the real file system, some writes complete synchronously.
        if (pendingCalls === 0 && this.behaviour.slowMs === 0 && this.#world.chance(0.5)) {
          this.#take(file, write);
          if (sync) this.#harden(file, file.unsynced.length);
          return undefined;
        }
        pendingCalls++;
        const done = last
          .then(async () => {
            this.#take(file, write);
            if (sync) await this.#sync(file, life);
          })
          .finally(() => {
            pendingCalls--;
          });
        last = done.catch(() => undefined);
        return done;
      },
      close: () => undefined,
    };
  }
  #take(file: SimFile, write: Write): void {
    if (this.behaviour.full && write.position + write.bytes.length > file.seen.length) throw this.#noSpace();
    const image = { bytes: file.seen };
    put(image, write.position, write.bytes);
    file.seen = image.bytes;
    file.unsynced.push(write);
  }
  async #sync(file: SimFile, life: Life): Promise<void> {
    const upTo = file.unsynced.length;
    await this.#wait(life, 0.3);
    this.#harden(file, upTo);
  }
  /** Makes the first `upTo` unsynced writes durable. */
  #harden(file: SimFile, upTo: number): void {
    if (this.behaviour.failNextSync) {
      this.behaviour.failNextSync = false;
      this.refused = true;
      throw Object.assign(new Error('EIO: i/o error, fsync'), { code: 'EIO' });
    }
    const image = { bytes: file.durable };
    for (const write of file.unsynced.splice(0, upTo)) put(image, write.position, write.bytes);
    file.durable = image.bytes;
  }
  #bulk(file: SimFile, life: Life): BulkFile {
    return {
      append: async (bytes) => {
        if (this.behaviour.full) throw this.#noSpace();
        this.#writes(life);
        const write = { position: file.seen.length, bytes: Buffer.from(bytes) };
        const image = { bytes: file.seen };
        put(image, write.position, write.bytes);
        file.seen = image.bytes;
        file.unsynced.push(write);
        await this.#wait(life, 0);
      },
      sync: () => this.#sync(file, life),
      close: () => Promise.resolve(),
    };
  }
  #noSpace(): Error {
    this.refused = true;
    return Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
  }
  #wait(life: Life, baseMs: number): Promise<void> {
    const delayMs =
      baseMs + this.#world.random.next() * (0.7 + baseMs) + this.behaviour.slowMs * this.#world.random.next();
    return new Promise((resolve) => {
      this.#world.after(delayMs, life, 'disk', resolve);
    });
  }
}

function setName(names: Map<string, SimFile>, name: string, file: SimFile | undefined): void {
  if (file === undefined) names.delete(name);
  else names.set(name, file);
}

/** Writes into the image, and enlarges it if necessary. */
function put(image: { bytes: Buffer }, position: number, bytes: Buffer): void {
  const end = position + bytes.length;
  if (end > image.bytes.length) {
    const larger = Buffer.alloc(end);
    image.bytes.copy(larger);
    image.bytes = larger;
  }
  bytes.copy(image.bytes, position);
}
