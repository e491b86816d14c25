import { errorMessage } from '../../../../pkg/base/errors.ts';
import { ClientError } from '../../../../pkg/client/client-error.ts';
import { cronJobController } from '../../../../pkg/controller/cronjob/cronjob-controller.ts';
import { missedTimes, nextSyncMs } from '../../../../pkg/controller/cronjob/missed-times.ts';
import { nextTime, parseSchedule } from '../../../../pkg/controller/cronjob/schedule.ts';
import type { CronJob, Job } from '../../../../pkg/generated/types/batch-v1.ts';
import { sorted } from '../compare.ts';
import { ControllerHarness } from '../controller-harness.ts';
import { comparison, type Bench } from '../comparison.ts';

interface NextQuestion {
  readonly schedule: string;
  readonly timeZone?: string | null;
  readonly after: string;
}

interface RecentQuestion {
  readonly cronJob: CronJob;
  readonly now: string;
  readonly withDeadline: boolean;
}

interface RecentAnswer {
  readonly latest: string | null;
  readonly missed: string;
  readonly nextMs: number | null;
  readonly error: string | null;
}

interface TurnQuestion {
  readonly cronJob: CronJob;
  readonly jobs: readonly Job[] | null;
  readonly now: string;
  readonly createIsForbidden: boolean;
}

interface TurnAnswer {
  readonly created: readonly Job[] | null;
  readonly deleted: readonly string[] | null;
  readonly error: string | null;
  readonly events: readonly object[] | null;
  readonly requeueAfterMs: number | null;
  readonly status: CronJob['status'] | null;
}

const nextCount = 6;

function text(ms: number | undefined): string | null {
  return ms === undefined ? null : new Date(ms).toISOString().replace('.000Z', 'Z');
}

/** Returns the next run times, or the reason why the schedule is invalid. */
function nextTimes({ schedule: written, timeZone, after }: NextQuestion): object {
  try {
    const schedule = parseSchedule(written, timeZone ?? undefined);
    const next: (string | null)[] = [];
    let at: number | undefined = Date.parse(after);
    while (at !== undefined && next.length < nextCount) {
      at = nextTime(schedule, at);
      next.push(text(at));
    }
    return { next };
  } catch (err) {
    return { error: errorMessage(err) };
  }
}

function forbidden(name: string): ClientError {
  const message = `jobs.batch "${name}" is forbidden: exceeded quota`;
  return new ClientError('forbidden', message, { status: 403, reason: 'Forbidden' });
}

export const comparisons: Bench['comparisons'] = {
  'cron.next': comparison((question: NextQuestion, out: object) => ({ times: [nextTimes(question), out] })),
  'cron.recent': comparison(({ cronJob, now, withDeadline }: RecentQuestion, out: RecentAnswer) => {
    const { metadata, spec, status } = cronJob;
    const schedule = parseSchedule(spec.schedule, spec.timeZone);
    const nowMs = Date.parse(now);
    const lastMs = Date.parse(status?.lastScheduleTime ?? metadata.creationTimestamp ?? '');
    const { startingDeadlineSeconds: deadline } = spec;
    const sinceMs = withDeadline && deadline !== undefined ? Math.max(lastMs, nowMs - Number(deadline) * 1000) : lastMs;
    try {
      const { latestMs, missed } = missedTimes(schedule, sinceMs, nowMs);
      return {
        latest: [text(latestMs), out.latest],
        missed: [missed, out.missed],
        'next look': [nextSyncMs(schedule, lastMs, nowMs), out.nextMs],
        error: [null, out.error],
      };
    } catch (err) {
      // Without a next run time, the controller does not requeue.
      return { error: [errorMessage(err), out.error] };
    }
  }),
  'cron.turn': comparison(async ({ cronJob, jobs, now, createIsForbidden }: TurnQuestion, out: TurnAnswer) => {
    // For two Jobs with the same name, which a real cluster cannot have, upstream's cache kept the later one.
    const known = new Map((jobs ?? []).map((job) => [job.metadata.name, job]));
    const play = await new ControllerHarness(
      {
        objects: {
          cronjobs: [{ ...cronJob, apiVersion: 'batch/v1', kind: 'CronJob' }],
          jobs: [...known.values()].map((job) => ({ ...job, apiVersion: 'batch/v1', kind: 'Job' })),
        },
        admit: ({ metadata: { name = '' } }) => {
          if (createIsForbidden) throw forbidden(name);
        },
      },
      now,
    ).start(cronJobController);
    await play.stop();
    const written = (play.updated as readonly CronJob[]).at(-1);
    // The other fields come from the request path and the server.
    const sent = ({ metadata: { name, labels, annotations, ownerReferences }, spec }: Job): object => ({
      metadata: { name, labels, annotations, ownerReferences },
      spec,
    });
    const [error] = play.errors;
    return {
      created: [(play.created as readonly Job[]).map(sent), (out.created ?? []).map(sent)],
      deleted: [sorted(play.deleted), sorted(out.deleted ?? [])],
      events: [play.events, out.events],
      error: [error, out.error],
      // After an error, the work queue chooses the delay.
      'next look': [error === undefined ? play.clock.waits[0] : null, out.requeueAfterMs],
      status: [written?.status ?? cronJob.status, out.status ?? cronJob.status],
    };
  }),
};
