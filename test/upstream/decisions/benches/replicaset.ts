import { leastWorkFirst, podsToDelete } from '../../../../pkg/controller/pod-ranking.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { sorted } from '../compare.ts';
import { comparison, type Bench } from '../comparison.ts';

interface Deletion {
  readonly pods: readonly Pod[];
  readonly podsOfOtherReplicaSets?: readonly Pod[];
  readonly count: number;
  readonly now: string;
}

const nameOf = ({ metadata }: Pod): string => metadata.name ?? '';

/** Pods of equal rank may be deleted in any order. Our sort is stable, so the input uses upstream's order. */
function inOrderOf(names: readonly string[], pods: readonly Pod[]): readonly Pod[] {
  const place = (pod: Pod): number => (names.includes(nameOf(pod)) ? names.indexOf(nameOf(pod)) : names.length);
  return [...pods].sort((a, b) => place(a) - place(b));
}

export const comparisons: Bench['comparisons'] = {
  'replicaset.delete': comparison(
    ({ pods, podsOfOtherReplicaSets = [], count, now }: Deletion, out: readonly string[] | null) => {
      const related = [...pods, ...podsOfOtherReplicaSets];
      const deleted = podsToDelete(inOrderOf(out ?? [], pods), related, count, Date.parse(now));
      return { deleted: [sorted(deleted.map(nameOf)), sorted(out ?? [])] };
    },
  ),
  'pods.active': comparison(({ pods }: { readonly pods: readonly Pod[] }, out: readonly string[]) => ({
    order: [[...inOrderOf(out, pods)].sort(leastWorkFirst).map(nameOf), out],
  })),
};
