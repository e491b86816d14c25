import { surplusTerminated } from '../../../../pkg/controller/podgc/pod-gc-controller.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { sorted } from '../compare.ts';
import { comparison, type Bench } from '../comparison.ts';

export const comparisons: Bench['comparisons'] = {
  'podgc.terminated': comparison(
    ({ pods, threshold }: { readonly pods: readonly Pod[]; readonly threshold: number }, out: readonly string[]) => ({
      deleted: [sorted(surplusTerminated(pods, threshold).map(({ metadata }) => metadata.name)), sorted(out ?? [])],
    }),
  ),
};
