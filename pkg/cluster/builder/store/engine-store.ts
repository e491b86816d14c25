import { randomUUID } from 'node:crypto';
import { statSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { syncDirectory } from '../../../base/files/replace-file.ts';
import { currentBootId, listDirectory } from '../../host/proc.ts';
import { removePath } from '../../host/removal.ts';
import { contentStore } from '../../images/store/cluster-images.ts';
import { textFormat } from '../../model/state/formats.ts';
import { StoredFile } from '../../model/state/stored-file.ts';

/** `identity` has the inode and the change time of `origin`, which no copy of the store can keep. */
const originFile = 'origin';
const identityFile = new StoredFile('identity', textFormat);
const sizeFile = new StoredFile<number>('bytes', { decode: (text) => Number(text) || 0, encode: String });
/** Such a file exists while the store has data that may not be on the disk yet. */
const unsyncedPrefix = 'unsynced-';

/** The build cache and the base images of one engine at a time. Only the holder of its lock changes it. */
export class EngineStore {
  readonly directory: string;
  /** The /var/lib of dockerd and its containerd. */
  readonly data: string;
  readonly containerdRoot: string;
  readonly blobs: string;
  constructor(directory: string) {
    this.directory = directory;
    this.data = path.join(directory, 'engine');
    this.containerdRoot = path.join(this.data, 'containerd');
    this.blobs = path.join(this.containerdRoot, contentStore);
  }

  /** The size after the last trim. */
  get bytes(): number {
    return sizeFile.read(this.directory) ?? 0;
  }

  get usedMs(): number {
    return statSync(this.directory, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  }

  recordBytes(bytes: number): Promise<void> {
    // Losing this costs less than a sync after each build.
    return writeFile(sizeFile.pathIn(this.directory), String(bytes));
  }

  #identity(): string {
    const stats = statSync(path.join(this.directory, originFile), { bigint: true, throwIfNoEntry: false });
    return `${stats?.ino}-${stats?.ctimeNs}`;
  }

  /** Whether the last engine has written all of its files to the disk. */
  get isSynced(): boolean {
    return !listDirectory(this.directory).some((name) => name.startsWith(unsyncedPrefix));
  }

  /** Prepares the store for an engine. Call the result when that has ended, and the file system was synced since. */
  async open(bootId: string = currentBootId()): Promise<() => Promise<void>> {
    const markers = listDirectory(this.directory).filter((name) => name.startsWith(unsyncedPrefix));
    // BuildKit does not sync its files, so a power cut can leave them empty.
    const hasLostPower = markers.some((name) => !name.startsWith(unsyncedPrefix + bootId));
    // A copy, as a CI system restores it, may lack the owners of files and the marks of deleted ones.
    const isOriginal = identityFile.read(this.directory) === this.#identity();
    if (hasLostPower || !isOriginal) {
      await this.remove();
      await mkdir(this.directory, { recursive: true });
      await writeFile(path.join(this.directory, originFile), '');
    }
    await mkdir(this.blobs, { recursive: true });
    const marker = path.join(this.directory, `${unsyncedPrefix}${bootId}-${randomUUID()}`);
    await writeFile(marker, '');
    await syncDirectory(this.directory);
    await identityFile.write(this.directory, this.#identity());
    await Promise.all(markers.map((name) => rm(path.join(this.directory, name), { force: true })));
    return () => rm(marker, { force: true });
  }

  /** After an interruption, `open` removes the rest. */
  async remove(): Promise<void> {
    await identityFile.remove(this.directory);
    await removePath(this.directory);
  }
}
