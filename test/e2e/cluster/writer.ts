import { setTimeout as delay } from 'node:timers/promises';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { kubeconfig } from './cluster.ts';

const writeMs = 2_000;
const configMaps = '/api/v1/namespaces/default/configmaps';

/** Creates ConfigMaps until it is stopped, and records which were acknowledged. */
export class Writer {
  readonly #client = connectClient(loadKubeconfig(kubeconfig), {
    clock: new SystemClock(),
    random: new SystemRandom(),
    logger: silentLogger,
  });
  readonly #label: string;
  readonly #acknowledged: string[] = [];
  #lastMs = 0;
  #stopped = false;
  readonly #done: Promise<void>;
  constructor(label: string) {
    this.#label = label;
    this.#done = this.#write();
  }

  async #write(): Promise<void> {
    for (let n = 0; !this.#stopped; n++) {
      const name = `${this.#label}-${n}`;
      const metadata = { name, labels: { writer: this.#label } };
      const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata };
      try {
        await this.#client.raw('POST', configMaps, body, { deadlineMs: writeMs });
        this.#acknowledged.push(name);
        this.#lastMs = performance.now();
      } catch {
        // The write was not acknowledged, so it may or may not exist.
      }
      await delay(20);
    }
  }

  /** Returns the milliseconds until the next write is acknowledged. */
  async nextMs(timeoutMs: number): Promise<number> {
    const fromMs = performance.now();
    while (this.#lastMs < fromMs) {
      if (performance.now() - fromMs > timeoutMs) throw new Error(`no write was acknowledged within ${timeoutMs} ms`);
      await delay(5);
    }
    return this.#lastMs - fromMs;
  }

  /** Names of acknowledged objects that the API does not have. */
  async missing(): Promise<readonly string[]> {
    const path = `${configMaps}?labelSelector=writer%3D${this.#label}`;
    const { items } = await this.#client.raw<{
      readonly items: readonly { readonly metadata: { readonly name: string } }[];
    }>('GET', path, undefined, { deadlineMs: 30_000 });
    const present = new Set(items.map(({ metadata }) => metadata.name));
    return this.#acknowledged.filter((name) => !present.has(name));
  }

  get count(): number {
    return this.#acknowledged.length;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#done;
  }
  close(): void {
    this.#client.close();
  }
}
