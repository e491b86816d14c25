import type { Text } from '../model/language.ts';
import type { ViewName } from './store.ts';

export const viewLabels: Readonly<Record<ViewName, Text>> = {
  overview: { en: 'Stage', ko: '무대' },
  trace: { en: 'Journey', ko: '여정' },
  problems: { en: 'Why', ko: '이유' },
  routing: { en: 'Packet', ko: '패킷' },
  logs: { en: 'Logs', ko: '로그' },
  etcd: { en: 'Raft', ko: 'Raft' },
};

/** Words that several views use. */
export const labels = {
  lessons: { en: 'Lessons', ko: '실습' },
  terminal: { en: 'Terminal', ko: '터미널' },
  close: { en: 'Close', ko: '닫기' },
  revision: { en: 'revision', ko: '리비전' },
  problem: { en: 'Trouble', ko: '문제' },
  ends: { en: 'The end', ko: '끝' },
  live: { en: 'Live', ko: '실시간' },
  backToNow: { en: 'Back to now', ko: '지금으로' },
  notConnected: { en: 'Not connected', ko: '연결 끊김' },
} as const satisfies Readonly<Record<string, Text>>;
