import type { ConditionLike } from '../../api/meta/conditions.ts';
import { dateText } from './dates.ts';
import type { Lines } from './lines.ts';

/** Writes the conditions of a workload, without times and messages. */
export function shortConditionLines(lines: Lines, conditions: readonly ConditionLike[] = []): void {
  if (conditions.length === 0) return;
  lines.add(0, 'Conditions:');
  lines.heading(1, 'Type', 'Status', 'Reason');
  for (const { type, status, reason } of conditions) lines.add(1, `${type} `, status, reason);
}

export function conditionLines(lines: Lines, conditions: readonly ConditionLike[] = []): void {
  if (conditions.length === 0) return;
  lines.add(0, 'Conditions:');
  lines.heading(1, 'Type', 'Status', 'LastTransitionTime', 'Reason', 'Message');
  for (const { type, status, lastTransitionTime, reason, message } of conditions)
    lines.add(1, type, status, dateText(lastTransitionTime), reason, message);
}
