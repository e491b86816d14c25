/**
 * A checkpoint's objects are the file NAME.jsonl.gz. Its first line is the header. Each other line is an array of a key
 * and its value in Base64. gzip's checksum detects a damaged or truncated file.
 */
import { createReadStream } from 'node:fs';
import { mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { advice, coxswain } from '../../../base/advice.ts';
import { errorMessage, ignoreErrno } from '../../../base/errors.ts';
import { isTemporaryName, replaceFile } from '../../../base/files/replace-file.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { checkpointExtension, checkpointNames } from './checkpoint-names.ts';
import { type CheckpointStorage, type SavedObjects, unknownCheckpointError } from './checkpoint-storage.ts';
import type { ObjectStore, StoreEntry } from './object-store.ts';

const formatName = 'coxswain-checkpoint';
const formatVersion = 4;

interface Header extends Omit<SavedObjects, 'entries'> {
  readonly format: string;
  readonly version: number;
}

function* encodeLines({ entries, ...summary }: SavedObjects): Generator<string> {
  const header: Header = { ...summary, format: formatName, version: formatVersion };
  yield `${JSON.stringify(header)}\n`;
  for (const entry of entries.values()) yield `${JSON.stringify([entry.key, entry.encode().toString('base64')])}\n`;
}

async function* readLines(file: string): AsyncGenerator<string> {
  const input = createGunzip();
  // An error of either stream also reaches the reader of the lines.
  pipeline(createReadStream(file), input).catch(() => undefined);
  const lines = createInterface({ input });
  try {
    yield* lines;
  } finally {
    lines.on('error', () => undefined).close();
    input.destroy();
  }
}

async function readHeader(file: string): Promise<Header> {
  for await (const line of readLines(file)) {
    const header = JSON.parse(line) as Header;
    if (header.format === formatName) return header;
  }
  throw new Error('it has no header');
}

/**
 * A rollback leaves alone what a checkpoint has no record of. Format 3 lacks the containers' own files, the memory
 * volumes and the node's other data. Formats 1 and 2 also lack the time, the image names, and all volumes but those of
 * the default StorageClass. Format 1 kept the pods running.
 */
async function upgradeHeader(header: Header, file: string): Promise<Header> {
  switch (header.version) {
    case formatVersion:
      return header;
    case 3:
      return { ...header, hasEmptyDirs: true };
    case 2:
    case 1:
      return {
        ...header,
        restartPods: header.version === 2,
        hasEmptyDirs: false,
        takenAtMs: (await stat(file)).mtimeMs,
      };
    default:
      throw new Error(`it has format ${header.version}, which needs a later release of Coxswain`);
  }
}

async function readObjects(file: string, store: Pick<ObjectStore, 'decode'>): Promise<SavedObjects> {
  const header = await upgradeHeader(await readHeader(file), file);
  const entries = new Map<string, StoreEntry>();
  for await (const line of readLines(file)) {
    if (line.startsWith('{')) continue;
    const [key, value] = JSON.parse(line) as [string, string];
    entries.set(key, store.decode(key, Buffer.from(value, 'base64')));
  }
  return { ...header, entries };
}

/** Checkpoints on the first node's disk. Only one process may use the directory. */
export class CheckpointFiles implements CheckpointStorage {
  readonly #directory: string;
  /** A suite returns to the same checkpoint again and again. */
  #lastUsed: { readonly name: string; readonly saved: SavedObjects } | undefined;
  constructor(directory: string) {
    this.#directory = directory;
  }

  #path(name: string): string {
    return path.join(this.#directory, name + checkpointExtension);
  }

  async #listFiles(): Promise<readonly string[]> {
    return (await readdir(this.#directory).catch(ignoreErrno('ENOENT'))) ?? [];
  }

  async listNames(): Promise<readonly string[]> {
    return checkpointNames(await this.#listFiles());
  }

  async #require(name: string): Promise<void> {
    const names = await this.listNames();
    if (!names.includes(name)) throw unknownCheckpointError(name, names);
  }

  async save(name: string, saved: SavedObjects): Promise<void> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    for (const leftover of (await this.#listFiles()).filter(isTemporaryName)) {
      await rm(path.join(this.#directory, leftover));
    }
    await replaceFile(
      this.#path(name),
      (handle) => pipeline(encodeLines(saved), createGzip({ level: 1 }), (compressed) => writeFile(handle, compressed)),
      { mode: 0o600 },
    );
    this.#lastUsed = { name, saved };
  }

  async load(name: string, store: Pick<ObjectStore, 'decode'>): Promise<SavedObjects> {
    await this.#require(name);
    if (this.#lastUsed?.name === name) return this.#lastUsed.saved;
    const saved = await readObjects(this.#path(name), store).catch((cause: unknown) => {
      const message = `the checkpoint "${name}" cannot be read: ${errorMessage(cause)}`;
      throw new ClusterError('bad-file', message, advice`take a new checkpoint, or run ${coxswain('reset')}`, {
        cause,
      });
    });
    this.#lastUsed = { name, saved };
    return saved;
  }

  async remove(name: string): Promise<void> {
    await this.#require(name);
    await rm(this.#path(name));
    this.#lastUsed = undefined;
  }

  async listVolumesIds(): Promise<readonly string[]> {
    const volumesIds: string[] = [];
    for (const name of await this.listNames()) {
      const header = await readHeader(this.#path(name)).catch(ignoreErrno('Z_DATA_ERROR', 'Z_BUF_ERROR'));
      if (header !== undefined) volumesIds.push(header.volumesId);
    }
    return volumesIds;
  }
}
