import type { Text } from '../../diagnosis/model/language.ts';
import type { ViewName } from './store.ts';

export const viewLabels: Readonly<Record<ViewName, Text>> = {
  overview: { en: 'Workloads', ko: '워크로드' },
  resources: { en: 'Resources', ko: '리소스' },
  problems: { en: 'Problems', ko: '문제' },
  trace: { en: 'Trace', ko: '트레이스' },
  routing: { en: 'Service routing', ko: '서비스 라우팅' },
  logs: { en: 'Logs', ko: '로그' },
  etcd: { en: 'etcd', ko: 'etcd' },
};

/** Labels that several views use. */
export const labels = {
  outdated: { en: 'earlier template', ko: '이전 템플릿' },
  lessons: { en: 'Lessons', ko: '실습' },
  terminal: { en: 'Terminal', ko: '터미널' },
  close: { en: 'Close', ko: '닫기' },
  copy: { en: 'Copy', ko: '복사' },
  revision: { en: 'resourceVersion', ko: 'resourceVersion' },
  namespace: { en: 'Namespace', ko: '네임스페이스' },
  name: { en: 'Name', ko: '이름' },
  status: { en: 'Status', ko: '상태' },
  ready: { en: 'Ready', ko: '준비' },
  loading: { en: 'Loading…', ko: '불러오는 중…' },
  noMatches: { en: 'Nothing matches the filter.', ko: '필터와 일치하는 항목이 없습니다.' },
  endOfRecording: { en: 'End of recording', ko: '기록의 끝' },
  live: { en: 'Live', ko: '실시간' },
  backToNow: { en: 'Back to now', ko: '현재로 돌아가기' },
  connecting: { en: 'Not connected yet', ko: '연결 전' },
  notConnected: { en: 'Disconnected', ko: '연결 끊김' },
} as const satisfies Readonly<Record<string, Text>>;
