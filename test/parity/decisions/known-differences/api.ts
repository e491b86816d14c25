import type { Recording } from '../comparison.ts';

/** Reports whether the input has an empty list or map. */
const hasEmpty = ({ in: input }: Recording): boolean => /:(?:\[\]|\{\})/.test(JSON.stringify(input));

const kinds = ['jobs', 'services'];

export const apiDifferences = [
  ...kinds.flatMap((plural) =>
    ['create', 'update'].map((verb) => ({
      fn: `api.${verb}.${plural}`,
      part: 'causes',
      reason: 'messages show an empty list or map as null, as it is stored',
      when: hasEmpty,
    })),
  ),
  ...['undecodable', 'causes', 'object'].map((part) => ({
    fn: 'api.update.daemonsets',
    part,
    reason: 'upstream fails to read a DaemonSet whose deprecated template generation is not a number',
    when: ({ in: input }: Recording) =>
      /"deprecated.daemonset.template.generation":"(?!\d+")/.test(JSON.stringify(input)),
  })),
];
