import { errorMessage } from '../../../pkg/base/errors.ts';
import type { Row, SideRequest } from './contracts.ts';

/** If it resolves with a number, those seconds count instead of its own duration. */
export type Work = () => Promise<unknown>;

export interface Peer {
  readonly name: string;
  readonly work: Work;
}

export async function secondsOf(work: Work): Promise<number> {
  const startMs = performance.now();
  const result = await work();
  return typeof result === 'number' ? result : (performance.now() - startMs) / 1000;
}

/** Times the selected rows. A row's ID is the name of its group, a slash, and its own name. */
export class Recorder {
  readonly #request: Pick<SideRequest, 'only' | 'scale'>;
  readonly #emit: (row: Row) => void;
  readonly #signal: AbortSignal;
  constructor(request: Pick<SideRequest, 'only' | 'scale'>, emit: (row: Row) => void, signal: AbortSignal) {
    this.#request = request;
    this.#emit = emit;
    this.#signal = signal;
  }

  sized(usual: number): number {
    return Math.ceil(usual * this.#request.scale);
  }

  /** Returns whether any selected row may have an ID that starts with `prefix`. */
  selectsAnyOf(prefix: string): boolean {
    return this.#isSelected(prefix) || this.#request.only.some((wanted) => wanted.startsWith(prefix));
  }

  #isSelected(id: string): boolean {
    const { only } = this.#request;
    return only.length === 0 || only.some((wanted) => id.startsWith(wanted));
  }

  /** Measures a row if it is selected. After a failure, the next row still runs. */
  async row(id: string, title: string, work: Work, peer?: Peer): Promise<void> {
    if (this.#isSelected(id)) await this.guarded(id, title, () => this.step(id, title, work, peer));
  }

  /** Like `row`, for work that later rows depend on. It always runs, and throws if it fails. Returns its seconds. */
  async step(id: string, title: string, work: Work, peer?: Peer): Promise<number> {
    this.#signal.throwIfAborted();
    const seconds = await secondsOf(work);
    if (!this.#isSelected(id)) return seconds;
    const timing = peer && { name: peer.name, seconds: await secondsOf(peer.work) };
    this.#emit({ id, title, seconds, ...(timing && { peer: timing }) });
    return seconds;
  }

  /** Reports a failure of `work` as a row. */
  async guarded(id: string, title: string, work: Work): Promise<void> {
    try {
      await work();
    } catch (err) {
      this.#signal.throwIfAborted();
      this.#emit({ id, title, error: errorMessage(err) });
    }
  }
}
