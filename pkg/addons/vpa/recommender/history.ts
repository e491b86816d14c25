import { sha256 } from '../../../base/digest.ts';
import { ownerReference } from '../../../api/meta/accessors.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { ServiceDependencies } from '../../../base/lifecycle.ts';
import type { ApiClient, RequestOptions } from '../../../client/api-client.ts';
import { hasCode } from '../../../client/client-error.ts';
import { derivedName } from '../../../client/derived-name.ts';
import { tryEach } from '../../../client/try-each.ts';
import { checkpoints, type VerticalPodAutoscaler } from '../types.ts';
import { ContainerUsage } from './container-usage.ts';

interface HistoryDependencies extends ServiceDependencies {
  readonly client: ApiClient;
}

/** The usage of an autoscaler's containers by name, with one checkpoint for each. */
export class History {
  readonly containers = new Map<string, ContainerUsage>();
  readonly #deps: HistoryDependencies;
  readonly #saved = new Map<string, number>();
  constructor(deps: HistoryDependencies) {
    this.#deps = deps;
  }

  /** Loads the checkpoints. A corrupt one is reported, and its container's history starts over. */
  static async load(
    { metadata: { name, namespace, uid } }: VerticalPodAutoscaler,
    deps: HistoryDependencies,
    options: RequestOptions,
  ): Promise<History> {
    const history = new History(deps);
    const { items } = await deps.client.list(checkpoints, { namespace }, options);
    for (const { metadata, spec, status } of items) {
      const { containerName } = spec;
      const owner = metadata.ownerReferences?.[0];
      if (spec.vpaObjectName !== name || containerName === undefined || (owner !== undefined && owner.uid !== uid))
        continue;
      try {
        history.containers.set(containerName, ContainerUsage.restore(status, deps.clock.nowMs()));
      } catch (err) {
        deps.logger.warn(
          { checkpoint: `${namespace}/${metadata.name}`, cause: errorMessage(err) },
          "failed to read checkpoint; resetting the container's history",
        );
      }
    }
    for (const [container, { samples }] of history.containers) history.#saved.set(container, samples);
    return history;
  }

  get isMeasured(): boolean {
    return [...this.containers.values()].some(({ samples }) => samples > 0);
  }

  usageOf(container: string): ContainerUsage {
    const usage = this.containers.get(container) ?? new ContainerUsage(this.#deps.clock.nowMs());
    this.containers.set(container, usage);
    return usage;
  }

  /** Saves the changed checkpoints. They are owned by the autoscaler and garbage collected with it. */
  async save(autoscaler: VerticalPodAutoscaler, options: RequestOptions): Promise<void> {
    const { client, clock } = this.#deps;
    const { apiVersion, kind, metadata } = autoscaler;
    const { name: vpaObjectName = '', namespace = '' } = metadata;
    await tryEach(this.containers, async ([containerName, usage]) => {
      if (usage.samples === (this.#saved.get(containerName) ?? 0)) return;
      const status = usage.save(clock.nowMs());
      const name = checkpointName(vpaObjectName, containerName);
      const body = [{ op: 'replace', path: '/status', value: status }];
      try {
        await client.patch(checkpoints, { namespace, name }, { type: 'json', body }, options);
      } catch (err) {
        if (!hasCode(err, 'notFound')) throw err;
        await client.create(
          checkpoints,
          {
            apiVersion: 'autoscaling.k8s.io/v1',
            kind: 'VerticalPodAutoscalerCheckpoint',
            metadata: { name, namespace, ownerReferences: [ownerReference(autoscaler, apiVersion, kind)] },
            spec: { containerName, vpaObjectName },
            status,
          } as never,
          options,
        );
      }
      this.#saved.set(containerName, usage.samples);
    });
  }
}

/** A name that would be too long is truncated, and made unique by a hash. */
function checkpointName(autoscaler: string, container: string): string {
  const whole = `${autoscaler}-${container}`;
  if (derivedName(whole, '') === whole) return whole;
  return derivedName(autoscaler, `-${sha256(whole).toString('hex').slice(0, 10)}`);
}
