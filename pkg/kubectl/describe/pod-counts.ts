import { controllerOf } from '../../api/meta/accessors.ts';
import { formatSelector, requirementsOfSelector } from '../../api/selectors/label-selector.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { LabelSelector, ObjectMeta } from '../../generated/types/meta-v1.ts';
import type { Server } from '../server/server.ts';
import { itemsOf } from '../server/object.ts';

/** Formats a selector as a query parameter. An empty selector gives an empty string. */
export function selectorQuery(selector: LabelSelector | undefined): string {
  return formatSelector(requirementsOfSelector(selector) ?? []);
}

/** Returns pod counts in the form `1 Running / 0 Waiting / 0 Succeeded / 0 Failed`. */
export async function podCounts(server: Server, owner: ObjectMeta, labelSelector: string): Promise<string> {
  const location = { kind: await server.kind('pods'), namespace: owner.namespace };
  const pods = itemsOf<Pod>(await server.list(location, { labelSelector }));
  const own = pods.filter((pod) => controllerOf(pod)?.uid === owner.uid);
  const count = (phase: string): number => own.filter(({ status }) => status.phase === phase).length;
  return `${count('Running')} Running / ${count('Pending')} Waiting / ${count('Succeeded')} Succeeded / ${count('Failed')} Failed`;
}
