import type { JsonObject } from '../../../base/json.ts';
import type { CronJob } from '../../../generated/types/batch-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, containerCells, nameOf, stringAt } from '../../columns.ts';
import { invalid, nonNegative, notSupported, oneOf, required } from '../../field-errors.ts';
import { ageOf } from '../../meta/time.ts';
import { formatLabelSelector } from '../../selectors/label-selector.ts';
import { setAbsent, strategy, mapMember } from '../../strategy.ts';
import { jobWarnings, nestedJobDefaults, validateJobSpec } from './job.ts';
import { isTimeZone, scheduleError } from '../../cron.ts';
import { perFeatures, type Features } from '../../features/features.ts';
import { podOptions, type PodOptions } from '../core/pod-options.ts';

/** The controller appends eleven characters to the name of each Job. */
const nameMax = 52;

function defaults(object: JsonObject, features: Features): JsonObject {
  return mapMember(object, 'spec', (spec) =>
    mapMember(
      setAbsent(spec, {
        concurrencyPolicy: 'Allow',
        suspend: false,
        successfulJobsHistoryLimit: 3,
        failedJobsHistoryLimit: 1,
      }),
      'jobTemplate',
      (template) => mapMember(template, 'spec', (job) => nestedJobDefaults(job, features)),
    ),
  );
}

/** The characters of one part of a zone name; a part has at most 14. */
const zonePart = /^[A-Za-z.\-_0-9+]{1,14}$/;

function timeZoneErrors(zone: string | undefined): readonly FieldError[] {
  if (zone === undefined) return [];
  if (zone === '') return [invalid('spec.timeZone', zone, 'timeZone must be nil or non-empty string')];
  if (zone.split('/').some((part) => part === '.' || part === '..' || part.startsWith('-') || !zonePart.test(part)))
    return [invalid('spec.timeZone', zone, `unknown time zone ${zone}`)];
  return [
    ...(zone.toLowerCase() === 'local'
      ? [
          invalid(
            'spec.timeZone',
            zone,
            'timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones',
          ),
        ]
      : []),
    ...(isTimeZone(zone) ? [] : [invalid('spec.timeZone', zone, `unknown time zone ${zone}`)]),
  ];
}

function scheduleErrors(schedule: string, zone: string | undefined, before: string | undefined): readonly FieldError[] {
  if (schedule === '') return [required('spec.schedule')];
  const wrong = scheduleError(schedule);
  const errors: FieldError[] = wrong === undefined ? [] : [invalid('spec.schedule', schedule, wrong)];
  if (!schedule.includes('TZ')) return errors;
  if (before?.includes('TZ') !== true)
    errors.push(invalid('spec.schedule', schedule, 'cannot use TZ or CRON_TZ in schedule, use timeZone field instead'));
  else if (zone !== undefined)
    errors.push(invalid('spec.schedule', schedule, 'cannot use both timeZone field and TZ or CRON_TZ in schedule'));
  return errors;
}

function specErrors({ spec }: CronJob, options: PodOptions, before?: CronJob['spec']): readonly FieldError[] {
  const policy: string = spec.concurrencyPolicy ?? '';
  return [
    ...scheduleErrors(spec.schedule ?? '', spec.timeZone, before?.schedule),
    ...nonNegative('spec.startingDeadlineSeconds', spec.startingDeadlineSeconds),
    ...(before !== undefined && before.timeZone === spec.timeZone ? [] : timeZoneErrors(spec.timeZone)),
    ...oneOf('spec.concurrencyPolicy', policy, ['Allow', 'Forbid', 'Replace']),
    ...jobTemplateErrors(spec, options),
    ...nonNegative('spec.successfulJobsHistoryLimit', spec.successfulJobsHistoryLimit),
    ...nonNegative('spec.failedJobsHistoryLimit', spec.failedJobsHistoryLimit),
  ];
}

function validate(object: CronJob, options: PodOptions): readonly FieldError[] {
  const { metadata } = object;
  return [
    ...specErrors(object, options),
    ...((metadata.name ?? '').length > nameMax
      ? [invalid('metadata.name', metadata.name, `must be no more than ${String(nameMax)} characters`)]
      : []),
  ];
}

function jobTemplateErrors(spec: CronJob['spec'], options: PodOptions): readonly FieldError[] {
  const inner = spec.jobTemplate.spec;
  if (inner === undefined) return [];
  return [
    ...validateJobSpec(inner, 'spec.jobTemplate.spec', options),
    ...(inner.manualSelector === true
      ? [notSupported('spec.jobTemplate.spec.manualSelector', true, ['nil', 'false'])]
      : []),
    ...(inner.selector !== undefined
      ? [invalid('spec.jobTemplate.spec.selector', inner.selector, '`selector` will be auto-generated')]
      : []),
  ];
}

export const cronJob = perFeatures((features) =>
  behaviorFor<CronJob>({
    ...strategy({ generation: true, status: true, initialStatus: {} }),
    generation: true,
    allowUnconditionalUpdate: true,
    defaults: (object) => defaults(object, features),
    validate: (object) => validate(object, podOptions(features)),
    validateUpdate: (object, old) =>
      specErrors(object, podOptions(features, old.spec.jobTemplate.spec?.template.spec), old.spec),
    warnings: (object, old) => {
      const { spec } = object;
      const zone =
        'cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details';
      return [
        ...jobWarnings(object, old, spec.jobTemplate.spec, 'spec.jobTemplate.spec'),
        ...(spec.schedule.includes('TZ') && old !== undefined ? [zone] : []),
      ];
    },
    columns: columnsOf(
      'Name',
      'Schedule',
      'Timezone',
      'Suspend:boolean',
      'Active:integer',
      'Last Schedule',
      'Age',
      '*Containers',
      '*Images',
      '*Selector',
    ),
    row: (object, nowMs) => {
      const { spec, status } = object;
      const last = stringAt(object, 'status', 'lastScheduleTime');
      const template = spec.jobTemplate.spec;
      return {
        cells: [
          nameOf(object),
          spec.schedule,
          spec.timeZone ?? '<none>',
          spec.suspend === true ? 'True' : 'False',
          (status?.active ?? []).length,
          last === '' ? '<none>' : ageOf(last, nowMs),
          age(object, nowMs),
          ...containerCells(template?.template),
          formatLabelSelector(template?.selector),
        ],
      };
    },
  }),
);
