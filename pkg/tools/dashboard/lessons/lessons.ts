import type { Text } from '../../diagnosis/model/language.ts';
import type { Model } from '../../diagnosis/model/model.ts';
import type { Lesson, TopicName } from './lesson.ts';
import { basics } from './topics/basics.ts';
import { hasNodeShells, nodeLessons } from './topics/nodes.ts';
import { pods } from './topics/pods.ts';
import { rbac } from './topics/rbac.ts';
import { rollouts } from './topics/rollouts.ts';
import { scheduling } from './topics/scheduling.ts';
import { services } from './topics/services.ts';

export const topics: Readonly<Record<TopicName, Text>> = {
  basics: { en: 'Basics', ko: '기초' },
  pods: { en: 'Troubleshooting pods', ko: '파드 문제 해결' },
  services: { en: 'Troubleshooting Services', ko: '서비스 문제 해결' },
  scheduling: { en: 'Scheduling and quotas', ko: '스케줄링과 쿼터' },
  rollouts: { en: 'Rollouts, Jobs and autoscaling', ko: '롤아웃, 잡, 오토스케일링' },
  rbac: { en: 'RBAC and finalizers', ko: 'RBAC와 파이널라이저' },
  nodes: { en: 'Cluster administration', ko: '클러스터 관리' },
};

/** All lessons, in display order. */
export const lessons: readonly Lesson[] = [
  ...basics,
  ...pods,
  ...services,
  ...scheduling,
  ...rollouts,
  ...rbac,
  ...nodeLessons,
];

/** Returns the lessons that are possible on a cluster. */
export const lessonsOn = (model: Model): readonly Lesson[] =>
  hasNodeShells(model) ? lessons : lessons.filter(({ onNode }) => onNode === undefined);
