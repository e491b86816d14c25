import type { Namespace } from '../../generated/types/core-v1.ts';
import { ask, type Kubectl } from './lesson-kubectl.ts';
import { LessonError } from './lesson-error.ts';
import { namespaceOf, type Lesson } from './lesson.ts';

/** On each namespace that a lesson made: its id. */
export const markLabel = 'coxswain.io/lesson';
/** The node that a lesson changes. */
export const nodeAnnotation = 'coxswain.io/lesson-node';

/** The writer of the lesson's own objects, in their managedFields. */
export const lessonManager = 'coxswain-lesson';

/** Where a lesson takes place. */
export interface Place {
  readonly namespace: string;
  /** Empty for a lesson without a node of its own. */
  readonly node: string;
}

/** Undefined if the lesson was not begun. Throws LessonError if somebody else has its namespace. */
export async function findPlace(lesson: Lesson, kubectl: Kubectl): Promise<Place | undefined> {
  const namespace = namespaceOf(lesson);
  const found = await ask(kubectl, ['get', 'namespace', namespace, '--ignore-not-found', '-o', 'json']);
  if (found.trim() === '') return undefined;
  const { metadata } = JSON.parse(found) as Namespace;
  if (metadata?.labels?.[markLabel] !== lesson.id)
    throw new LessonError('taken', {
      en: `There is a namespace \`${namespace}\` that no lesson made. Look whose it is, and delete it if nobody needs it.`,
      ko: `실습이 만들지 않은 \`${namespace}\` 네임스페이스가 있습니다. 누구의 것인지 확인하고, 필요 없으면 삭제하세요.`,
    });
  return { namespace, node: metadata.annotations?.[nodeAnnotation] ?? '' };
}
