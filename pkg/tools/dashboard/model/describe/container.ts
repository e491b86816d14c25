import type { ContainerState, ContainerStatus } from '../../../../generated/types/core-v1.ts';
import { exitReason } from '../../../diagnosis/model/exit-reason.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import { asFailure, routine, type Description } from './description.ts';
import { lookup } from '../../../diagnosis/model/lookup.ts';

/** Explanations of waiting reasons. They follow the reason, as kubectl prints it. */
const explanations: Readonly<Record<string, Text>> = {
  ErrImagePull: { en: 'the image cannot be pulled', ko: '이미지를 가져올 수 없음' },
  ImagePullBackOff: { en: 'waiting to retry the pull', ko: '이미지 가져오기 재시도 대기' },
  ErrImageNeverPull: { en: 'the image is not on the node', ko: '노드에 이미지가 없음' },
  CrashLoopBackOff: { en: 'waiting to restart', ko: '재시작 대기' },
  CreateContainerConfigError: { en: 'the container configuration is invalid', ko: '컨테이너 설정이 잘못됨' },
};

function describeState(name: string, state: ContainerState, ready: boolean): Description {
  const { waiting, terminated } = state;
  if (waiting !== undefined) {
    const reason = waiting.reason ?? 'Waiting';
    const why = lookup(explanations, reason);
    return {
      en: `reported ${reason} for \`${name}\`${why ? `: ${why.en}` : ''}`,
      ko: `\`${name}\` ${reason}${why ? `: ${why.ko}` : ''}`,
      isFailure: !/^(?:Waiting|ContainerCreating|PodInitializing)$/.test(reason),
    };
  }
  if (terminated !== undefined) {
    const { exitCode } = terminated;
    if (exitCode === 0) return { en: `reported Completed for \`${name}\``, ko: `\`${name}\` 정상 종료(Completed)` };
    const why = exitReason(terminated);
    return asFailure({
      en: `reported exit code ${exitCode} for \`${name}\`: ${why.en}`,
      ko: `\`${name}\` 종료 코드 ${exitCode}: ${why.ko}`,
    });
  }
  return ready
    ? { en: `reported \`${name}\` Running`, ko: `\`${name}\` 실행 중(Running)` }
    : { en: `started \`${name}\``, ko: `\`${name}\` 시작` };
}

/** Returns a key such as `waiting ErrImagePull`. States with the same key are not reported twice. */
function stateKey({ state, restartCount }: ContainerStatus): string {
  if (state?.waiting !== undefined) return `waiting ${state.waiting.reason ?? ''}`;
  return state?.terminated === undefined ? `running ${restartCount}` : `terminated ${restartCount}`;
}

/** After a failed pull, the kubelet alternates between these two states. */
const pullStates = new Set(['waiting ErrImagePull', 'waiting ImagePullBackOff']);

/** Describes the most severe state change among a pod's containers. */
export function describeContainers(
  pod: string,
  before: readonly ContainerStatus[],
  after: readonly ContainerStatus[],
): Description | undefined {
  const was = new Map(before.map((status) => [status.name, status]));
  const changed = after.filter((status) => {
    const old = was.get(status.name);
    return status.state !== undefined && (old === undefined || stateKey(old) !== stateKey(status));
  });
  const weight = ({ state }: ContainerStatus): number =>
    (state?.terminated?.exitCode ?? 0) !== 0
      ? 3
      : state?.waiting !== undefined
        ? 2
        : state?.running !== undefined
          ? 1
          : 0;
  const [worst] = changed.sort((a, b) => weight(b) - weight(a));
  if (worst?.state === undefined) return undefined;
  const name = after.length > 1 ? `${pod} ${worst.name}` : pod;
  const described = describeState(name, worst.state, worst.ready);
  const old = was.get(worst.name);
  const repeats = old !== undefined && pullStates.has(stateKey(old)) && pullStates.has(stateKey(worst));
  return repeats && worst.state.waiting?.reason === 'ErrImagePull' ? routine(described) : described;
}
