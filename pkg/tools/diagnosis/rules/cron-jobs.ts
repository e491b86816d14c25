import type { CronJob } from '../../../generated/types/batch-v1.ts';
import { objectsOf } from '../model/model.ts';
import { objectProblem, type Mistake } from './object-problem.ts';
import { text, type Context, type Problem } from './problem.ts';

function mistakeOf({ spec }: CronJob): Mistake | undefined {
  const { suspend, schedule = '', startingDeadlineSeconds: seconds = Infinity } = spec ?? {};
  if (suspend)
    return {
      reason: 'Suspended',
      effect: text('starts no Jobs', '잡을 시작하지 않습니다'),
      details: text('It has `suspend: true`.', '`suspend: true`로 설정되어 있습니다.'),
      severity: 'note',
    };
  if (seconds < 10)
    return {
      reason: 'MissSchedule',
      effect: text('can miss its runs', '실행을 놓칠 수 있습니다'),
      details: text(
        `With \`startingDeadlineSeconds: ${seconds}\`, a run is skipped unless the controller starts it at once. Allow at least 10 seconds.`,
        `\`startingDeadlineSeconds: ${seconds}\` 설정에서는 컨트롤러가 곧바로 시작하지 못한 실행을 건너뜁니다. 10초 이상으로 설정하세요.`,
      ),
    };
  return /^\* +(\*\/\d+|\d+) /.test(schedule)
    ? {
        reason: 'Schedule',
        effect: text('runs 60 times in a row', '연속으로 60번 실행됩니다'),
        details: text(
          `The first field of \`${schedule}\` is the minute, so it runs every minute of those hours. To run once, start with \`0\`.`,
          `\`${schedule}\`의 첫 필드는 분이므로 해당 시간 동안 매분 실행됩니다. 한 번만 실행하려면 \`0\`으로 시작하세요.`,
        ),
      }
    : undefined;
}

/** Finds CronJobs that do not run when they seem meant to. */
export const cronJobProblems = ({ cluster }: Context): readonly Problem[] =>
  objectsOf<CronJob>(cluster, 'cronjobs.batch').flatMap(([id, cronJob]) => {
    const mistake = mistakeOf(cronJob);
    return mistake === undefined ? [] : objectProblem(id, cronJob, mistake);
  });
