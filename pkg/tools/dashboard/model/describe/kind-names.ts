import type { Text } from '../../../diagnosis/model/language.ts';

/** Kind names as the Kubernetes documentation writes them in each language. */
const names: Readonly<Record<string, Text>> = {
  nodes: { en: 'node', ko: '노드' },
  pods: { en: 'pod', ko: '파드' },
  'deployments.apps': { en: 'Deployment', ko: '디플로이먼트' },
  'replicasets.apps': { en: 'ReplicaSet', ko: '레플리카셋' },
  services: { en: 'Service', ko: '서비스' },
  'endpointslices.discovery.k8s.io': { en: 'EndpointSlice', ko: '엔드포인트슬라이스' },
  'statefulsets.apps': { en: 'StatefulSet', ko: '스테이트풀셋' },
  'daemonsets.apps': { en: 'DaemonSet', ko: '데몬셋' },
  'jobs.batch': { en: 'Job', ko: '잡' },
  'cronjobs.batch': { en: 'CronJob', ko: '크론잡' },
  persistentvolumeclaims: { en: 'PersistentVolumeClaim', ko: '퍼시스턴트볼륨클레임' },
  resourcequotas: { en: 'ResourceQuota', ko: '리소스 쿼터' },
  'poddisruptionbudgets.policy': { en: 'PodDisruptionBudget', ko: '파드 중단 예산' },
  namespaces: { en: 'namespace', ko: '네임스페이스' },
  events: { en: 'event', ko: '이벤트' },
};

/** Falls back to the object's kind for resources that are not in the table. */
export function kindName(resource: string, kind: string | undefined): Text {
  const word = kind ?? resource.split('.')[0] ?? resource;
  return names[resource] ?? { en: word, ko: word };
}
