import { appendFileSync, existsSync, readFileSync } from 'node:fs';

export interface Entry {
  readonly group: string;
  readonly name: string;
  readonly build: string;
  readonly result: 'ok' | 'equivalent' | 'not reached' | 'FAILED' | 'listed';
  /** The disks from which this case has booted a node, or the names of a group's cases. */
  readonly details: readonly string[];
}

/** The results of all runs that have used a directory, one line for each. */
export class Ledger {
  readonly #file: string;
  readonly #entries: Entry[];
  constructor(file: string) {
    this.#file = file;
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
    this.#entries = lines.map((line) => JSON.parse(line) as Entry);
  }

  add(entry: Entry): void {
    this.#entries.push(entry);
    appendFileSync(this.#file, `${JSON.stringify(entry)}\n`);
  }

  find(group: string, name: string): Entry | undefined {
    return this.#entries.findLast((entry) => entry.group === group && entry.name === name);
  }

  /** Whether a case of this group has booted a node from this disk, and passed. */
  hasPassed(group: string, disk: string): boolean {
    return this.#entries.some(
      (entry) => entry.group === group && entry.result === 'ok' && entry.details.includes(disk),
    );
  }
}
