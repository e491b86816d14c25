import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { StartupMeter } from './meter.ts';

/** `create` is a named cluster, and `up` is the cluster of `make up`. */
export type StartCommand = 'create' | 'up';

/**
 * A temporary cluster of one built checkout. Each checkout has its own cache, because a cache holds only one build. A
 * host's first cluster gets an empty one.
 */
export class MeasuredCluster {
  /** /tmp is often another file system than the cache, which would then be copied instead of linked. */
  readonly directory = mkdtempSync('/var/tmp/startup-');
  readonly meter: StartupMeter;
  readonly kubeconfig: string;
  readonly #checkout: string;
  readonly #cache: string;
  readonly #isNamed: boolean;
  constructor(checkout: string, command: StartCommand, isFirstOfHost: boolean) {
    this.#checkout = checkout;
    this.#cache = path.resolve(isFirstOfHost ? this.directory : checkout, '.cache');
    this.#isNamed = command === 'create';
    const stateDirectory = path.join(this.directory, this.#isNamed ? 'coxswain/clusters/bench' : '.coxswain');
    this.kubeconfig = path.join(stateDirectory, 'kubeconfig');
    this.meter = new StartupMeter(stateDirectory);
  }

  async #run(words: readonly string[], isMeasured = false): Promise<void> {
    const command = [path.resolve(this.#checkout, 'dist/coxswain/start.cjs'), ...words];
    const env = {
      ...process.env,
      XDG_STATE_HOME: this.directory,
      XDG_CACHE_HOME: this.#cache,
      KUBECONFIG: path.join(this.directory, 'config'),
    };
    const [program, args] = isMeasured
      ? ['sh', this.meter.measured([process.execPath, ...command])]
      : [process.execPath, command];
    await promisify(execFile)(program, args, { cwd: this.directory, env });
  }

  /** Resolves with the administrator's client when the command has returned. */
  async create(flags: readonly string[]): Promise<ApiClient> {
    await this.#run([...(this.#isNamed ? ['create', 'bench'] : ['cluster', 'up']), ...flags], true);
    const dependencies = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
    return connectClient(loadKubeconfig(this.kubeconfig), dependencies);
  }

  /** Builds the images unless the cache has them. */
  async warmCache(): Promise<void> {
    await this.#run(['cluster', 'images']);
  }

  async save(file: string): Promise<void> {
    await this.#run(this.#isNamed ? ['save', 'bench', file] : ['cluster', 'save', file]);
  }

  async delete(): Promise<void> {
    await this.#run(this.#isNamed ? ['delete', 'bench'] : ['cluster', 'down']);
  }

  async close(): Promise<void> {
    // A cluster that failed to start has deleted itself.
    await this.delete().catch(() => undefined);
    this.meter.close();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
