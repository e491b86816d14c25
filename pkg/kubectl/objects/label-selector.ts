import { parseLabelSelector } from '../../api/selectors/parse-label-selector.ts';
import { errorMessage } from '../../base/errors.ts';
import type { LabelSelector } from '../../generated/types/meta-v1.ts';
import { Failure } from '../failure.ts';

const operators: Readonly<Record<string, string>> = {
  in: 'In',
  notin: 'NotIn',
  exists: 'Exists',
  '!': 'DoesNotExist',
  '!=': 'NotIn',
};

/** Parses a selector such as `a=b,c in (d,e)` into a LabelSelector. */
export function selectorOf(text: string): LabelSelector {
  let requirements: ReturnType<typeof parseLabelSelector>;
  try {
    requirements = parseLabelSelector(text);
  } catch (err) {
    throw new Failure(`error: couldn't parse the selector string ${JSON.stringify(text)}: ${errorMessage(err)}`);
  }
  const isEqual = ({ operator }: (typeof requirements)[number]): boolean => ['=', '=='].includes(operator);
  const equal = requirements.filter(isEqual);
  const others = requirements.filter((requirement) => !isEqual(requirement));
  return {
    ...(equal.length > 0 && {
      matchLabels: Object.fromEntries(equal.map(({ key, values }) => [key, values[0] ?? ''])),
    }),
    ...(others.length > 0 && {
      matchExpressions: others.map(({ key, operator, values }) => ({
        key,
        operator: operators[operator] ?? operator,
        ...(values.length > 0 && { values }),
      })),
    }),
  };
}
