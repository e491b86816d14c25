import { featuresOfVersion } from '../../../../pkg/api/features/features-of-version.ts';
import { behaviorOf } from '../../../../pkg/api/kinds/behaviors.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import { comparison, type Bench } from '../comparison.ts';

interface Question {
  readonly object: JsonObject & { readonly apiVersion: string; readonly kind: string };
  readonly now: string;
}

interface Answer {
  readonly columns: readonly string[];
  readonly cells: readonly unknown[];
}

export const comparisons: Bench['comparisons'] = {
  'table.*': comparison(({ object, now }: Question, out: Answer) => {
    const [group, version = ''] = object.apiVersion.includes('/')
      ? (object.apiVersion.split('/') as [string, string])
      : ['', object.apiVersion];
    const behavior = behaviorOf(group, version, object.kind, featuresOfVersion('1.36'));
    const { cells = [] } = behavior?.row?.(object, Date.parse(now)) ?? {};
    return { columns: [behavior?.columns?.map(({ name }) => name), out.columns], cells: [cells, out.cells] };
  }),
};
