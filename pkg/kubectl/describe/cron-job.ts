import type { CronJob } from '../../generated/types/batch-v1.ts';
import { dateText } from './dates.ts';
import { withEvents } from './describer.ts';
import { labelsAndAnnotations, nameLines } from './metadata.ts';
import { selectorQuery } from './pod-counts.ts';
import { podTemplateLines } from './pod-template.ts';

const unset = '<unset>';

export const cronJob = withEvents<CronJob>((lines, { metadata, spec, status }) => {
  nameLines(lines, metadata);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'Schedule:', spec.schedule);
  lines.add(0, 'Concurrency Policy:', spec.concurrencyPolicy);
  lines.add(0, 'Suspend:', typeof spec.suspend === 'boolean' ? (spec.suspend ? 'True' : 'False') : unset);
  lines.add(0, 'Time Zone:', spec.timeZone ?? unset);
  lines.add(0, 'Successful Job History Limit:', spec.successfulJobsHistoryLimit ?? unset);
  lines.add(0, 'Failed Job History Limit:', spec.failedJobsHistoryLimit ?? unset);
  const deadline = spec.startingDeadlineSeconds;
  lines.add(0, 'Starting Deadline Seconds:', typeof deadline === 'number' ? `${deadline}s` : unset);
  const { selector, parallelism, completions, activeDeadlineSeconds, template } = spec.jobTemplate.spec ?? {};
  lines.add(0, 'Selector:', selector ? selectorQuery(selector) : unset);
  lines.add(0, 'Parallelism:', parallelism ?? unset);
  lines.add(0, 'Completions:', completions ?? unset);
  if (typeof activeDeadlineSeconds === 'number') lines.add(0, 'Active Deadline Seconds:', `${activeDeadlineSeconds}s`);
  if (template) podTemplateLines(lines, template);
  lines.add(
    0,
    'Last Schedule Time:',
    status.lastScheduleTime === undefined ? unset : dateText(status.lastScheduleTime),
  );
  const active = (status.active ?? []).map(({ name }) => name);
  lines.add(0, 'Active Jobs:', active.length === 0 ? '<none>' : active.join(', '));
});
