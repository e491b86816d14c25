import { humanDuration, parseTime } from '../../api/meta/time.ts';
import type { Job } from '../../generated/types/batch-v1.ts';
import { dateText } from './dates.ts';
import { withEvents } from './describer.ts';
import type { Lines } from './lines.ts';
import { controllerLine, labelsAndAnnotations, nameLines } from './metadata.ts';
import { selectorQuery } from './pod-counts.ts';
import { podTemplateLines } from './pod-template.ts';

const indexTextMax = 50;

/** Truncates the list after a complete index. */
function indexesText(indexes: string): string {
  if (indexes === '') return '<none>';
  const end = indexes.indexOf(',', indexTextMax);
  return end === -1 ? indexes : `${indexes.slice(0, end + 1)}...`;
}

function timeLines(lines: Lines, { status }: Job): void {
  const [start, end] = [parseTime(status.startTime), parseTime(status.completionTime)];
  if (start !== undefined) lines.add(0, 'Start Time:', dateText(status.startTime));
  if (end !== undefined) lines.add(0, 'Completed At:', dateText(status.completionTime));
  if (start !== undefined && end !== undefined) lines.add(0, 'Duration:', humanDuration(end - start));
}

export const job = withEvents<Job>((lines, object) => {
  const { metadata, spec, status } = object;
  nameLines(lines, metadata);
  lines.add(0, 'Selector:', selectorQuery(spec.selector));
  labelsAndAnnotations(lines, metadata);
  controllerLine(lines, metadata);
  lines.addIfSet(0, 'Parallelism:', spec.parallelism);
  lines.add(0, 'Completions:', spec.completions ?? '<unset>');
  lines.addIfSet(0, 'Completion Mode:', spec.completionMode);
  lines.addIfSet(0, 'Suspend:', spec.suspend);
  lines.addIfSet(0, 'Backoff Limit:', spec.backoffLimit);
  lines.addIfSet(0, 'TTL Seconds After Finished:', spec.ttlSecondsAfterFinished);
  timeLines(lines, object);
  if (typeof spec.activeDeadlineSeconds === 'number')
    lines.add(0, 'Active Deadline Seconds:', `${spec.activeDeadlineSeconds}s`);
  const { active = 0, ready, succeeded = 0, failed = 0 } = status;
  const readyText = typeof ready === 'number' ? ` (${ready} Ready)` : '';
  lines.add(0, 'Pods Statuses:', `${active} Active${readyText} / ${succeeded} Succeeded / ${failed} Failed`);
  if (spec.completionMode === 'Indexed') lines.add(0, 'Completed Indexes:', indexesText(status.completedIndexes ?? ''));
  podTemplateLines(lines, spec.template);
});
