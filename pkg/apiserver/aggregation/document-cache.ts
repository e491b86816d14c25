import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Logger } from '../../base/log.ts';
import type { Aggregator } from './aggregator.ts';
import type { Registration } from './api-service.ts';

const refreshMs = 60_000;
const retryMs = 1_000;

type Source = Pick<Aggregator, 'revision' | 'fetchShared' | 'remote'>;

interface Entry {
  readonly registration: Registration;
  readonly revision: number;
  /** When the document is fetched again; never while a fetch is under way. */
  dueMs: number;
  document: Promise<JsonObject | undefined>;
}

/**
 * Caches the OpenAPI documents of aggregated servers. A document is fetched again after a minute, or a second after a
 * failure; clients get the last result meanwhile. They wait only for the first fetch after a change of discovery.
 */
export class DocumentCache {
  readonly #source: Source;
  readonly #deps: { readonly logger: Logger; readonly clock: Clock };
  readonly #entries = new Map<string, Entry>();
  constructor(source: Source, deps: { readonly logger: Logger; readonly clock: Clock }) {
    this.#source = source;
    this.#deps = deps;
  }

  get(registration: Registration, path: string): Promise<JsonObject | undefined> {
    const key = `${registration.name} ${path}`;
    const { revision } = this.#source;
    const known = this.#entries.get(key);
    if (known?.revision === revision) {
      if (this.#deps.clock.monotonicMs() >= known.dueMs) void this.#fetch(known, path);
      return known.document;
    }
    for (const [
      other,
      {
        registration: { group, version },
      },
    ] of this.#entries)
      if (this.#source.remote(group, version) === undefined) this.#entries.delete(other);
    const entry: Entry = { registration, revision, dueMs: 0, document: known?.document ?? Promise.resolve(undefined) };
    entry.document = this.#fetch(entry, path);
    this.#entries.set(key, entry);
    return entry.document;
  }

  /** Never rejects: after a failure the last document stays. */
  async #fetch(entry: Entry, path: string): Promise<JsonObject | undefined> {
    const { clock, logger } = this.#deps;
    const last = entry.document;
    entry.dueMs = Infinity;
    try {
      const document = await this.#source.fetchShared(entry.registration, path);
      entry.document = Promise.resolve(document);
      entry.dueMs = clock.monotonicMs() + refreshMs;
      return document;
    } catch (err) {
      logger.debug(
        { apiService: entry.registration.name, path, cause: errorMessage(err) },
        'fetching an OpenAPI document failed',
      );
      entry.dueMs = clock.monotonicMs() + retryMs;
      return last;
    }
  }
}
