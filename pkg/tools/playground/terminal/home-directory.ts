import { attempt } from '../../../base/errors.ts';
import type { Volume } from '../../../libraries/simulator/files.ts';
import type { HomeStorage } from './host.ts';

function parseFiles(text: string | undefined): Volume {
  const entries = attempt(() => Object.entries(JSON.parse(text ?? '{}') as Record<string, unknown>)) ?? [];
  return new Map(entries.filter((entry): entry is [string, string] => typeof entry[1] === 'string'));
}

/** Copies the differences between `base` and `changed` into `target`, and reports whether there were any. */
function applyChanges(base: Volume, changed: Volume, target: Volume): boolean {
  const names = [...new Set([...base.keys(), ...changed.keys()])].filter(
    (name) => base.get(name) !== changed.get(name),
  );
  for (const name of names) {
    const text = changed.get(name);
    if (text === undefined) target.delete(name);
    else target.set(name, text);
  }
  return names.length > 0;
}

/** The files in `$HOME`. They are stored as a JSON object that maps paths to contents. */
export class HomeDirectory {
  readonly volume: Volume = new Map();
  readonly #storage: HomeStorage;
  #synced: Volume = new Map();

  constructor(storage: HomeStorage) {
    this.#storage = storage;
    this.sync();
  }

  /** Saves local changes and loads those of other tabs, file by file. Throws if the storage is full. */
  sync(): void {
    const stored = parseFiles(this.#storage.load());
    if (applyChanges(this.#synced, this.volume, stored)) this.#storage.save(JSON.stringify(Object.fromEntries(stored)));
    applyChanges(new Map(this.volume), stored, this.volume);
    this.#synced = stored;
  }
}
