import { errorMessage } from '../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import { sameJson } from '../../base/same-json.ts';
import { keyOf } from '../../client/resource.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ClusterView } from './cluster-view.ts';
import { autoscalerOf, isTarget, type Owners } from './owners.ts';
import type { Recommender } from './recommender/recommender.ts';
import type { VerticalPodAutoscaler } from './types.ts';
import type { Updater } from './updater/updater.ts';

export interface AutoscalerDependencies extends ServiceDependencies {
  readonly view: ClusterView;
  readonly owners: Owners;
  readonly recommender: Recommender;
  readonly updater: Updater;
  readonly intervalMs: number;
}

/** Sample new pods early, because a user may be waiting for the first recommendation. */
const firstMs = 15_000;

/**
 * Syncs each namespace with autoscalers on every interval, and immediately when one is created or changed. Other
 * namespaces cost nothing.
 */
export class Autoscaler implements Runnable {
  readonly name = 'vertical pod autoscaler';
  readonly #deps: AutoscalerDependencies;
  readonly #queue: WorkQueue;
  constructor(deps: AutoscalerDependencies) {
    this.#deps = deps;
    this.#queue = new WorkQueue({ name: this.name, clock: deps.clock, logger: deps.logger, workers: 4 });
  }

  async run(signal: AbortSignal): Promise<void> {
    const { view, recommender } = this.#deps;
    try {
      await view.waitForSync(signal);
    } catch (err) {
      if (signal.aborted) return;
      throw err;
    }
    view.autoscalers.onChange(({ kind, object, previous }) => {
      if (kind === 'deleted') recommender.forget(keyOf(object));
      // Status updates come from this controller and need no sync.
      else if (kind === 'added' || !sameJson(previous.spec, object.spec))
        this.#queue.add(object.metadata.namespace ?? '');
    });
    await this.#queue.run((namespace, stop) => this.#round(namespace, stop), signal);
  }

  async #round(namespace: string, signal: AbortSignal): Promise<{ readonly requeueAfterMs: number } | void> {
    const { view, updater, recommender, intervalMs, logger } = this.#deps;
    const autoscalers = view.autoscalers.list(namespace);
    if (autoscalers.length === 0) return;
    const rows = await this.#assign(namespace, autoscalers, signal);
    // Replacement pods get the recommendation that the webhook has, which is from an earlier round.
    for (const { autoscaler, pods } of rows.filter(({ isFirst }) => isFirst))
      await updater.update(autoscaler, pods, view.boundsIn(namespace), signal).catch((err: unknown) => {
        signal.throwIfAborted();
        logger.warn({ autoscaler: keyOf(autoscaler), cause: errorMessage(err) }, 'failed to update pods');
      });
    const isComplete = await recommender.recommend(namespace, rows, signal);
    return { requeueAfterMs: isComplete ? intervalMs : Math.min(intervalMs, firstMs) };
  }

  /**
   * Finds the pods of each autoscaler. If several have the same target, all recommend but only the first updates pods.
   */
  async #assign(namespace: string, autoscalers: readonly VerticalPodAutoscaler[], signal: AbortSignal) {
    const rows = autoscalers.map((autoscaler) => ({ autoscaler, pods: [] as Pod[], isFirst: false }));
    for (const pod of this.#deps.view.podsIn(namespace)) {
      const owner = await this.#deps.owners.topOf(pod, namespace, { signal });
      if (owner === undefined) continue;
      const first = autoscalerOf(autoscalers, owner);
      for (const row of rows) {
        const { targetRef } = row.autoscaler.spec;
        if (targetRef === undefined || !isTarget(targetRef, owner)) continue;
        row.pods.push(pod);
        row.isFirst = row.autoscaler === first;
      }
    }
    return rows;
  }
}
