import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import { aborted, linkSignal, type LinkedSignal } from '../../base/signals.ts';
import type { Informer } from '../../client/informer.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import { parseResourceSamples } from './resource-samples.ts';
import type { UsageStore } from './usage-store.ts';

/** Returns the text of a kubelet's /metrics/resource. All requests to a node share one signal. */
export type ReadKubelet = (node: Node, signal: AbortSignal) => Promise<string>;

export interface ScraperOptions extends ServiceDependencies {
  readonly nodes: Informer<Node>;
  readonly store: UsageStore;
  readonly read: ReadKubelet;
  readonly resolutionMs: number;
}

/**
 * The delay after a sample that leaves some usage unknown. A rate needs two samples, and users are waiting for the
 * first result.
 */
const soonMs = { node: 2_000, pods: 5_000 };
/** One failed scrape is tolerated. After two, the data is stale and must not drive autoscaling. */
const failuresMax = 2;
/** A node whose usage is still unknown after this many scrapes does not delay the start any longer. */
const startScrapesMax = 3;

/** Scrapes every node's kubelet at a fixed interval. */
export class Scraper implements Runnable {
  readonly name = 'scraper';
  readonly #options: ScraperOptions;
  readonly #running = new Map<string, LinkedSignal>();
  /** The nodes that the start still waits for. Undefined afterwards. */
  #awaited: Set<string> | undefined = new Set();
  /** Undefined until a kubelet has responded. */
  #lastSuccessMs: number | undefined;
  constructor(options: ScraperOptions) {
    this.#options = options;
  }

  /**
   * Returns undefined if a kubelet responded within the last three intervals. At the start, it also needs the usage of
   * every reachable node, because the request that started this server is waiting for it.
   */
  health(): string | undefined {
    const { clock, resolutionMs } = this.#options;
    if (this.#lastSuccessMs === undefined || this.#awaited !== undefined) return 'no metrics to serve';
    return clock.monotonicMs() - this.#lastSuccessMs > 3 * resolutionMs
      ? 'no kubelet has responded for three intervals'
      : undefined;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { nodes, store } = this.#options;
    nodes.onChange(({ kind, object }) => {
      const name = object.metadata.name;
      if (kind === 'deleted') {
        this.#running.get(name)?.abort(new Error('the node was deleted'));
        this.#running.delete(name);
        store.remove(name);
        this.#stopAwaiting(name);
      } else if (!this.#running.has(name) && !signal.aborted) {
        const link = linkSignal(signal);
        this.#running.set(name, link);
        this.#awaited?.add(name);
        void this.#follow(name, link.signal).finally(() => link.unlink());
      }
    });
    await aborted(signal);
  }

  #stopAwaiting(name: string): void {
    this.#awaited?.delete(name);
    if (this.#awaited?.size === 0) this.#awaited = undefined;
  }

  async #follow(name: string, signal: AbortSignal): Promise<void> {
    const { nodes, store, clock, logger, resolutionMs } = this.#options;
    let failures = 0;
    for (let scrapes = 1; !signal.aborted; scrapes++) {
      const node = nodes.get(name);
      if (node === undefined) return;
      try {
        const text = await this.#options.read(node, signal);
        if (signal.aborted) return;
        store.add(name, parseResourceSamples(text, clock.nowMs()));
        this.#lastSuccessMs = clock.monotonicMs();
        failures = 0;
      } catch (err) {
        if (signal.aborted) return;
        // Log once, because a node that is down tends to stay down.
        if (failures === 0) logger.warn({ node: name, err: errorMessage(err) }, 'failed to scrape kubelet');
        if (++failures === failuresMax) store.remove(name);
      }
      const missing = store.node(name) === undefined ? 'node' : store.isWhole(name) ? undefined : 'pods';
      if (missing !== 'node' || failures > 0 || scrapes >= startScrapesMax) this.#stopAwaiting(name);
      const pauseMs = failures > 0 || missing === undefined ? resolutionMs : soonMs[missing];
      await sleep(clock, Math.min(pauseMs, resolutionMs), { signal }).catch(() => undefined);
    }
  }
}
