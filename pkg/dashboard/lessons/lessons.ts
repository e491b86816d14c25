import type { Text } from '../../diagnosis/model/language.ts';
import type { Model } from '../../diagnosis/model/model.ts';
import type { Lesson, TopicName } from './lesson.ts';
import { changes } from './topics/rollouts.ts';
import { hasMachines, machines } from './topics/nodes.ts';
import { placement } from './topics/scheduling.ts';
import { pods } from './topics/pods.ts';
import { rights } from './topics/rbac.ts';
import { services } from './topics/services.ts';
import { steps } from './topics/basics.ts';

export const topics: Readonly<Record<TopicName, Text>> = {
  steps: { en: 'First steps', ko: '첫걸음' },
  pods: { en: 'Pods that do not run', ko: '실행되지 않는 파드' },
  services: { en: 'Services that do not answer', ko: '응답하지 않는 서비스' },
  placement: { en: 'Nodes and room', ko: '노드와 자리' },
  changes: { en: 'Rollouts, Jobs, scaling', ko: '롤아웃, 잡, 스케일링' },
  rights: { en: 'Rights and deletion', ko: '권한과 삭제' },
  machines: { en: 'On the machines', ko: '머신에서' },
};

/** In the order in which they stand in the list. */
export const lessons: readonly Lesson[] = [
  ...steps,
  ...pods,
  ...services,
  ...placement,
  ...changes,
  ...rights,
  ...machines,
];

/** Those that can be done on this cluster. */
export const lessonsOn = (model: Model): readonly Lesson[] =>
  hasMachines(model) ? lessons : lessons.filter(({ onMachine }) => onMachine === undefined);
