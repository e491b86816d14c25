import { sleep } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../../base/lifecycle.ts';
import type { ImagePlaces } from '../store/cluster-images.ts';
import type { ImageUser } from './image-users.ts';
import { collectBuilds, readReplacedBuilds, type BuildHolder, type ReplacedBuild } from './replaced-builds.ts';

export interface BuildCollectorOptions {
  readonly places: ImagePlaces;
  /** Connects to all nodes of the cluster. */
  readonly connect: () => readonly (BuildHolder & Disposable)[];
  readonly listUsers: () => Promise<readonly ImageUser[]>;
}

const checkIntervalMs = 2_000;
const collectionIntervalMsMax = 60_000;

/**
 * Removes each replaced build when the last pod that needs it has gone. It runs for as long as the cluster does. While
 * the same containers keep running, it asks the API server less and less often.
 */
export class BuildCollector implements Runnable {
  readonly name = 'build collector';
  readonly #options: BuildCollectorOptions;
  readonly #deps: ServiceDependencies;
  /** The builds, and the nodes that run them, at the last check. */
  #situation = '';
  #intervalMs = checkIntervalMs;
  #nextCollectionMs = 0;
  constructor(options: BuildCollectorOptions, deps: ServiceDependencies) {
    this.#options = options;
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#deps;
    while (!signal.aborted) {
      const builds = readReplacedBuilds(this.#options.places.replaced);
      if (builds.length > 0) {
        // A node or the API server may be down for a long time.
        await this.#check(builds).catch((err: unknown) => {
          logger.debug({ cause: errorMessage(err) }, 'cannot remove replaced images');
        });
      }
      await sleep(clock, checkIntervalMs, { signal }).catch(() => undefined);
    }
  }

  async #check(builds: readonly ReplacedBuild[]): Promise<void> {
    const { places, connect, listUsers } = this.#options;
    using connections = new DisposableStack();
    const nodes = connect().map((node) => connections.use(node));
    const running = await Promise.all(nodes.map((node) => node.runningImages()));
    const situation = JSON.stringify(builds.map(({ id }) => [id, running.map((images) => images.has(id))]));
    const nowMs = this.#deps.clock.monotonicMs();
    if (situation !== this.#situation) this.#intervalMs = checkIntervalMs;
    else if (nowMs < this.#nextCollectionMs) return;
    this.#situation = situation;
    this.#nextCollectionMs = nowMs + this.#intervalMs;
    this.#intervalMs = Math.min(2 * this.#intervalMs, collectionIntervalMsMax);
    await collectBuilds(places, builds, nodes, await listUsers());
  }
}
