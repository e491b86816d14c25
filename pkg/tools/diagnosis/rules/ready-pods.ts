import { joinedCause } from '../causes/explain-failure.ts';
import { causeText, firstCause, ifMistake, type Cause, type Failure } from '../causes/failure.ts';
import { mentionCause } from '../causes/mentions.ts';
import { specMistake } from '../causes/spec-mistakes.ts';
import { loggedErrors } from '../causes/symptoms.ts';
import { relatedIn } from '../model/related.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand, logsCommand } from './commands.ts';
import { containerName, containersOf } from './containers.ts';
import { unstrippedPrefix } from './ingress-mistakes.ts';
import { heldUpdate } from './outdated-pods.ts';
import { podFields, summary, text, type Context, type Problem } from './problem.ts';

/** Returns the cause of an error in the log, if the cluster shows that it is still there. */
function loggedCause(failure: Failure, log: readonly string[]): Cause | undefined {
  const hasCompleted = failure.view.pod.state === 'done';
  return firstCause(loggedErrors(log), (error) => {
    const cause = (error.kind === 'invalid' ? mentionCause : joinedCause)(error, failure);
    return error.isTolerated || hasCompleted || cause?.isGuess ? ifMistake(cause) : cause;
  });
}

/** A container that logs no errors is compared only with its log and with the objects that are listed anyway. */
function withoutObjectReads(context: Context): Context {
  const { cluster, unlisted, isPartial, related } = context;
  const announcements = related.announcements.bind(related);
  return { ...context, related: { ...relatedIn(cluster, unlisted, isPartial), announcements } };
}

function containerProblem(failure: Failure): Problem | undefined {
  const { workload, view, context } = failure;
  const { pod, spec } = view;
  const log = context.related.hasErrors(pod.pod, spec.name)
    ? (context.related.log(pod.pod, spec.name, false) ?? [])
    : [];
  const logged = loggedCause(failure, log);
  const checked = log.length > 0 ? failure : { ...failure, context: withoutObjectReads(context) };
  const cause = logged ?? specMistake(checked) ?? unstrippedPrefix(failure, log);
  if (cause === undefined) return undefined;
  const name = containerName(view);
  const state = pod.state === 'done' ? text('has completed', '완료') : text('is ready', '준비됨');
  return {
    key: `ready/${workload.id}`,
    ...podFields(pod, workload),
    evidence: [pod.id, workload.id, ...(cause.evidence ?? [])],
    ...(logged
      ? summary(
          'ErrorInLog',
          `${name.en} ${state.en}, but logs an error`,
          `${name.ko}의 상태는 ${state.ko}이지만 로그에 오류가 있습니다`,
        )
      : summary(
          'Misconfigured',
          `${name.en} ${state.en}, but a setting cannot work as written`,
          `${name.ko}의 상태는 ${state.ko}이지만 동작할 수 없는 설정이 있습니다`,
        )),
    // The application may do without what fails.
    severity: 'warning',
    reasoning: causeText(cause.details),
    container: log.length > 0 ? spec.name : undefined,
    suggestion: cause.command ?? cause.suggestion,
    nextStep: logged ? logsCommand(pod, spec.name) : describeCommand(pod.id),
    message: '',
  };
}

/** Checks one pod of each workload that has no known problem. The components of a cluster log many harmless errors. */
export function readyPodProblems(context: Context, known: readonly Problem[]): readonly Problem[] {
  const explained = new Set(
    known.filter(({ severity }) => severity !== 'note').flatMap(({ workload, evidence }) => [workload, ...evidence]),
  );
  const isChecked = (workload: Workload): boolean =>
    context.inspects?.(workload) === true && !workload.namespace.startsWith('kube-') && !explained.has(workload.id);
  return context.workloads.filter(isChecked).flatMap((workload) => {
    const held = heldUpdate(workload);
    if (held !== undefined) return [held];
    const createdAt = ({ pod }: Workload['pods'][number]): string => String(pod.metadata.creationTimestamp);
    const [pod] = workload.pods
      .filter(({ state }) => state === 'ready' || state === 'done')
      .sort((a, b) => createdAt(b).localeCompare(createdAt(a)));
    const views =
      pod === undefined ? [] : containersOf(pod).filter(({ isInit, status }) => !isInit || status.state?.running);
    return views
      .flatMap((view) => containerProblem({ workload, view, context }) ?? [])
      .filter(({ evidence }) => !evidence.some((id) => explained.has(id)))
      .slice(0, 1);
  });
}
