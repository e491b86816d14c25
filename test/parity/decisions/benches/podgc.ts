import { surplusTerminated } from '../../../../pkg/controller/podgc/pod-gc-controller.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { sorted } from '../compare.ts';
import { judge, type Bench } from '../judge.ts';

export const judges: Bench['judges'] = {
  'podgc.terminated': judge(
    ({ pods, threshold }: { readonly pods: readonly Pod[]; readonly threshold: number }, out: readonly string[]) => ({
      deleted: [sorted(surplusTerminated(pods, threshold).map(({ metadata }) => metadata.name)), sorted(out ?? [])],
    }),
  ),
};
