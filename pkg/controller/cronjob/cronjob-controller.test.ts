import { cronJobs, jobs } from '../../client/resources.ts';
import type { CronJob, Job } from '../../generated/types/batch-v1.ts';
import { withRig } from '../testing/rig.ts';
import { cronJobController } from './cronjob-controller.ts';
import { missedTimes, type MissedTimes } from './missed-times.ts';
import { nextTime, parseSchedule } from './schedule.ts';

const at = (text: string): number => Date.parse(`${text}Z`);
const next = (schedule: string, after: string, zone = 'UTC'): string => {
  const ms = nextTime(parseSchedule(schedule, zone), at(after));
  return ms === undefined ? 'never' : new Date(ms).toISOString().slice(0, 16);
};

test.each([
  ['*/15 * * * *', '2024-02-28T23:50:00', '2024-02-29T00:00'],
  ['0 0 29 2 *', '2024-03-01T00:00:00', '2028-02-29T00:00'],
  ['30 9 * * mon-fri', '2024-06-07T09:30:00', '2024-06-10T09:30'],
  ['0 0 13 * 5', '2024-06-01T00:00:00', '2024-06-07T00:00'],
  ['@hourly', '2024-06-01T10:59:59', '2024-06-01T11:00'],
  ['0 0 31 2 *', '2024-01-01T00:00:00', 'never'],
  ['10-40/10 3 1 jan,jul *', '2024-01-01T03:40:00', '2024-07-01T03:10'],
])('%s after %s', (schedule, after, expected) => {
  expect(next(schedule, after)).toBe(expected);
});

test.each([
  ['0 0 */2 * 1', '2024-06-03T00:00:00', '2024-06-05T00:00', 'a star with a step restricts the day'],
  ['0 0 5,* * 1', '2024-06-01T00:00:00', '2024-06-03T00:00', 'a star within a list does not'],
  ['30 2 * * *', '2024-03-30T12:00:00', '2024-04-01T00:30', 'a time that the change of clocks skips'],
])('%s after %s: %s, %s', (schedule, after, expected) => {
  expect(next(schedule, after, expected.endsWith('00:30') ? 'Europe/Berlin' : 'UTC')).toBe(expected);
});

test('time zones, periods, missed start times, invalid schedules', () => {
  expect(next('0 9 * * *', '2024-07-01T00:00:00', 'Europe/Berlin')).toBe('2024-07-01T07:00');
  expect(nextTime(parseSchedule('@every 90s', undefined), at('2024-01-01T00:00:00'))).toBe(at('2024-01-01T00:01:30'));
  const missed = (schedule: string, since: string, now: string): MissedTimes =>
    missedTimes(parseSchedule(schedule, 'UTC'), at(since), at(now));
  expect(missed('0 * * * *', '2024-01-01T00:30:00', '2024-01-01T03:10:00')).toEqual({
    latestMs: at('2024-01-01T03:00:00'),
    missed: 'few',
  });
  expect(missed('* * * * *', '2023-01-01T00:00:00', '2024-01-01T00:00:30')).toEqual({
    latestMs: at('2024-01-01T00:00:00'),
    missed: 'many',
  });
  // Suspended for weeks and resumed on a Sunday, so the weekday runs have passed.
  expect(missed('0 9-17 * * 1-5', '2024-05-01T12:30:00', '2024-06-02T12:00:00').latestMs).toBeUndefined();
  for (const bad of ['* * * *', '60 * * * *', '*/0 * * * *', '5-1 * * * *', '@sometimes'])
    expect(() => parseSchedule(bad, undefined)).toThrow();
});

test('missed start times create one job; finished jobs are reported in events and kept up to the history limit', async () => {
  await withRig([cronJobController], async (rig) => {
    const cron = rig.server.seed(cronJobs, {
      apiVersion: 'batch/v1',
      kind: 'CronJob',
      metadata: { namespace: 'x', name: 'c', creationTimestamp: new Date(rig.clock.nowMs() - 90_000).toISOString() },
      spec: {
        schedule: '* * * * *',
        concurrencyPolicy: 'Forbid',
        successfulJobsHistoryLimit: 0,
        jobTemplate: { metadata: { labels: { a: 'b' } }, spec: { template: {} } },
      },
      status: {},
    } as unknown as CronJob);
    await rig.until(
      'job created',
      () => rig.server.all(jobs).length === 1 && rig.server.get(cronJobs, 'x/c')?.status.active?.length === 1,
    );
    const [job] = rig.server.all(jobs);
    expect(job?.metadata).toMatchObject({
      labels: { a: 'b' },
      ownerReferences: [{ kind: 'CronJob', uid: cron.metadata.uid, controller: true }],
    });
    expect(job?.metadata.name).toMatch(/^c-\d{8}$/);
    rig.server.change(
      jobs,
      `x/${job?.metadata.name ?? ''}`,
      (old) =>
        ({
          ...old,
          status: { completionTime: '2030-01-01T00:00:00Z', conditions: [{ type: 'Complete', status: 'True' }] },
        }) as Job,
    );
    await rig.until(
      'completion recorded',
      () =>
        rig.events().includes(`SuccessfulDelete: Deleted job ${job?.metadata.name ?? ''}`) &&
        rig.server.get(cronJobs, 'x/c')?.status.lastSuccessfulTime === '2030-01-01T00:00:00Z',
    );
    await rig.until('removed', () => rig.server.get(jobs, `x/${job?.metadata.name ?? ''}`) === undefined);
  });
});

test('a job that the controller did not create is reported in an event and not counted as active', async () => {
  await withRig([cronJobController], async (rig) => {
    const cron = rig.server.seed(cronJobs, {
      apiVersion: 'batch/v1',
      kind: 'CronJob',
      metadata: { namespace: 'x', name: 'c' },
      spec: { schedule: '0 0 1 1 *', suspend: true, jobTemplate: { spec: { template: {} } } },
      status: {},
    } as unknown as CronJob);
    rig.server.seed(jobs, {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: {
        namespace: 'x',
        name: 'by-hand',
        ownerReferences: [
          { apiVersion: 'batch/v1', kind: 'CronJob', name: 'c', uid: cron.metadata.uid, controller: true },
        ],
      },
      spec: {},
      status: {},
    } as unknown as Job);
    await rig.until('the event', () =>
      rig.events().includes('UnexpectedJob: Saw a job that the controller did not create or forgot: by-hand'),
    );
    expect(rig.server.get(cronJobs, 'x/c')?.status.active).toBeUndefined();
  });
});

test('the next job waits for one that was created although the status was not written', async () => {
  await withRig([cronJobController], async (rig) => {
    const creationTimestamp = new Date(rig.clock.nowMs() - 90_000).toISOString();
    const cron = {
      apiVersion: 'batch/v1',
      kind: 'CronJob',
      metadata: { namespace: 'x', name: 'c', uid: 'u', creationTimestamp },
      spec: { schedule: '* * * * *', timeZone: 'Asia/Seoul', concurrencyPolicy: 'Forbid', jobTemplate: { spec: {} } },
      status: {},
    } as unknown as CronJob;
    rig.server.failNext(1, 500, 'InternalError', (method, path) => method === 'PUT' && path.endsWith('/c/status'));
    rig.server.seed(cronJobs, cron);
    await rig.until('active', () => rig.server.get(cronJobs, 'x/c')?.status.active?.length === 1);
    const [job] = rig.server.all(jobs);
    expect(rig.server.all(jobs)).toHaveLength(1);
    expect(job?.metadata.annotations?.['batch.kubernetes.io/cronjob-scheduled-timestamp']).toMatch(/:00\+09:00$/);
  });
});

test('a changed schedule does not trigger runs for times in the past', async () => {
  await withRig([cronJobController], async (rig) => {
    const minutesAgo = (count: number): Date => new Date(rig.clock.nowMs() - count * 60_000);
    const cron = (name: string, schedule: string, status: object): CronJob =>
      ({
        apiVersion: 'batch/v1',
        kind: 'CronJob',
        metadata: { namespace: 'x', name, creationTimestamp: minutesAgo(10).toISOString() },
        spec: { schedule, jobTemplate: { spec: {} } },
        status,
      }) as unknown as CronJob;
    const schedule = `${minutesAgo(2).getMinutes()} * * * *`;
    const started = (): readonly string[] =>
      rig.server.all(jobs).map(({ metadata }) => metadata.name?.split('-')[0] ?? '');
    rig.server.seed(cronJobs, cron('moved', '0 0 29 2 *', { lastScheduleTime: minutesAgo(10).toISOString() }));
    rig.server.seed(cronJobs, cron('first', schedule, {}));
    await rig.until('the controller works', () => started().includes('first'));
    rig.server.change(cronJobs, 'x/moved', (old) => ({ ...old, spec: { ...old.spec, schedule } }));
    rig.server.seed(cronJobs, cron('last', schedule, {}));
    await rig.until('it has seen the change', () => started().includes('last'));
    expect(started()).toEqual(['first', 'last']);
  });
});

test('a job that is already gone causes no warning when the history is trimmed', async () => {
  await withRig([cronJobController], async (rig) => {
    const spec = { schedule: '@yearly', suspend: true, successfulJobsHistoryLimit: 0, jobTemplate: { spec: {} } };
    const cron = rig.server.seed(cronJobs, { metadata: { namespace: 'x', name: 'c' }, spec, status: {} });
    const owner = {
      apiVersion: 'batch/v1',
      kind: 'CronJob',
      name: 'c',
      uid: cron.metadata.uid ?? '',
      controller: true,
    };
    const finish = (name: string): void =>
      void rig.server.seed(jobs, {
        metadata: { namespace: 'x', name, ownerReferences: [owner] },
        spec: { template: {} },
        status: { conditions: [{ type: 'Complete', status: 'True' }] },
      });
    rig.server.failNext(1, 404, 'NotFound', (method) => method === 'DELETE');
    finish('first');
    finish('second');
    await rig.until('a deletion', () => rig.events().includes('SuccessfulDelete: Deleted job second'));
    expect(rig.events().filter((event) => event.startsWith('FailedDelete'))).toEqual([]);
  });
});
