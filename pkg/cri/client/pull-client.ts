import type { ImageStatusResponse } from '../../generated/grpc/cri.ts';
import type { Clock } from '../../base/clock.ts';
import { containerdApi, containerdNamespace } from './containerd-api.ts';
import { CriChannel } from './cri-channel.ts';
import { isCriError } from './cri-error.ts';
import { readInfo } from './wire-shapes.ts';

const text = { type: 'string' };
const number = { type: 'int64' };
/** The part of containerd's own API that this client uses: `containerd.services.content.v1`. */
const content = {
  ListStatusesRequest: { fields: { filters: { ...text, rule: 'repeated', id: 1 } } },
  ListStatusesResponse: { fields: { statuses: { type: 'Status', rule: 'repeated', id: 1 } } },
  Status: { fields: { ref: { ...text, id: 3 }, offset: { ...number, id: 4 }, total: { ...number, id: 5 } } },
  Content: { methods: { ListStatuses: { requestType: 'ListStatusesRequest', responseType: 'ListStatusesResponse' } } },
};
const timeoutMs = 5_000;

export interface PulledBytes {
  readonly current: number;
  readonly total: number;
}

interface Part {
  readonly ref?: string;
  readonly offset?: number;
  readonly total?: number;
}

/**
 * Reports the progress of an image pull, for which CRI has no call. containerd lists its downloads for all pulls
 * together, and cri-docker reports progress in the verbose image status.
 */
export class PullClient {
  readonly #endpoint: string;
  readonly #clock: Clock;
  /** Opened on the first slow pull, because its message types use memory. */
  #content: CriChannel | undefined;
  #cri: CriChannel | undefined;
  /** Layers seen so far: containerd stops listing those that are complete. */
  readonly #parts = new Map<string, PulledBytes>();
  constructor(endpoint: string, clock: Clock) {
    this.#endpoint = endpoint;
    this.#clock = clock;
  }

  close(): void {
    this.#content?.close();
    this.#cri?.close();
  }

  /** Returns undefined if the runtime does not report it. */
  async progress(image: string): Promise<PulledBytes | undefined> {
    this.#content ??= new CriChannel(this.#endpoint, this.#clock, {
      ...containerdApi('content', content),
      metadata: containerdNamespace,
    });
    try {
      const { statuses } = await this.#content.call<{ readonly statuses: readonly Part[] }>(
        'Content',
        'ListStatuses',
        {},
        timeoutMs,
      );
      return this.#sum(statuses);
    } catch (err) {
      return isCriError(err, 'unimplemented') ? this.#ofStatus(image) : undefined;
    }
  }

  #sum(statuses: readonly Part[]): PulledBytes | undefined {
    if (statuses.length === 0) this.#parts.clear();
    for (const [ref, { total }] of this.#parts) this.#parts.set(ref, { current: total, total });
    for (const { ref = '', offset = 0, total = 0 } of statuses) this.#parts.set(ref, { current: offset, total });
    return this.#parts.size === 0 ? undefined : add([...this.#parts.values()]);
  }

  async #ofStatus(image: string): Promise<PulledBytes | undefined> {
    const request = { image: { image }, verbose: true };
    this.#cri ??= new CriChannel(this.#endpoint, this.#clock);
    const { info } = await this.#cri
      .call<ImageStatusResponse>('ImageService', 'ImageStatus', request, timeoutMs)
      .catch((): ImageStatusResponse => ({}));
    const [current, total] = ['current', 'total'].map((name) => readInfo(info?.['pull'], name));
    return typeof current === 'number' && typeof total === 'number' ? { current, total } : undefined;
  }
}

function add(parts: readonly PulledBytes[]): PulledBytes {
  return parts.reduce((sum, { current, total }) => ({ current: sum.current + current, total: sum.total + total }));
}
