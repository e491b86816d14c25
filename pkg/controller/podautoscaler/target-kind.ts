import type { Clock } from '../../base/clock.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { servedKind, type ServedKind } from '../served-kind.ts';

interface KindReference {
  readonly apiVersion?: string | undefined;
  readonly kind: string;
}

const rememberedMs = 300_000;

/** Looks up the kind of the scale target. Throws if the API server does not serve it. */
export async function targetKind(
  client: ApiClient,
  reference: KindReference,
  signal: AbortSignal,
): Promise<ServedKind> {
  const found = await servedKind(client, reference, signal);
  const { apiVersion = '', kind } = reference;
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  if (found === undefined) throw new Error(`no matches for kind "${kind}" in group "${group}"`);
  return found;
}

/** Remembers the kinds that are served, so that a periodic sync needs no discovery. */
export class TargetKinds {
  readonly #client: ApiClient;
  readonly #clock: Clock;
  readonly #known = new Map<string, ServedKind>();
  #clearedAtMs = 0;
  constructor(client: ApiClient, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }

  async find(reference: KindReference, signal: AbortSignal): Promise<ServedKind> {
    if (this.#clock.monotonicMs() - this.#clearedAtMs > rememberedMs) {
      this.#known.clear();
      this.#clearedAtMs = this.#clock.monotonicMs();
    }
    const key = `${reference.apiVersion} ${reference.kind}`;
    const kind = this.#known.get(key) ?? (await targetKind(this.#client, reference, signal));
    this.#known.set(key, kind);
    return kind;
  }
}
