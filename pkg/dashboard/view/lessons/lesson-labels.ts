import type { Text } from '../../../diagnosis/model/language.ts';

export const lessonWords = {
  all: { en: 'All lessons', ko: '전체 실습' },
  begin: { en: 'Begin', ko: '시작' },
  beginAnew: { en: 'Begin anew', ko: '처음부터' },
  beginning: { en: 'Preparing the lesson …', ko: '실습을 준비하는 중 …' },
  leave: { en: 'Leave and clean up', ko: '마치고 정리' },
  leaving: { en: 'Removing what the lesson made …', ko: '실습이 만든 것을 지우는 중 …' },
  remove: { en: 'Remove it', ko: '지우기' },
  keep: { en: 'Keep it', ko: '그대로 두기' },
  hint: { en: 'A hint', ko: '힌트' },
  nextHint: { en: 'Next hint', ko: '다음 힌트' },
  solved: { en: 'Solved', ko: '해결됨' },
  next: { en: 'Next:', ko: '다음:' },
  watching: {
    en: 'The page notices by itself when it is done.',
    ko: '다 되면 페이지가 스스로 알아차립니다.',
  },
  ownTerminal: {
    en: ' In a terminal of your own, type first: `kubectl config set-context --current --namespace={namespace}`',
    ko: ' 직접 쓰는 터미널에서는 먼저 입력하세요: `kubectl config set-context --current --namespace={namespace}`',
  },
  past: {
    en: 'You look at the past. The lesson goes on now.',
    ko: '과거를 보고 있습니다. 실습은 지금 시점에서 진행됩니다.',
  },
  onMachine: {
    en: 'In a shell on the node, `coxswain shell {name}`, type first:',
    ko: '먼저 머신의 셸(`coxswain shell {name}`)에서 입력하세요:',
  },
  noMachines: {
    en: 'Only in a cluster of `coxswain create` with one control plane: these need a shell on its nodes.',
    ko: '컨트롤 플레인이 하나인 `coxswain create` 클러스터에서만 할 수 있습니다. 머신의 셸이 필요합니다.',
  },
  changesNode: {
    en: 'This lesson changes one node of the cluster, and sets it back when you leave.',
    ko: '이 실습은 클러스터의 노드 하나를 바꾸고, 마칠 때 되돌립니다.',
  },
  noCluster: {
    en: 'A recording has no cluster to practise on.',
    ko: '녹화에는 실습할 클러스터가 없습니다.',
  },
} as const satisfies Readonly<Record<string, Text>>;
