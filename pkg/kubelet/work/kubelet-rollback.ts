import { type Clock, sleep } from '../../base/clock.ts';
import type { PodBoots } from '../checkpoint/pod-boots.ts';
import { formatPod } from '../contracts/labels.ts';
import type { BootPlan, KubeletCalls, PendingBoot } from '../contracts/rollback-calls.ts';
import type { PressureWatch } from '../eviction/pressure-watch.ts';
import type { NodeAgent } from '../node/node-agent.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import { graceSecondsOf } from '../runtime/container-killer.ts';
import type { ClaimDirectories } from '../volumes/claim-directories.ts';
import type { ApiSession } from './api-session.ts';
import type { PodRecords } from './pod-records.ts';
import type { PodWorkers } from './pod-workers.ts';
import type { StartRetries } from './start-retries.ts';

const pollMs = 5;
/** How long to wait until one more pod has been cleared. */
const clearMsMax = 60_000;

export interface KubeletRollbackDeps {
  readonly clock: Clock;
  readonly nodeName: string;
  readonly session: Pick<ApiSession, 'catchUp'>;
  readonly workers: Pick<PodWorkers, 'hold' | 'clear' | 'release'>;
  readonly pressures: Pick<PressureWatch, 'pressure' | 'look'>;
  readonly agent: Pick<NodeAgent, 'reportSoon'>;
  readonly records: PodRecords;
  readonly cache: Pick<RuntimeCache, 'refresh'>;
  readonly boots: PodBoots;
  readonly startRetries: StartRetries;
  readonly claimDirectories: Pick<ClaimDirectories, 'settled'>;
}

/** The kubelet's part in a rollback. */
export class KubeletRollback implements KubeletCalls {
  readonly #deps: KubeletRollbackDeps;
  #isHolding = false;
  constructor(deps: KubeletRollbackDeps) {
    this.#deps = deps;
  }

  async holdStarts(): Promise<void> {
    await this.#catchUp();
    this.#isHolding = true;
    this.#deps.workers.hold();
    await this.#deps.claimDirectories.settled();
  }

  async clearPods(uids: readonly string[], losingSandbox: readonly string[]): Promise<void> {
    const { workers, boots } = this.#deps;
    for (const uid of uids) workers.clear(uid, losingSandbox.includes(uid) ? 'new sandbox requested' : 'requested');
    for (const uid of uids) {
      await this.#waitUntilCleared(uid, clearMsMax);
      boots.rewind(uid);
    }
  }

  async shutDownPods(uids: readonly string[], directory: string): Promise<void> {
    const { workers, records, cache, boots } = this.#deps;
    for (const { uid, pod } of uids.flatMap((each) => records.get(each) ?? [])) {
      await boots.prepareSave(pod, await cache.refresh(uid), directory);
    }
    for (const uid of uids) workers.clear(uid, 'shutdown requested');
    for (const uid of uids) {
      const graceSeconds = graceSecondsOf({ pod: records.get(uid)?.pod }, undefined);
      await this.#waitUntilCleared(uid, graceSeconds * 1000 + clearMsMax);
    }
  }

  async #waitUntilCleared(uid: string, timeoutMs: number): Promise<void> {
    const { records, clock, nodeName } = this.#deps;
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    for (let record = records.get(uid); record?.restart !== undefined; record = records.get(uid)) {
      if (record.restart === 'cleared') return;
      if (record.restart === 'shutdown requested') this.#deps.boots.throwIfFailed(uid);
      if (clock.monotonicMs() > deadlineMs) {
        throw new Error(`the kubelet of ${nodeName} cannot remove the containers of ${formatPod(record.pod)}`);
      }
      await sleep(clock, pollMs);
    }
  }

  async releaseStarts(plan: BootPlan): Promise<void> {
    await this.#deps.boots.begin(plan);
    this.#deps.startRetries.select(plan.retriedPods);
    await this.#release();
  }

  async isRetrying(): Promise<boolean> {
    return this.#deps.startRetries.isRetrying();
  }

  async listPendingBoots(awaitsAll: boolean): Promise<readonly PendingBoot[]> {
    return this.#deps.boots.listPending(awaitsAll);
  }

  async finishBoots(): Promise<void> {
    this.#deps.boots.end('finished');
  }

  /** Call this when the rollback has finished or died. It never rejects. */
  async end(): Promise<void> {
    this.#deps.startRetries.select([]);
    this.#deps.boots.end('abandoned');
    if (this.#isHolding) await this.#release().catch(() => undefined);
  }

  async #release(): Promise<void> {
    try {
      // A watch that is behind would start a pod that the rollback has deleted.
      await this.#catchUp();
      await this.#updatePressure();
    } finally {
      this.#isHolding = false;
      this.#deps.workers.release();
    }
  }

  /** A test may have filled the disk or the memory, and a node under pressure would reject the returning pods. */
  async #updatePressure(): Promise<void> {
    const { pressures, agent } = this.#deps;
    if (!Object.values(pressures.pressure).includes(true)) return;
    if ((await pressures.look()).isNews) agent.reportSoon();
  }

  async #catchUp(): Promise<void> {
    const { session, nodeName } = this.#deps;
    await session.catchUp().catch((cause: unknown) => {
      throw new Error(`the kubelet of ${nodeName} cannot reach the API server`, { cause });
    });
  }
}
