import { controllerOf } from '../../../api/meta/accessors.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode } from '../../../client/client-error.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { workloadOf } from '../owners.ts';

const tolerated = 0.5;

/** The pods of one controller, of which half may be unavailable at a time. */
export class ReplicaGroup {
  readonly #wanted: number;
  #running: number;
  #taken = 0;
  constructor(pods: readonly Pod[], wanted: number) {
    this.#wanted = wanted;
    this.#running = pods.filter(({ status }) => status.phase !== 'Pending').length;
  }

  /** Whether enough pods remain without this one. A pending pod serves no traffic and may always be evicted. */
  canSpare({ status }: Pod): boolean {
    if (status.phase === 'Pending') return true;
    const maxUnavailable = Math.floor(this.#wanted * tolerated);
    return (
      this.#running > this.#wanted - maxUnavailable ||
      (maxUnavailable === 0 && this.#taken === 0 && this.#running === this.#wanted)
    );
  }

  /** Counts a pod as unavailable. */
  take({ status }: Pod): void {
    if (status.phase === 'Pending') return;
    this.#running--;
    this.#taken++;
  }
}

/** Groups pods by controller. Pods without one are omitted, because nothing would replace them. */
export function groupPods(pods: readonly Pod[]): readonly (readonly Pod[])[] {
  const groups = new Map<string, Pod[]>();
  for (const pod of pods) {
    const uid = controllerOf(pod)?.uid;
    if (uid === undefined) continue;
    const group = groups.get(uid) ?? [];
    group.push(pod);
    groups.set(uid, group);
  }
  return [...groups.values()];
}

/** Returns the desired replica count of a group's controller, or the current number of pods if it has none. */
export async function wantedReplicas(client: ApiClient, pods: readonly Pod[], signal: AbortSignal): Promise<number> {
  const [first] = pods;
  const controller = first === undefined ? undefined : controllerOf(first);
  const resource = controller === undefined ? undefined : workloadOf(controller);
  if (controller === undefined || resource === undefined) return pods.length;
  try {
    const { spec, status } = (await client.get(
      resource,
      { namespace: first?.metadata.namespace, name: controller.name },
      { signal },
    )) as ApiObject & {
      readonly spec?: { readonly replicas?: number };
      readonly status?: { readonly numberReady?: number };
    };
    return (controller.kind === 'DaemonSet' ? status?.numberReady : spec?.replicas) ?? pods.length;
  } catch (err) {
    if (hasCode(err, 'notFound')) return pods.length;
    throw err;
  }
}
