import { untranslated, type Text } from '../../../diagnosis/model/language.ts';

/** Labels for the phases of a step. Other phases are shown by name. */
const labels: Readonly<Record<string, Text>> = {
  authentication: { en: 'Authentication', ko: '인증' },
  seat: { en: 'API Priority and Fairness', ko: 'API 우선순위와 공정성' },
  authorization: { en: 'Authorization', ko: '인가' },
  defaults: { en: 'Decoding and defaulting', ko: '디코딩과 기본값 설정' },
  mutation: { en: 'Mutating admission', ko: '변형 어드미션' },
  validation: { en: 'Validation', ko: '유효성 검사' },
  admission: { en: 'Validating admission', ko: '검증 어드미션' },
  etcd: { en: 'Write to etcd', ko: 'etcd에 쓰기' },
  answer: { en: 'Response', ko: '응답' },
  'runtime.v1.RuntimeService/RunPodSandbox': { en: 'Create the pod sandbox', ko: '파드 샌드박스 생성' },
  'runtime.v1.ImageService/PullImage': { en: 'Pull the image', ko: '이미지 가져오기' },
  'runtime.v1.RuntimeService/CreateContainer': { en: 'Create the container', ko: '컨테이너 생성' },
  'runtime.v1.RuntimeService/StartContainer': { en: 'Start the container', ko: '컨테이너 시작' },
  'runtime.v1.RuntimeService/StopContainer': { en: 'Stop the container', ko: '컨테이너 중지' },
  'runtime.v1.RuntimeService/StopPodSandbox': { en: 'Stop the pod sandbox', ko: '파드 샌드박스 중지' },
};

export const phaseLabel = (name: string): Text => labels[name] ?? untranslated(name);
