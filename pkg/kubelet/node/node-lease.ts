import { formatMicroTime } from '../../api/meta/time.ts';
import { Backoff } from '../../base/backoff.ts';
import { type Clock, sleep } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import type { Random } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { hasCode } from '../../client/client-error.ts';
import { leases } from '../../client/resources.ts';
import type { Lease } from '../../generated/types/coordination-v1.ts';

export const nodeLeaseNamespace = 'kube-node-lease';
/** Jitter prevents all nodes from reconnecting to a restarted server at once. */
const retries = { baseMs: 1000, factor: 2, maxMs: 5000, jitter: 0.4 };
const unregisteredMs = 100;

/** Renews the node's Lease every quarter of its duration: the heartbeat that the node controller monitors. */
export class NodeLease implements Runnable {
  readonly name = 'node lease';
  readonly #client: ApiClient;
  readonly #node: { readonly name: string; readonly uid: () => string };
  readonly #seconds: number;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #backoff: Backoff;
  /** The last written Lease. If undefined, it is read before the next renewal. */
  #last: Lease | undefined;
  constructor(
    client: ApiClient,
    node: { readonly name: string; readonly uid: () => string },
    leaseSeconds: number,
    deps: { readonly clock: Clock; readonly random: Random; readonly logger: Logger },
  ) {
    this.#client = client;
    this.#node = node;
    this.#seconds = leaseSeconds;
    this.#clock = deps.clock;
    this.#logger = deps.logger;
    this.#backoff = new Backoff(retries, deps.random);
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      // The Lease is owned by the Node, which must exist first.
      if (this.#node.uid() === '') {
        await sleep(this.#clock, unregisteredMs, { signal }).catch(() => undefined);
        continue;
      }
      let delayMs = (this.#seconds * 1000) / 4;
      try {
        this.#last = await this.#renew(signal);
        this.#backoff.reset();
      } catch (err) {
        // The cached Lease may still be current after a network error, but not after a conflict.
        if (!hasCode(err, 'unavailable')) this.#last = undefined;
        delayMs = this.#backoff.nextMs();
        if (!signal.aborted) this.#logger.debug({ cause: errorMessage(err) }, 'failed to renew node lease');
      }
      await sleep(relaxed(this.#clock), delayMs, { signal }).catch(() => undefined);
    }
  }

  async #renew(signal: AbortSignal): Promise<Lease> {
    const name = this.#node.name;
    const renewTime = formatMicroTime(this.#clock.nowMs());
    const spec = { holderIdentity: name, leaseDurationSeconds: this.#seconds, renewTime };
    const options = { signal, deadlineMs: 10_000 };
    try {
      const current = this.#last ?? (await this.#client.get(leases, { namespace: nodeLeaseNamespace, name }, options));
      return await this.#client.update(leases, { ...current, spec: { ...current.spec, ...spec } }, options);
    } catch (err) {
      if (!hasCode(err, 'notFound')) throw err;
      const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name, uid: this.#node.uid() }];
      return this.#client.create(
        leases,
        {
          apiVersion: 'coordination.k8s.io/v1',
          kind: 'Lease',
          metadata: { name, namespace: nodeLeaseNamespace, ownerReferences },
          spec,
        },
        options,
      );
    }
  }
}
