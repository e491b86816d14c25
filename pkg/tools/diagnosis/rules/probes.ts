import { quantityToNumber } from '../../../api/quantity.ts';
import type { ContainerStateTerminated, Probe } from '../../../generated/types/core-v1.ts';
import {
  isLoopback,
  koreanOrigin,
  listenersOf,
  observedListeners,
  servingContainers,
  type Listener,
} from '../causes/listeners.ts';
import { eventsAbout, lastSeen } from '../model/events-about.ts';
import type { Text } from '../model/language.ts';
import type { Workload } from '../model/workloads.ts';
import { logsCommand, patchTemplateCommand } from './commands.ts';
import {
  activeContainers,
  containerName,
  containerPatch,
  hasMaskedSettings,
  mentionsPort,
  runTimeMs,
  unexpectedExit,
  type ContainerView,
} from './containers.ts';
import {
  codeList,
  hasLasted,
  joined,
  podFields,
  readinessChangedAt,
  summary,
  text,
  timeOf,
  type Context,
  type Problem,
  type WorkloadRule,
} from './problem.ts';
import { isStillStarting, rejectedRequest } from './probe-responses.ts';
import { availabilityNote, rollbackCommand } from './rollback.ts';
import { slowStart, standby } from './standby.ts';

const kinds = {
  startup: { en: 'Startup', ko: '스타트업' },
  liveness: { en: 'Liveness', ko: '활성' },
  readiness: { en: 'Readiness', ko: '준비성' },
} as const;

type Kind = keyof typeof kinds;

interface FailedProbe {
  readonly kind: Kind;
  readonly view: ContainerView;
  readonly probe: Probe;
  /** The message and time of the latest event. */
  readonly message: string;
  readonly at: number;
  /** Where the pod's containers seem to listen. Empty if that is unknown, or the connection was not refused. */
  readonly listeners: readonly Listener[];
  /** Why the server's response shows that waiting does not help. */
  readonly rejection: Text | undefined;
}

const otherContainer = 'another container';

function podListeners(view: ContainerView, { related }: Context): readonly Listener[] {
  const { pod } = view;
  const own = observedListeners(view, related);
  const others = servingContainers(pod.pod).filter((spec) => spec !== view.spec);
  return own.length === 0
    ? []
    : [
        ...own,
        ...others.flatMap((spec) =>
          listenersOf({ spec, pod }, related).map((one) => ({ ...one, origin: otherContainer })),
        ),
      ];
}

/** Returns a probe that has failed at least `failureThreshold` times. Only events record probe failures. */
function failedProbe(view: ContainerView, kind: Kind, context: Context): FailedProbe | undefined {
  const probe = view.spec[`${kind}Probe`];
  if (probe === undefined) return undefined;
  const events = eventsAbout(context.cluster, view.pod.pod).filter(({ reason, message = '', involvedObject }) => {
    const container = /\{(.+)\}$/.exec(involvedObject?.fieldPath ?? '')?.[1] ?? view.spec.name;
    return reason === 'Unhealthy' && container === view.spec.name && message.includes(`${kinds[kind].en} probe `);
  });
  const failures = events.reduce((sum, { series, count = 1 }) => sum + (series?.count ?? count), 0);
  const [latest] = events;
  if (latest === undefined || failures < (probe.failureThreshold ?? 3)) return undefined;
  const message = latest.message?.trim() ?? '';
  const listeners = message.includes('connection refused') && !probe.exec ? podListeners(view, context) : [];
  return {
    kind,
    view,
    probe,
    message,
    at: timeOf(lastSeen(latest)) ?? 0,
    listeners,
    rejection: rejectedRequest(probe, message, view, context),
  };
}

/** Returns the least time in which a probe can reach its failure threshold. */
const secondsToFail = ({ initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 }: Probe): number =>
  initialDelaySeconds + periodSeconds * (failureThreshold - 1);

/** Exit codes after SIGTERM or SIGKILL. Many servers exit with 0 on SIGTERM. */
const killedCodes: readonly number[] = [0, 137, 143];

export const mayBeKilledBy = (probe: Probe, exit: ContainerStateTerminated): boolean =>
  killedCodes.includes(exit.exitCode) && (runTimeMs(exit) ?? 0) >= Math.max(1, secondsToFail(probe) - 1) * 1000;

/** Returns the startup or liveness probe because of which the kubelet restarts a container. */
export function restartingProbe(view: ContainerView, context: Context): FailedProbe | undefined {
  const exit = unexpectedExit(view, context);
  const startup = failedProbe(view, 'startup', context);
  if (exit === undefined) return view.status.state?.running && view.status.started !== true ? startup : undefined;
  if (exit.reason === 'OOMKilled') return undefined;
  // Probes also fail while an application crashes by itself, so the run must have been long enough for a kill.
  // Events are rate-limited, so the latest one may be older than the run.
  return [startup, failedProbe(view, 'liveness', context)]
    .filter((failed) => failed !== undefined)
    .sort((a, b) => b.at - a.at)
    .find(
      ({ probe, at }) =>
        (runTimeMs(exit) ?? Infinity) >= (secondsToFail(probe) - 1) * 1000 &&
        (killedCodes.includes(exit.exitCode) || at >= (timeOf(exit.startedAt) ?? 0)),
    );
}

const portOf = ({ httpGet, tcpSocket, grpc }: Probe): string | number | undefined =>
  httpGet?.port ?? tcpSocket?.port ?? grpc?.port;

const isRefused = ({ message }: FailedProbe): boolean => message.includes('connection refused');

/** Returns the listeners on the probe's port. */
function probedListeners({ probe, view, listeners }: FailedProbe): readonly Listener[] {
  const port = portOf(probe);
  const number = view.spec.ports?.find(({ name }) => name === port)?.containerPort ?? port;
  return listeners.filter((one) => one.port === number);
}

/** Reports whether the probe uses a port on which the pod does not listen, or that nothing else in its spec refers to. */
function hasWrongPort(failed: FailedProbe): boolean {
  const port = portOf(failed.probe);
  const { spec, pod } = failed.view;
  if (failed.rejection !== undefined) return false;
  // A variable sets only the main port, and a slow application may open another one for its probes.
  const hasSeveral = (spec.ports ?? []).length > 1 || mentionsPort(spec, Number(port));
  if (failed.listeners[0]?.origin.includes('variable') && hasSeveral) return false;
  if (failed.listeners.length > 0) return probedListeners(failed).length === 0;
  if (typeof port === 'string') return !spec.ports?.some(({ name }) => name === port);
  if (port === undefined || !isRefused(failed) || (spec.ports ?? []).length === 0) return false;
  return !(pod.pod.spec?.containers ?? []).some(
    (one) => one.ports?.some(({ containerPort }) => containerPort === port) || mentionsPort(one, port),
  );
}

/** Returns the start-up time that a readiness probe allows. A raised `failureThreshold` shows that intent, too. */
export function readinessSeconds({ initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 }: Probe): number {
  return initialDelaySeconds + (failureThreshold > 3 ? periodSeconds * failureThreshold : 0);
}

function readinessFailure(view: ContainerView, context: Context): FailedProbe | undefined {
  const { status, pod } = view;
  if (status.ready || status.state?.running === undefined || unexpectedExit(view, context)) return undefined;
  const failed = failedProbe(view, 'readiness', context);
  if (failed === undefined) return undefined;
  // Readiness probes normally fail while an application starts.
  const since = Math.max(readinessChangedAt(pod) ?? 0, timeOf(status.state.running.startedAt) ?? 0);
  const isOverdue = hasLasted(context, since, context.graceMs === 0 ? 0 : readinessSeconds(failed.probe) * 1000);
  return isOverdue || hasWrongPort(failed) || /statuscode: 40[0-5]/.test(failed.message) ? failed : undefined;
}

function checkText({ httpGet, exec, ...probe }: Probe): Text {
  const port = portOf(probe) ?? httpGet?.port;
  if (exec !== undefined) return text('The probe command', '프로브 명령');
  if (httpGet === undefined) return text(`The probe on port \`${port}\``, `\`${port}\` 포트 프로브`);
  const path = httpGet.path ?? '/';
  return text(`GET \`${path}\` on port \`${port}\``, `\`${port}\` 포트의 GET \`${path}\``);
}

function resultText({ probe, message }: FailedProbe): Text {
  const code = /statuscode: (\d+)/.exec(message)?.[1];
  if (code !== undefined) return text(`returns HTTP \`${code}\``, `HTTP \`${code}\` 응답`);
  if (message.includes('connection refused')) return text('is refused', '연결 거부');
  if (/strconv\.\w+: parsing|port "[^"]*" not found/.test(message))
    return text('fails, because the container has no port of that name', '그런 이름의 포트 없음');
  const seconds = probe.timeoutSeconds ?? 1;
  if (/deadline exceeded|timed? ?out|Client\.Timeout/i.test(message))
    return text(`exceeds \`timeoutSeconds: ${seconds}\``, `\`timeoutSeconds: ${seconds}\` 초과`);
  return text('fails', '실패');
}

/** Explains a probe that connects to an address on which the container does not listen. */
function wrongAddress(failed: FailedProbe): Text | undefined {
  const { host } = failed.probe.httpGet ?? failed.probe.tcpSocket ?? {};
  if (host && failed.view.pod.pod.spec?.hostNetwork !== true && /dial tcp/.test(failed.message))
    return text(
      `The kubelet connects to \`host: ${host}\` from the node, not from the pod. Remove \`host\`, or send a Host header with \`httpHeaders\`.`,
      `kubelet은 파드가 아니라 노드에서 \`host: ${host}\` 주소로 연결합니다. \`host\`를 지우거나 \`httpHeaders\`로 Host 헤더를 보내세요.`,
    );
  const listeners = probedListeners(failed);
  if (listeners.length === 0 || !listeners.every(({ address }) => isLoopback(address))) return undefined;
  return text(
    `According to ${listeners[0]?.origin}, it listens only on \`${listeners[0]?.address}\`, but the kubelet connects to the pod's IP. Listen on \`0.0.0.0\`.`,
    `\`${listeners[0]?.address}\`에서만 수신하지만(근거: ${koreanOrigin(listeners[0])}) kubelet은 파드의 IP로 연결합니다. \`0.0.0.0\`에서 수신하세요.`,
  );
}

function adviceFor(failed: FailedProbe): Text | undefined {
  const { kind, probe, view, message, listeners } = failed;
  const address = wrongAddress(failed);
  if (address !== undefined) return address;
  if (
    hasWrongPort(failed) &&
    listeners.length > 0 &&
    !view.spec.ports?.some(({ containerPort }) => containerPort === listeners[0]?.port)
  )
    return text(
      `According to ${listeners[0]?.origin}, it listens on port \`${listeners[0]?.port}\`.`,
      `\`${listeners[0]?.port}\` 포트에서 수신합니다(근거: ${koreanOrigin(listeners[0])}).`,
    );
  const declared = codeList((view.spec.ports ?? []).map(({ containerPort }) => containerPort));
  if (hasWrongPort(failed))
    return declared === ''
      ? undefined
      : text(`The container declares port ${declared}.`, `컨테이너가 선언한 포트: ${declared}.`);
  if (failed.rejection !== undefined) return failed.rejection;
  if (kind === 'liveness' && isStillStarting(message))
    return text(
      'The application is still starting when the kubelet kills it. Add a `startupProbe`, or let this probe accept that state.',
      '애플리케이션이 시작하는 도중에 kubelet이 종료시킵니다. `startupProbe`를 추가하거나 이 프로브가 그 상태를 허용하게 하세요.',
    );
  const cpu = view.spec.resources?.limits?.['cpu'];
  const throttled =
    cpu !== undefined &&
    quantityToNumber(cpu) <= 0.1 &&
    text(`Its CPU limit of ${cpu} slows it down.`, `CPU 제한(${cpu}) 때문에 느려집니다.`);
  if (/deadline exceeded|timed? ?out/i.test(message))
    return joined(text('If it is only slow, raise that value.', '단지 느린 것이라면 그 값을 높이세요.'), throttled);
  if (!isRefused(failed) || probe.exec !== undefined) return undefined;
  if (kind === 'readiness')
    return text(
      "Nothing listens on that port of the pod's IP yet.",
      '아직 파드 IP의 그 포트에서 수신하는 프로세스가 없습니다.',
    );
  const seconds = secondsToFail(probe) + (probe.periodSeconds ?? 10);
  const remedy =
    kind === 'startup'
      ? text('raise `failureThreshold`', '`failureThreshold` 값을 높이세요')
      : text('add a `startupProbe`', '`startupProbe`를 추가하세요');
  return text(
    `The container is killed if it does not listen within about ${seconds} seconds. If it starts slowly, ${remedy.en}.`,
    `약 ${seconds}초 안에 수신을 시작하지 않으면 컨테이너가 종료됩니다. 시작이 느리다면 ${remedy.ko}.`,
  );
}

/** Returns the patch that points the probe at the container's only port, or that gives the container ten minutes. */
function patchFor(failed: FailedProbe): object | undefined {
  const { kind, probe, view } = failed;
  const { httpGet, tcpSocket, grpc } = probe;
  if (wrongAddress(failed) ?? failed.rejection) return undefined;
  if (!hasWrongPort(failed)) {
    if (kind === 'readiness' || !isRefused(failed) || probe.exec !== undefined) return undefined;
    if (hasMaskedSettings(view.spec)) return undefined;
    return containerPatch(view, {
      startupProbe: { httpGet, tcpSocket, grpc, periodSeconds: 5, failureThreshold: 120 },
    });
  }
  const own = failed.listeners.filter(({ origin }) => origin !== otherContainer).map(({ port }) => port);
  const ports = own.length > 0 ? own : view.spec.ports?.map(({ containerPort }) => containerPort);
  const [only, ...others] = new Set(ports);
  if (only === undefined || others.length > 0) return undefined;
  const handler = httpGet ? 'httpGet' : tcpSocket ? 'tcpSocket' : 'grpc';
  return containerPatch(view, { [`${kind}Probe`]: { [handler]: { port: only } } });
}

function problemOf(workload: Workload, failed: FailedProbe, context: Context): Problem {
  const { kind, view, probe, message } = failed;
  const { pod, spec, status } = view;
  const [name, check, result, patch] = [containerName(view), checkText(probe), resultText(failed), patchFor(failed)];
  const reason = `${kinds[kind].en} probe failed`;
  const patchCommand = patch && patchTemplateCommand(workload, patch);
  // A log may have announced only the first of several ports so far.
  const isCertain = hasWrongPort(failed) && !/log|variable|configuration/.test(failed.listeners[0]?.origin ?? '');
  const isMistake = hasWrongPort(failed) || (wrongAddress(failed) ?? failed.rejection) !== undefined;
  const previous = kind !== 'readiness' && status.state?.running !== undefined && status.restartCount > 0;
  return {
    key: `probe/${workload.id}`,
    ...podFields(pod, workload),
    ...(kind === 'readiness'
      ? summary(reason, `${name.en} is running but not ready`, `${name.ko} 상태가 실행 중이지만 준비되지 않았습니다`)
      : summary(
          reason,
          `the kubelet restarts ${name.en}`,
          `${kinds[kind].ko} 프로브 실패로 ${name.ko} 재시작이 반복됩니다`,
        )),
    reasoning: joined(
      text(`${check.en} ${result.en}.`, `${check.ko}: ${result.ko}.`),
      adviceFor(failed),
      availabilityNote(workload, pod),
    ),
    explains:
      isCertain || wrongAddress(failed) || (kind === 'liveness' && isStillStarting(message))
        ? undefined
        : probe.exec && !/timed? ?out/.test(message)
          ? 'symptom'
          : 'mechanism',
    ...(kind === 'readiness' && !isMistake && slowStart(workload, pod, context)),
    ...(kind === 'readiness' && standby(workload, pod, context)),
    handler: probe.exec && { field: `${kind}Probe`, command: probe.exec.command ?? [] },
    container: spec.name,
    previousLog: previous,
    command: (isCertain ? patchCommand : undefined) ?? rollbackCommand(workload, pod),
    suggestion: isCertain ? undefined : patchCommand,
    nextStep: logsCommand(pod, spec.name, previous),
    message,
  };
}

/** Finds a container whose startup, liveness or readiness probe keeps failing. */
export const probeFailure: WorkloadRule = (workload, context) => {
  for (const view of activeContainers(workload)) {
    const failed = restartingProbe(view, context) ?? readinessFailure(view, context);
    if (failed !== undefined) return problemOf(workload, failed, context);
  }
  return undefined;
};
