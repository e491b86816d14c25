import type { ContainerState, ContainerStatus } from '../../../generated/types/core-v1.ts';
import { exitReason } from '../exit-reason.ts';
import { routine, type Description } from './description.ts';
import { lookup } from '../lookup.ts';

const waits: Readonly<Record<string, (name: string) => Description>> = {
  ContainerCreating: (name) => ({ en: `is starting \`${name}\``, ko: `\`${name}\` 시작 중` }),
  PodInitializing: (name) => ({ en: `is preparing \`${name}\``, ko: `\`${name}\` 준비 작업 중` }),
  ErrImagePull: (name) => ({ en: `cannot get the image of \`${name}\``, ko: `\`${name}\`의 이미지를 가져오지 못함` }),
  ImagePullBackOff: (name) => ({
    en: `waits before it tries to get the image of \`${name}\` again`,
    ko: `\`${name}\` 이미지를 다시 가져오기 전 대기`,
  }),
  ErrImageNeverPull: (name) => ({
    en: `has no image for \`${name}\`, and may not get it`,
    ko: `\`${name}\` 이미지가 없고 가져오는 것도 금지됨`,
  }),
  InvalidImageName: (name) => ({
    en: `cannot read the image's name of \`${name}\``,
    ko: `\`${name}\` 이미지 이름이 잘못됨`,
  }),
  CrashLoopBackOff: (name) => ({ en: `waits before it starts \`${name}\` again`, ko: `\`${name}\` 재시작 전 대기` }),
  CreateContainerConfigError: (name) => ({
    en: `misses a part of the settings of \`${name}\``,
    ko: `\`${name}\` 설정의 일부를 찾지 못함`,
  }),
};

function toldState(name: string, state: ContainerState, ready: boolean): Description {
  const { waiting, terminated } = state;
  if (waiting !== undefined) {
    const told = lookup(waits, waiting.reason)?.(name);
    const reason = waiting.reason ?? '';
    return told ?? { en: `cannot start \`${name}\`: ${reason}`, ko: `\`${name}\` 시작할 수 없음: ${reason}` };
  }
  if (terminated !== undefined) {
    const { exitCode } = terminated;
    if (exitCode === 0) return { en: `saw \`${name}\` end by itself`, ko: `\`${name}\` 스스로 종료됨` };
    const why = exitReason(terminated);
    return {
      en: `saw \`${name}\` end with exit code ${exitCode}: ${why.en}`,
      ko: `\`${name}\` 종료 코드 ${exitCode}: ${why.ko}`,
    };
  }
  return ready
    ? { en: `runs \`${name}\``, ko: `\`${name}\` 실행됨` }
    : { en: `has started \`${name}\``, ko: `\`${name}\` 시작함` };
}

/** `waiting ErrImagePull`: two states with the same text are the same news. */
function stateKey({ state, restartCount }: ContainerStatus): string {
  if (state?.waiting !== undefined) return `waiting ${state.waiting.reason ?? ''}`;
  return state?.terminated === undefined ? `running ${restartCount}` : `terminated ${restartCount}`;
}

/** After the first failure a kubelet goes back and forth between these two. */
const again = new Set(['waiting ErrImagePull', 'waiting ImagePullBackOff']);

/** The news of a pod's containers: the worst of those that changed, since a pod is as good as its worst container. */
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
  const told = toldState(name, worst.state, worst.ready);
  const old = was.get(worst.name);
  const repeats = old !== undefined && again.has(stateKey(old)) && again.has(stateKey(worst));
  return repeats && worst.state.waiting?.reason === 'ErrImagePull' ? routine(told) : told;
}
