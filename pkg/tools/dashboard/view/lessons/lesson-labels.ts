import type { Text } from '../../../diagnosis/model/language.ts';

export const lessonLabels = {
  all: { en: 'All lessons', ko: '전체 실습' },
  start: { en: 'Start', ko: '시작' },
  restart: { en: 'Restart', ko: '처음부터' },
  starting: { en: 'Preparing the lesson …', ko: '실습을 준비하는 중 …' },
  learnMore: { en: 'Kubernetes documentation', ko: '쿠버네티스 문서' },
  task: { en: 'Task', ko: '과제' },
  cleanUp: { en: 'End and clean up', ko: '마치고 정리' },
  cleaning: { en: 'Cleaning up …', ko: '정리하는 중 …' },
  remove: { en: 'Delete', ko: '삭제' },
  cancel: { en: 'Cancel', ko: '취소' },
  hint: { en: 'Show a hint', ko: '힌트' },
  nextHint: { en: 'Next hint', ko: '다음 힌트' },
  solved: { en: 'Solved', ko: '해결됨' },
  next: { en: 'Next:', ko: '다음:' },
  watching: {
    en: 'Your solution is checked automatically.',
    ko: '풀이는 자동으로 확인됩니다.',
  },
  ownTerminal: {
    en: ' In your own terminal, first run: `kubectl config set-context --current --namespace={namespace}`',
    ko: ' 직접 쓰는 터미널에서는 먼저 입력하세요: `kubectl config set-context --current --namespace={namespace}`',
  },
  past: {
    en: 'You are viewing the past. Select "Back to now" to continue the lesson.',
    ko: '과거를 보고 있습니다. 실습을 계속하려면 "현재로 돌아가기"를 선택하세요.',
  },
  onNode: {
    en: 'Open a shell on the node with `coxswain shell {name}`, and run:',
    ko: '먼저 노드의 셸(`coxswain shell {name}`)에서 입력하세요:',
  },
  noNodeShells: {
    en: 'These lessons need a shell on a node. Use a cluster from `coxswain create` with one control plane node.',
    ko: '컨트롤 플레인이 하나인 `coxswain create` 클러스터에서만 할 수 있습니다. 노드의 셸이 필요합니다.',
  },
  changesNode: {
    en: 'This lesson changes one node, and restores it when you clean up.',
    ko: '이 실습은 클러스터의 노드 하나를 바꾸고, 마칠 때 되돌립니다.',
  },
  noCluster: {
    en: 'Lessons are not available for a recording.',
    ko: '녹화에는 실습할 클러스터가 없습니다.',
  },
} as const satisfies Readonly<Record<string, Text>>;
