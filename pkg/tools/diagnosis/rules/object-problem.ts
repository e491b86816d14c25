import type { ApiObject } from '../../../client/resource.ts';
import type { ObjectId } from '../../history/change.ts';
import type { Labels } from '../../../api/selectors/label-selector.ts';
import type { LabelSelector } from '../../../generated/types/meta-v1.ts';
import type { Text } from '../model/language.ts';
import type { Severity } from '../model/severity.ts';
import { similarName } from '../model/similar-name.ts';
import { describeCommand } from './commands.ts';
import { summary, text, timeOf, type Context, type Problem } from './problem.ts';

/** What is wrong with the spec of one object. */
export interface Mistake {
  readonly reason: string;
  /** Follows the object's kind and name. */
  readonly effect: Text;
  readonly details: Text;
  /** Defaults to `warning`. */
  readonly severity?: Severity;
}

export function objectProblem(
  id: ObjectId,
  { kind, metadata }: ApiObject,
  { reason, effect, details, severity = 'warning' }: Mistake,
): Problem {
  return {
    key: `${reason}/${id}`,
    workload: id,
    evidence: [id],
    ...summary(reason, `${kind} ${metadata.name} ${effect.en}`, `${kind} ${metadata.name}: ${effect.ko}`),
    severity,
    reasoning: details,
    nextStep: describeCommand(id),
    message: '',
    since: timeOf(metadata.creationTimestamp),
  };
}

/** Finds a selector that matches no workload, but nearly matches one. Other selectors may be for future pods. */
export function mistypedSelector(
  { matchLabels = {} }: LabelSelector,
  namespace: string | undefined,
  { workloads }: Context,
): Mistake | undefined {
  const wanted = Object.entries(matchLabels);
  const neighbors = workloads.filter((one) => one.namespace === namespace);
  const matches = (labels: Labels = {}): boolean => wanted.every(([key, value]) => labels[key] === value);
  if (neighbors.some(({ labels, pods }) => matches(labels) || pods.some(({ pod }) => matches(pod.metadata.labels))))
    return undefined;
  const isClose = ([key, value]: readonly [string, string], [otherKey, other]: readonly [string, string]): boolean =>
    key === otherKey ? value === other || similarName(value, [other]) !== undefined : value === other;
  for (const { name, labels } of neighbors) {
    const close = wanted.map((pair) =>
      Object.entries(labels)
        .find((other) => isClose(pair, other))
        ?.join('='),
    );
    if (!close.includes(undefined))
      return {
        reason: 'No pods',
        effect: text('selects no pods', '선택하는 파드가 없습니다'),
        details: text(
          `It selects \`${wanted.map((pair) => pair.join('=')).join(',')}\`, but the pods of \`${name}\` have \`${close.join(',')}\`.`,
          `셀렉터는 \`${wanted.map((pair) => pair.join('=')).join(',')}\`, \`${name}\` 파드의 레이블은 \`${close.join(',')}\`입니다.`,
        ),
      };
  }
  return undefined;
}
