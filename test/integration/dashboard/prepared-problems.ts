import type { Text } from '../../../pkg/diagnosis/model/language.ts';

export interface PreparedProblem {
  /** The manifest in `problems/`. */
  readonly file: string;
  /** The exact text that the dashboard shows. */
  readonly sentence: Text;
  /** True if the problem appears without a kubelet. */
  readonly withoutContainers: boolean;
}

/** Workloads that each fail for a different reason. */
export const preparedProblems: readonly PreparedProblem[] = [
  {
    file: 'wrong-selector.yaml',
    sentence: { en: 'The Service cart leads to no pod', ko: 'cart 서비스가 연결되는 파드가 없습니다' },
    withoutContainers: true,
  },
  {
    file: 'no-room.yaml',
    sentence: { en: 'No machine has room for it', ko: '들어갈 자리가 있는 노드가 없습니다' },
    withoutContainers: true,
  },
  {
    file: 'taint.yaml',
    sentence: {
      en: 'The only machine that it may use is closed to it',
      ko: '쓸 수 있는 유일한 노드가 닫혀 있습니다',
    },
    withoutContainers: true,
  },
  {
    file: 'bad-image.yaml',
    sentence: { en: 'There is no image nginx:1.3O', ko: 'nginx:1.3O 이미지가 없습니다' },
    withoutContainers: false,
  },
  {
    file: 'lying-probe.yaml',
    sentence: {
      en: 'It runs, but fails its readiness check',
      ko: '실행 중이지만 준비성 프로브에 실패합니다',
    },
    withoutContainers: false,
  },
  {
    file: 'quota.yaml',
    sentence: {
      en: 'The quota of small has no room for more pods',
      ko: 'small 네임스페이스 쿼터에 파드를 더 둘 자리가 없습니다',
    },
    withoutContainers: true,
  },
  {
    file: 'service-port.yaml',
    sentence: {
      en: 'The Service pay leads to port http, which it does not have',
      ko: 'pay 서비스가 컨테이너에 없는 http 포트로 연결됩니다',
    },
    withoutContainers: true,
  },
  {
    file: 'missing-configmap.yaml',
    sentence: { en: 'There is no ConfigMap price-list', ko: 'price-list 컨피그맵이 없습니다' },
    withoutContainers: false,
  },
  {
    file: 'crash.yaml',
    sentence: {
      en: 'It starts and fails, again and again',
      ko: '시작할 때마다 실패합니다',
    },
    withoutContainers: false,
  },
  {
    file: 'memory.yaml',
    sentence: { en: 'It needs more memory than it may have', ko: '허용된 메모리가 모자랍니다' },
    withoutContainers: false,
  },
  {
    file: 'account.yaml',
    sentence: {
      en: 'It wants to run as robot, whom nobody knows',
      ko: 'robot 서비스 어카운트가 없습니다',
    },
    withoutContainers: true,
  },
  {
    file: 'label.yaml',
    sentence: {
      en: 'No machine has what it asks for: disk=ssd',
      ko: '요구하는 노드가 없습니다: disk=ssd',
    },
    withoutContainers: true,
  },
  {
    file: 'missing-key.yaml',
    sentence: { en: 'The Secret login has no key password', ko: 'login 시크릿에 password 키가 없습니다' },
    withoutContainers: false,
  },
];
