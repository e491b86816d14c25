import type { ContainerStateTerminated } from '../../../generated/types/core-v1.ts';
import { eventsAbout } from '../model/events-about.ts';
import { exitReason } from '../model/exit-reason.ts';
import type { Text } from '../model/language.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand, logsCommand } from './commands.ts';
import {
  activeContainers,
  commandLine,
  containerName,
  runTimeMs,
  statusReason,
  unexpectedExit,
  type ContainerView,
} from './containers.ts';
import { mayBeKilledBy, restartingProbe } from './probes.ts';
import {
  joined,
  podFields,
  summary,
  text,
  type Context,
  type Explanation,
  type Problem,
  type WorkloadRule,
} from './problem.ts';
import { availabilityNote, rollbackCommand } from './rollback.ts';

type Exit = ContainerStateTerminated;

const batchMsMin = 10_000;

const failedToStart = ({ reason }: Exit): boolean => reason === 'StartError' || reason === 'ContainerCannotRun';

function adviceFor({ spec }: ContainerView, exit: Exit): Text | undefined {
  const probe = spec.livenessProbe ?? spec.startupProbe;
  // Without events, the status alone does not show that the kubelet stopped the container.
  if (probe !== undefined && mayBeKilledBy(probe, exit))
    return text(
      'A failing liveness or startup probe would also end it like this, but no event confirms that.',
      '활성 프로브나 스타트업 프로브가 실패해도 이렇게 종료되지만, 이를 확인해 주는 이벤트는 없습니다.',
    );
  if (exit.exitCode === 0)
    return joined(
      commandLine(spec) === '' &&
        text(
          "It sets no `command`, and the image's default command exits.",
          '`command` 설정이 없고, 이미지의 기본 명령은 바로 종료됩니다.',
        ),
      text(
        'The kubelet restarts it anyway. Run a long-lived foreground process, or use a Job for a task that finishes.',
        'kubelet은 그래도 재시작합니다. 계속 실행되는 포그라운드 프로세스를 쓰거나, 끝나는 작업이라면 잡을 쓰세요.',
      ),
    );
  return undefined;
}

function explain(view: ContainerView, exit: Exit): Explanation {
  const name = containerName(view);
  const reason = statusReason(view, view.pod.pod.spec?.restartPolicy === 'Never' ? 'Error' : 'CrashLoopBackOff');
  if (failedToStart(exit))
    return {
      ...summary(reason, `${name.en} cannot start`, `${name.ko} 시작에 실패합니다`),
      reasoning: text(
        'The container runtime could not run its command.',
        '컨테이너 런타임이 명령을 실행하지 못했습니다.',
      ),
    };
  const { exitCode } = exit;
  const { restartCount } = view.status;
  const meaning = exitReason(exit);
  return {
    ...summary(reason, `${name.en} exits with code ${exitCode}`, `${name.ko} 종료 코드는 ${exitCode}입니다`),
    reasoning: joined(
      text(
        `Exit code \`${exitCode}\`: ${meaning.en}. Restarts: ${restartCount}.`,
        `종료 코드 \`${exitCode}\`: ${meaning.ko}. 재시작 ${restartCount}회.`,
      ),
      adviceFor(view, exit),
    ),
  };
}

function postStartFailure(workload: Workload, view: ContainerView, { cluster }: Context): Problem | undefined {
  const { pod, spec } = view;
  const event = eventsAbout(cluster, pod.pod).find(({ reason }) => reason === 'FailedPostStartHook');
  if (spec.lifecycle?.postStart === undefined || event === undefined) return undefined;
  const name = containerName(view);
  return {
    key: `hook/${workload.id}`,
    ...podFields(pod, workload),
    ...summary(
      'FailedPostStartHook',
      `the postStart hook of ${name.en} fails`,
      `${name.ko}의 postStart 훅이 실패합니다`,
    ),
    reasoning: joined(
      text(
        'The kubelet kills a container whose `lifecycle.postStart` hook fails.',
        '`lifecycle.postStart` 훅이 실패하면 kubelet이 컨테이너를 종료합니다.',
      ),
      availabilityNote(workload, pod),
    ),
    explains: 'mechanism',
    handler: { field: 'postStart', command: spec.lifecycle.postStart.exec?.command ?? [] },
    container: spec.name,
    command: rollbackCommand(workload, pod),
    nextStep: describeCommand(pod.id),
    message: event.message ?? '',
  };
}

/** Finds a container that keeps exiting, unless the OOM killer or a probe is the cause. */
export const crashLoop: WorkloadRule = (workload, context) => {
  for (const view of activeContainers(workload)) {
    const { pod, spec, status } = view;
    const exit = unexpectedExit(view, context);
    const isRunning = status.state?.running !== undefined;
    // One restart is not a loop.
    if (exit === undefined || exit.reason === 'OOMKilled' || (isRunning && status.restartCount < 2)) continue;
    if (restartingProbe(view, context) !== undefined) continue;
    const hook = postStartFailure(workload, view, context);
    if (hook !== undefined) return hook;
    const explanation = explain(view, exit);
    return {
      key: `crash/${workload.id}`,
      ...podFields(pod, workload),
      ...explanation,
      reasoning: joined(explanation.reasoning, availabilityNote(workload, pod)),
      // Some workers exit after each batch, and rely on the restart.
      ...(exit.exitCode === 0 && (runTimeMs(exit) ?? 0) >= batchMsMin && { severity: 'warning' }),
      explains: exit.exitCode === 0 ? 'mechanism' : 'symptom',
      container: spec.name,
      previousLog: isRunning,
      command: rollbackCommand(workload, pod),
      nextStep: failedToStart(exit) ? describeCommand(pod.id) : logsCommand(pod, spec.name, isRunning),
      message: exit.message ?? '',
    };
  }
  return undefined;
};
