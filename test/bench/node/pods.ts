import { SystemClock } from '../../../pkg/base/clock.ts';
import { createLogger } from '../../../pkg/base/create-logger.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { Informer } from '../../../pkg/client/informer.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { pods } from '../../../pkg/client/resources.ts';
import type { Pod } from '../../../pkg/generated/types/core-v1.ts';

const namespace = 'default';
const waitMsMax = 180_000;

/** Pods that the benchmark binds to a node directly, without the scheduler. */
export class BenchPods {
  readonly #client: ApiClient;
  readonly #informer: Informer<Pod>;
  readonly #stop = new AbortController();
  readonly #node: string;
  readonly #image: string;
  readonly #waiting = new Set<() => void>();
  constructor(kubeconfig: string, node: string, image: string) {
    const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: createLogger('bench', 'error') };
    this.#node = node;
    this.#image = image;
    this.#client = connectClient(loadKubeconfig(kubeconfig), deps);
    this.#informer = new Informer(this.#client, pods, { namespace, labelSelector: 'app=bench-node' }, deps);
    this.#informer.onChange(() => {
      for (const check of [...this.#waiting]) check();
    });
    void this.#informer.run(this.#stop.signal);
  }

  get(name: string): Pod | undefined {
    return this.#informer.get(`${namespace}/${name}`);
  }

  async create(name: string): Promise<void> {
    await this.#informer.waitForSync();
    await this.#client.create(pods, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace, labels: { app: 'bench-node' } },
      spec: {
        schedulerName: 'bench-node',
        terminationGracePeriodSeconds: 0,
        containers: [
          { name: 'main', image: this.#image, imagePullPolicy: 'IfNotPresent', command: ['sleep', '1000000'] },
        ],
      },
    });
  }

  /** Binds the pod, and returns the time until its status is Running. */
  async start(name: string): Promise<number> {
    const startMs = performance.now();
    const binding = {
      apiVersion: 'v1',
      kind: 'Binding',
      metadata: { name },
      target: { kind: 'Node', name: this.#node },
    };
    const running = this.#until(`${name} runs`, () => this.get(name)?.status?.phase === 'Running');
    await this.#client.createSubresource(pods, { namespace, name }, 'binding', binding);
    await running;
    return performance.now() - startMs;
  }

  async delete(names: readonly string[]): Promise<void> {
    await Promise.all(names.map(async (name) => this.#client.delete(pods, { namespace, name })));
    await this.#until('the pods are gone', () => names.every((name) => this.get(name) === undefined));
  }

  async #until(what: string, isTrue: () => boolean): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      const end = (settle: () => void): void => {
        clearTimeout(timer);
        this.#waiting.delete(check);
        settle();
      };
      const check = (): void => {
        if (isTrue()) end(resolve);
      };
      const timer = setTimeout(
        () => end(() => reject(new Error(`timed out after ${waitMsMax / 1000} s waiting for: ${what}`))),
        waitMsMax,
      );
      this.#waiting.add(check);
      check();
    });
  }

  close(): void {
    this.#stop.abort(new Error('the benchmark ends'));
    this.#client.close();
  }
}
