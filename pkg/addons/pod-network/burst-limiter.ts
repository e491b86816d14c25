import { type Runnable, runServices, type ServiceDependencies } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type { CommandRunner } from '../../base/iptables/iptables.ts';
import type { Attachments, BandwidthLimit } from './policy/cni-results.ts';

export interface BurstLimiterDependencies extends ServiceDependencies {
  readonly attachments: Attachments;
  /** Runs tc. */
  readonly run: CommandRunner;
}

const bitsPerByte = 8;
/** The burst allowed to a previously idle pod, in seconds of traffic at its rate limit. */
const burstSeconds = 0.1;
/** Ten packets, so that a connection with a low limit can still make progress. */
const burstBytesMin = 15_000;
/** The burst that runtimes request, which is the maximum that tc accepts. */
const burstBytesMax = 2 ** 32 / bitsPerByte;

export function burstBytes(bitsPerSecond: number): number {
  const wanted = Math.round((bitsPerSecond / bitsPerByte) * burstSeconds);
  return Math.min(Math.max(wanted, burstBytesMin), burstBytesMax);
}

/** The command for `tc -batch`; everything but the burst is as the plugin has set it. */
export function burstCommand({ device, bitsPerSecond }: BandwidthLimit): string {
  return `qdisc change dev ${device} root handle 1: tbf rate ${bitsPerSecond}bit burst ${burstBytes(bitsPerSecond)}b latency 25ms`;
}

/**
 * Enforces pod bandwidth limits from the first packet. Container runtimes have the CNI plugin allow a 512 MB burst,
 * which most pods never exhaust. This reduces the burst to a tenth of a second of traffic.
 */
export class BurstLimiter implements Runnable {
  readonly name = 'burst limiter';
  readonly #deps: BurstLimiterDependencies;
  /** Devices whose burst has already been reduced. */
  #limited: ReadonlySet<string> = new Set();
  constructor(deps: BurstLimiterDependencies) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { attachments, clock, logger } = this.#deps;
    const queue = new WorkQueue({ name: 'burst-limiter', clock, logger, workers: 1 });
    attachments.onChange(() => queue.add('sync'));
    const sync = { name: 'bursts', run: (stop: AbortSignal) => queue.run(() => this.#sync(), stop) };
    await runServices([attachments, sync], signal);
  }

  async #sync(): Promise<void> {
    const limits = this.#deps.attachments.list().flatMap((row) => row.limits);
    const fresh = limits.filter(({ device }) => !this.#limited.has(device));
    if (fresh.length > 0) {
      const commands = fresh.map((limit) => `${burstCommand(limit)}\n`).join('');
      const { code, stderr } = await this.#deps.run('tc', ['-force', '-batch', '-'], commands);
      // Results of pods that died in a reboot remain until the runtime removes them.
      const errors = stderr.split('\n').filter((line) => !/^$|^Cannot find device|^Command failed/.test(line));
      if (code !== 0 && errors.length > 0) throw new Error(`tc cannot limit bursts: ${errors.slice(0, 3).join(' ')}`);
      this.#deps.logger.debug({ limits: fresh }, 'limited the bursts of pods');
    }
    this.#limited = new Set(limits.map(({ device }) => device));
  }
}
