import type { JsonObject } from '../../../base/json.ts';
import type { Faults } from '../faults/faults.ts';

/** With `textLengthMax`, this limits a log to a few tens of megabytes. */
const entriesMax = 10_000;
const textLengthMax = 512;

const truncate = (text: string): string => Buffer.from(text.slice(0, textLengthMax)).toString();

/** Keeps the latest completed requests of selected users. */
export class RequestLog {
  readonly #faults: Faults;
  readonly #logs = new Map<string, { readonly entries: JsonObject[]; readonly stop: () => void }>();
  constructor(faults: Faults) {
    this.#faults = faults;
  }

  /** Starts an empty log for a user. */
  start(user: string): void {
    this.stop(user);
    const entries: JsonObject[] = [];
    const stop = this.#faults.onRequest(({ user: sender, verb, path }, result) => {
      if (sender !== user) return;
      void result.then(({ error, unchanged }) => {
        const failure = error && { error: { status: error.status, message: truncate(error.message) } };
        if (entries.push({ verb, path: truncate(path), unchanged, ...failure }) > entriesMax) entries.shift();
      });
    });
    this.#logs.set(user, { entries, stop });
  }

  entries(user: string): readonly JsonObject[] | undefined {
    return this.#logs.get(user)?.entries;
  }

  /** Returns false if the user has no log. */
  stop(user: string): boolean {
    this.#logs.get(user)?.stop();
    return this.#logs.delete(user);
  }
}
