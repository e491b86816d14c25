import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** A snapshot in wire format. `group_snapshot_id` is empty if it is not part of a group. */
export interface Snapshot {
  readonly size_bytes: number;
  readonly snapshot_id: string;
  readonly source_volume_id: string;
  readonly creation_time: { readonly seconds: number };
  readonly ready_to_use: boolean;
  readonly group_snapshot_id: string;
}

/**
 * Snapshots of directory volumes: a copy plus a metadata file. Creation and deletion are idempotent, as CSI requires.
 */
export class SnapshotDirectories {
  readonly #volumes: string;
  readonly #snapshots: string;
  constructor(directory: string) {
    this.#volumes = directory;
    this.#snapshots = path.join(directory, 'snapshots');
    mkdirSync(this.#snapshots, { recursive: true });
  }

  #file(id: string): string {
    return path.join(this.#snapshots, `${id}.json`);
  }

  take(id: string, volume: string, group = ''): Snapshot {
    const known = this.get(id);
    if (known !== undefined) return known;
    const directory = path.join(this.#volumes, volume);
    if (!existsSync(directory)) throw new Error(`there is no volume ${volume}`);
    cpSync(directory, path.join(this.#snapshots, id), { recursive: true });
    const snapshot: Snapshot = {
      size_bytes: 2 ** 30,
      snapshot_id: id,
      source_volume_id: volume,
      creation_time: { seconds: Math.floor(Date.now() / 1000) },
      ready_to_use: true,
      group_snapshot_id: group,
    };
    writeFileSync(`${this.#file(id)}.new`, JSON.stringify(snapshot));
    renameSync(`${this.#file(id)}.new`, this.#file(id));
    return snapshot;
  }

  get(id: string): Snapshot | undefined {
    return existsSync(this.#file(id)) ? (JSON.parse(readFileSync(this.#file(id), 'utf8')) as Snapshot) : undefined;
  }

  list(): readonly Snapshot[] {
    return readdirSync(this.#snapshots)
      .filter((name) => name.endsWith('.json'))
      .map((name) => this.get(name.slice(0, -'.json'.length)))
      .filter((snapshot) => snapshot !== undefined);
  }

  remove(id: string): void {
    rmSync(this.#file(id), { force: true });
    rmSync(path.join(this.#snapshots, id), { recursive: true, force: true });
  }

  /** Creates a volume, with the content of a snapshot if one is given. */
  makeVolume(volume: string, snapshot?: string): void {
    const directory = path.join(this.#volumes, volume);
    if (existsSync(directory)) return;
    if (snapshot === undefined) mkdirSync(directory);
    else cpSync(path.join(this.#snapshots, snapshot), directory, { recursive: true });
  }
}
