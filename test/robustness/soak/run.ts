import { appendFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SeededRandom, SystemRandom } from '../../../pkg/base/random.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { driver, eventually, kubeconfig } from '../../e2e/cluster/cluster.ts';
import { churnOnce, recoveryMs } from './churn.ts';
import { expendableNode, randomFaults, waitForRecovery } from './faults.ts';
import { Ledger } from './ledger.ts';
import { followsWorkloads, type Sample, sampleNode, trendFailures, trendsOf } from './samples.ts';
import { trendTable } from './trend.ts';
import { ledgerNames, verify, writeContinuously } from './writes.ts';

export interface SoakOptions {
  readonly minutes: number;
  readonly seed: number;
  readonly outputDirectory: string;
}

/** The share of the run in which every node has faults. */
const faultShare = 0.6;

/** Runs churn, writes, faults and sampling side by side, on the cluster of test/e2e/cluster/cluster.ts. */
export class Soak {
  readonly #options: SoakOptions;
  readonly #durationMs: number;
  readonly #startMs = performance.now();
  readonly #stop = new AbortController();
  readonly #ledger = new Ledger();
  readonly #samples: Sample[] = [];
  readonly #counts = { faults: 0, rounds: 0 };
  constructor(options: SoakOptions) {
    this.#options = options;
    this.#durationMs = options.minutes * 60_000;
  }

  /** Returns the failures, which are empty if the run has passed. */
  async run(): Promise<readonly string[]> {
    const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
    const client = connectClient(loadKubeconfig(kubeconfig), deps);
    const failures: string[] = [];
    const fail = (err: unknown): void => {
      failures.push(errorMessage(err));
      this.#print(`failed: ${errorMessage(err)}`);
      this.#stop.abort();
    };
    const timer = setTimeout(() => this.#stop.abort(), this.#durationMs);
    const writes = writeContinuously(client, this.#ledger, this.#stop.signal);
    await Promise.all([writes, this.#churn(), this.#injectFaults(), this.#sample()].map((task) => task.catch(fail)));
    clearTimeout(timer);
    const verifyAll = async (): Promise<void> => {
      for (const name of ledgerNames) await verify(client, this.#ledger, name);
    };
    await eventually('reading all objects back', verifyAll, () => true, recoveryMs).catch(fail);
    client.close();
    return this.#report(failures);
  }

  get #elapsedMs(): number {
    return performance.now() - this.#startMs;
  }

  #print(text: string): void {
    const seconds = Math.floor(this.#elapsedMs / 1000);
    process.stdout.write(`[${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}] ${text}\n`);
  }

  #pause(ms: number): Promise<void> {
    return delay(ms, undefined, { signal: this.#stop.signal }).catch(() => undefined);
  }

  async #churn(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      await churnOnce(this.#counts.rounds);
      this.#counts.rounds++;
      await this.#takeSamples(followsWorkloads);
    }
  }

  async #injectFaults(): Promise<void> {
    // In a long run, a component then has ten minutes between two kills, which resets its restart backoff.
    const pauseMs = Math.min(45_000, this.#durationMs / 50);
    for (const fault of randomFaults(new SeededRandom(this.#options.seed))) {
      if (fault.node !== expendableNode && this.#elapsedMs > this.#durationMs * faultShare) continue;
      await this.#pause(pauseMs);
      if (this.#stop.signal.aborted) return;
      this.#print(`${fault.title} (${this.#ledger.acknowledged} writes, ${this.#counts.rounds} churn rounds)`);
      await fault.inject();
      await waitForRecovery();
      this.#counts.faults++;
    }
  }

  async #sample(): Promise<void> {
    const intervalMs = Math.min(20_000, this.#durationMs / 60);
    while (!this.#stop.signal.aborted)
      await Promise.all([this.#pause(intervalMs), this.#takeSamples((sample) => !followsWorkloads(sample))]);
  }

  async #takeSamples(isWanted: (sample: Sample) => boolean): Promise<void> {
    const seconds = Math.round(this.#elapsedMs) / 1000;
    const taken = await Promise.all(driver.nodes().map((node) => sampleNode(node, seconds)));
    const wanted = taken.flat().filter(isWanted);
    this.#samples.push(...wanted);
    const lines = wanted.map((sample) => `${JSON.stringify(sample)}\n`);
    appendFileSync(path.join(this.#options.outputDirectory, 'samples.jsonl'), lines.join(''));
  }

  #report(errors: readonly string[]): readonly string[] {
    const trends = trendsOf(this.#samples);
    const counts = { writes: this.#ledger.acknowledged, ...this.#counts };
    const failures = [
      ...errors,
      ...this.#ledger.losses.map((loss) => `lost write: ${loss}`),
      ...trendFailures(trends),
      ...Object.entries(counts).flatMap(([name, count]) => (count === 0 ? [`no ${name} were completed`] : [])),
    ];
    process.stdout.write(trendTable(trends));
    this.#print(`${counts.writes} acknowledged writes, ${counts.faults} faults, ${counts.rounds} churn rounds`);
    const { minutes, seed, outputDirectory } = this.#options;
    const summary = JSON.stringify({ minutes, seed, ...counts, failures, trends }, undefined, 2);
    writeFileSync(path.join(outputDirectory, 'summary.json'), `${summary}\n`);
    return failures;
  }
}
