import { featuresOfVersion } from '../../../../pkg/api/features/features-of-version.ts';
import { statefulStatus, statefulSteps, type StatefulView } from '../../../../pkg/controller/statefulset/plan.ts';
import type { StatefulSetStatus } from '../../../../pkg/generated/types/apps-v1.ts';
import { sorted } from '../compare.ts';
import { comparison, type Bench } from '../comparison.ts';
import { withoutZeros } from '../loosened.ts';

interface Answer {
  readonly create: readonly string[];
  readonly delete: readonly string[];
  readonly update: readonly string[];
  readonly status: StatefulSetStatus;
}

export const comparisons: Bench['comparisons'] = {
  'statefulset.turn': comparison(
    ({ now, ...view }: Omit<StatefulView, 'nowMs' | 'features'> & { readonly now: string }, out: Answer) => {
      const full = { ...view, nowMs: Date.parse(now), features: featuresOfVersion('1.36') };
      const created: string[] = [];
      const deleted: (string | undefined)[] = [];
      const named: (string | undefined)[] = [];
      const steps = statefulSteps(full);
      for (const step of steps)
        if (step.kind === 'create') created.push(`${view.set.metadata.name ?? ''}-${step.ordinal} ${step.revision}`);
        else (step.kind === 'delete' ? deleted : named).push(step.pod.metadata.name);
      return {
        create: [sorted(created), sorted(out.create ?? [])],
        delete: [sorted(deleted), sorted(out.delete ?? [])],
        update: [sorted(named), sorted(out.update ?? [])],
        status: [withoutZeros(statefulStatus(full, steps)), withoutZeros(out.status)],
      };
    },
  ),
};
