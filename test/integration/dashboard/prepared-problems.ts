import type { Text } from '../../../pkg/tools/diagnosis/model/language.ts';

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
    sentence: {
      en: 'No endpoints: the selector of Service cart matches no pods',
      ko: 'No endpoints: cart 서비스의 셀렉터와 일치하는 파드가 없습니다',
    },
    withoutContainers: true,
  },
  {
    file: 'insufficient-cpu.yaml',
    sentence: { en: 'Unschedulable: insufficient cpu', ko: 'Unschedulable: cpu 리소스가 부족합니다' },
    withoutContainers: true,
  },
  {
    file: 'taint.yaml',
    sentence: {
      en: 'Unschedulable: the pod does not tolerate taint node-role.kubernetes.io/control-plane:NoSchedule',
      ko: 'Unschedulable: 파드가 node-role.kubernetes.io/control-plane:NoSchedule 테인트를 용인하지 않습니다',
    },
    withoutContainers: true,
  },
  {
    file: 'bad-image.yaml',
    sentence: {
      en: 'ImagePullBackOff: image nginx:1.3O was not found',
      ko: 'ImagePullBackOff: nginx:1.3O 이미지를 찾을 수 없습니다',
    },
    withoutContainers: false,
  },
  {
    file: 'probe-port.yaml',
    sentence: {
      en: 'Readiness probe failed: container nginx is running but not ready',
      ko: 'Readiness probe failed: 컨테이너 nginx 상태가 실행 중이지만 준비되지 않았습니다',
    },
    withoutContainers: false,
  },
  {
    file: 'quota.yaml',
    sentence: { en: 'FailedCreate: ResourceQuota pods is exceeded', ko: 'FailedCreate: pods 리소스쿼터를 초과합니다' },
    withoutContainers: true,
  },
  {
    file: 'service-port.yaml',
    sentence: {
      en: 'Wrong targetPort: Service pay targets port http, which its pods do not expose',
      ko: 'Wrong targetPort: pay 서비스가 파드에 없는 http 포트로 연결됩니다',
    },
    withoutContainers: true,
  },
  {
    file: 'missing-configmap.yaml',
    sentence: {
      en: 'CreateContainerConfigError: ConfigMap price-list was not found in namespace default',
      ko: 'CreateContainerConfigError: default 네임스페이스에 price-list 컨피그맵이 없습니다',
    },
    withoutContainers: false,
  },
  {
    file: 'crash.yaml',
    sentence: {
      en: 'CrashLoopBackOff: container nginx exits with code 1',
      ko: 'CrashLoopBackOff: 컨테이너 nginx 종료 코드는 1입니다',
    },
    withoutContainers: false,
  },
  {
    file: 'memory.yaml',
    sentence: {
      en: 'OOMKilled: container nginx exceeded its memory limit of 16Mi',
      ko: 'OOMKilled: 컨테이너 nginx의 메모리 제한(16Mi)을 초과했습니다',
    },
    withoutContainers: false,
  },
  {
    file: 'account.yaml',
    sentence: {
      en: 'FailedCreate: ServiceAccount robot was not found',
      ko: 'FailedCreate: robot 서비스 어카운트가 없습니다',
    },
    withoutContainers: true,
  },
  {
    file: 'label.yaml',
    sentence: {
      en: 'Unschedulable: no available node matches disk=ssd',
      ko: 'Unschedulable: disk=ssd 조건에 맞는 노드가 없습니다',
    },
    withoutContainers: true,
  },
  {
    file: 'missing-key.yaml',
    sentence: {
      en: 'CreateContainerConfigError: Secret login has no key password',
      ko: 'CreateContainerConfigError: login 시크릿에 password 키가 없습니다',
    },
    withoutContainers: false,
  },
];
