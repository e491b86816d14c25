import type { Text } from '../../model/language.ts';
import type { PodState } from '../../model/pod-view.ts';

export const stateLabels: Readonly<Record<PodState, Text>> = {
  ready: { en: 'ready', ko: '준비됨' },
  starting: { en: 'starting', ko: '시작 중' },
  stopping: { en: 'stopping', ko: '종료 중' },
  done: { en: 'done', ko: '완료' },
  failing: { en: 'in trouble', ko: '문제 있음' },
};
