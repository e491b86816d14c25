import type { Clock } from '../base/clock.ts';
import type { ApiObject } from '../client/resource.ts';

/** Unobserved writes expire, because resource versions go back when a server is restored from a backup. */
const expiryMs = 300_000;

/** The part of an informer that exposes its revision. */
export interface Observed {
  readonly resourceVersion: string;
}

interface Written {
  readonly versions: Map<Observed, bigint>;
  atMs: number;
}

/**
 * Tracks updates that a controller has made but not yet observed in its informers. Until then the cache is stale, and a
 * sync would repeat the work. Creations and deletions use `Expectations` instead.
 *
 *   note(a, jobs, {version 7}); jobs are at 6   -> not seen
 *   jobs are at 7, or later                     -> seen
 */
export class OwnWrites {
  readonly #clock: Clock;
  readonly #byKey = new Map<string, Written>();
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** `written` is the server's response. */
  note(key: string, informer: Observed, written: ApiObject): void {
    const entry = this.#byKey.get(key) ?? { versions: new Map<Observed, bigint>(), atMs: 0 };
    const version = versionOf(written.metadata);
    if (version > (entry.versions.get(informer) ?? 0n)) entry.versions.set(informer, version);
    entry.atMs = this.#clock.monotonicMs();
    this.#byKey.set(key, entry);
  }

  areSeen(key: string): boolean {
    const entry = this.#byKey.get(key);
    if (entry === undefined) return true;
    const isBehind = [...entry.versions].some(([informer, version]) => versionOf(informer) < version);
    if (isBehind && this.#clock.monotonicMs() - entry.atMs <= expiryMs) return false;
    this.#byKey.delete(key);
    return true;
  }

  forget(key: string): void {
    this.#byKey.delete(key);
  }
}

/** Kubernetes resource versions are decimal numbers and can be compared. Any other value counts as the oldest. */
function versionOf({ resourceVersion = '' }: { readonly resourceVersion?: string | undefined }): bigint {
  return /^\d+$/.test(resourceVersion) ? BigInt(resourceVersion) : 0n;
}
