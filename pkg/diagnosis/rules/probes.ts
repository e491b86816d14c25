import type { Container, Probe } from '../../generated/types/core-v1.ts';
import type { ClusterState } from '../../recording/history/cluster-state.ts';
import { eventsAbout } from '../model/events-about.ts';
import type { Text } from '../model/language.ts';
import type { Workload } from '../model/workloads.ts';
import { joined, rollbackCommand, availabilityNote } from './rollback.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { shownBy, target, timeOf, type Cause, type PodOfWorkload } from './problem.ts';

/** Kubernetes' default of `failureThreshold`: less often, and a kubelet does nothing. Programs may need a while. */
const failuresMin = 3;

type Kind = 'readiness' | 'liveness' | 'startup';

interface FailedProbe {
  readonly kind: Kind;
  readonly container: Container;
  readonly probe: Probe;
  /** What the kubelet got for an answer. */
  readonly output: string;
}

/** The probe of a pod that fails for good. Only events say so. */
export function failedProbe({ pod, state }: PodOfWorkload, cluster: ClusterState): FailedProbe | undefined {
  if (state === 'ready' || state === 'stopping' || state === 'done') return undefined;
  for (const { reason, message = '', count = 1, series, involvedObject } of eventsAbout(cluster, pod)) {
    const [, name = '', output = ''] =
      /^(Readiness|Liveness|Startup) probe (?:failed|errored)[^:]*: ([^]*)$/.exec(message) ?? [];
    if (reason !== 'Unhealthy' || name === '') continue;
    const kind = name.toLowerCase() as Kind;
    const named = /\{(.+)\}$/.exec(involvedObject?.fieldPath ?? '')?.[1];
    const container = pod.spec?.containers.find(
      (own) => own[`${kind}Probe`] !== undefined && own.name === (named ?? own.name),
    );
    const probe = container?.[`${kind}Probe`];
    if ((series?.count ?? count) < (probe?.failureThreshold ?? failuresMin)) continue;
    if (container !== undefined && probe !== undefined) return { kind, container, probe, output: output.trim() };
  }
  return undefined;
}

const portOf = ({ httpGet, tcpSocket, grpc }: Probe): string | number | undefined =>
  httpGet?.port ?? tcpSocket?.port ?? grpc?.port;

function gotText({ probe, output }: FailedProbe): Text {
  const port = portOf(probe) ?? '';
  const code = /statuscode: (\d+)/.exec(output)?.[1];
  if (code !== undefined) return { en: `it answers with \`${code}\``, ko: `응답 코드가 \`${code}\`입니다` };
  if (/connection refused/.test(output))
    return { en: `nobody listens on port \`${port}\``, ko: `\`${port}\` 포트에서 아무도 듣지 않습니다` };
  if (/strconv\.\w+: parsing/.test(output))
    return { en: 'the container has no port of that name', ko: '컨테이너에 그런 이름의 포트가 없습니다' };
  if (/deadline exceeded|timed? ?out|Client\.Timeout/i.test(output))
    return { en: 'it does not answer in time', ko: '제시간에 응답하지 않습니다' };
  const text = output.replaceAll('`', "'").slice(0, 200);
  return { en: `it got: ${text}`, ko: `받은 응답: ${text}` };
}

/** Asks on the one port that the container opens, if the probe asks on another. */
function rightPort(workload: Workload, { kind, container, probe }: FailedProbe): string | undefined {
  const ports = container.ports ?? [];
  const asks = portOf(probe);
  const [only] = ports;
  const known = ports.some(({ containerPort, name }) => containerPort === asks || name === asks);
  const way = probe.httpGet ? 'httpGet' : probe.tcpSocket ? 'tcpSocket' : undefined;
  if (known || ports.length !== 1 || only === undefined || way === undefined) return undefined;
  if (!['Deployment', 'StatefulSet', 'DaemonSet'].includes(workload.kind)) return undefined;
  const containers = [{ name: container.name, [`${kind}Probe`]: { [way]: { port: only.containerPort } } }];
  const patch = JSON.stringify({ spec: { template: { spec: { containers } } } });
  return kubectlCommand({
    verb: 'patch',
    operands: [target(workload)],
    flags: { patch },
    namespace: workload.namespace,
  });
}

const koreanNames: Readonly<Record<Kind, string>> = { readiness: '준비성', liveness: '활성', startup: '스타트업' };

const consequences: Readonly<Record<Kind, Text>> = {
  readiness: { en: 'So no request is sent to it.', ko: '그래서 요청이 전달되지 않습니다.' },
  liveness: {
    en: 'So its machine ends it and starts it again.',
    ko: '그래서 노드가 컨테이너를 끝내고 다시 시작합니다.',
  },
  startup: {
    en: 'So its machine takes it for one that never started.',
    ko: '그래서 노드는 시작에 실패한 것으로 봅니다.',
  },
};

/** A program runs, and the question whether it is well gets no good answer. */
export const probeFails: Cause = (workload, { cluster }) => {
  for (const pod of workload.pods) {
    const failed = failedProbe(pod, cluster);
    if (failed === undefined) continue;
    const { kind, probe, output } = failed;
    const [got, port] = [gotText(failed), portOf(probe)];
    const path = probe.httpGet === undefined ? '' : ` \`${probe.httpGet.path ?? '/'}\``;
    const on = port === undefined ? '' : ` on port \`${port}\``;
    const command = rightPort(workload, failed) ?? rollbackCommand(workload, pod);
    const opened = (failed.container.ports ?? []).map(({ containerPort }) => `\`${containerPort}\``).join(', ');
    const opens = { en: `The container opens ${opened}.`, ko: `컨테이너가 여는 포트: ${opened}.` };
    return {
      key: `probe/${workload.id}`,
      ...shownBy(pod, workload),
      container: failed.container.name,
      sentence: {
        en: `It runs, but fails its ${kind} check`,
        ko: `실행 중이지만 ${koreanNames[kind]} 프로브에 실패합니다`,
      },
      reasoning: joined(
        {
          en: `Its machine asks${path}${on} whether it is well, and ${got.en}.`,
          ko: `노드가${port === undefined ? '' : ` \`${port}\` 포트에서`}${path} 상태를 묻는데, ${got.ko}.`,
        },
        /refused/.test(output) && opened !== '' ? opens : undefined,
        consequences[kind],
        workload.ready > 0 ? availabilityNote(workload, pod) : undefined,
      ),
      ...(command !== undefined && { command }),
      message: `${kind[0]?.toUpperCase()}${kind.slice(1)} probe failed: ${output}`,
      since: timeOf(pod.pod.status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime),
    };
  }
  return undefined;
};
