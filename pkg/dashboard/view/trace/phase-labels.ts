import { untranslated, type Text } from '../../model/language.ts';

/** Parts of steps in plain words; what has none here is shown by its name. */
const words: Readonly<Record<string, Text>> = {
  authentication: { en: 'Who are you?', ko: '누구인가요?' },
  seat: { en: 'Is there room?', ko: '자리가 있나요?' },
  authorization: { en: 'May you?', ko: '권한이 있나요?' },
  defaults: { en: 'Read the object, fill in what it leaves out', ko: '읽고 기본값 채우기' },
  mutation: { en: 'Admission may change it', ko: '어드미션이 바꿀 수 있음' },
  validation: { en: 'Is it valid?', ko: '올바른가요?' },
  admission: { en: 'Admission may refuse it', ko: '어드미션이 거부할 수 있음' },
  etcd: { en: 'Store it', ko: '저장' },
  answer: { en: 'Send the answer; the news is out already', ko: '응답 전송 (소식은 이미 퍼짐)' },
  'runtime.v1.RuntimeService/RunPodSandbox': { en: 'Give the pod an address', ko: '파드에 주소 주기' },
  'runtime.v1.ImageService/PullImage': { en: 'Fetch the image', ko: '이미지 가져오기' },
  'runtime.v1.RuntimeService/CreateContainer': { en: 'Prepare the container', ko: '컨테이너 준비' },
  'runtime.v1.RuntimeService/StartContainer': { en: 'Start it', ko: '시작' },
  'runtime.v1.RuntimeService/StopContainer': { en: 'Stop it', ko: '중지' },
  'runtime.v1.RuntimeService/StopPodSandbox': { en: 'Take the address back', ko: '주소 회수' },
};

export const phaseLabel = (name: string): Text => words[name] ?? untranslated(name);
