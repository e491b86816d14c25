import type { Recording } from '../comparison.ts';
import { inPart } from './in-part.ts';

/** Reports whether the input has an empty list or map. */
const hasEmpty = ({ in: input }: Recording): boolean => /:(?:\[\]|\{\})/.test(JSON.stringify(input));

const kinds = ['jobs', 'services'];

export const apiDifferences = [
  ...kinds.flatMap((plural) =>
    ['create', 'update'].map((verb) => ({
      reason: 'messages show an empty list or map as null, as it is stored',
      applies: inPart(`api.${verb}.${plural}`, 'causes', hasEmpty),
    })),
  ),
  ...['undecodable', 'causes', 'object'].map((part) => ({
    reason: 'upstream fails to read a DaemonSet whose deprecated template generation is not a number',
    applies: inPart('api.update.daemonsets', part, ({ in: input }: Recording) =>
      /"deprecated.daemonset.template.generation":"(?!\d+")/.test(JSON.stringify(input)),
    ),
  })),
];
