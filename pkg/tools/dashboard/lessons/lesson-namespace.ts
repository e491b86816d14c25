import type { Namespace } from '../../../generated/types/core-v1.ts';
import { runOrThrow, type Kubectl } from './lesson-kubectl.ts';
import { LessonError } from './lesson-error.ts';
import { namespaceOf, type Lesson } from './lesson.ts';

/** Marks a lesson's namespace. The value is the lesson's ID. */
export const lessonLabel = 'coxswain.io/lesson';
/** Present until the setup has finished, so that an interrupted setup is not resumed. */
export const preparingAnnotation = 'coxswain.io/lesson-preparing';
/** Names the node that a lesson changes. */
export const nodeAnnotation = 'coxswain.io/lesson-node';

/** The field manager of the objects that a lesson creates. */
export const lessonManager = 'coxswain-lesson';

export interface LessonLocation {
  readonly namespace: string;
  /** Empty if the lesson does not use a node. */
  readonly node: string;
}

/** Returns undefined if the lesson has not started. Throws LessonError if its namespace belongs to something else. */
export async function findLocation(
  lesson: Lesson,
  kubectl: Kubectl,
): Promise<(LessonLocation & { readonly isPrepared: boolean }) | undefined> {
  const namespace = namespaceOf(lesson);
  const found = await runOrThrow(kubectl, ['get', 'namespace', namespace, '--ignore-not-found', '-o', 'json']);
  if (found.trim() === '') return undefined;
  const { metadata } = JSON.parse(found) as Namespace;
  if (metadata?.labels?.[lessonLabel] !== lesson.id)
    throw new LessonError('taken', {
      en: `The namespace \`${namespace}\` exists, but was not created by a lesson. Delete it if it is not in use.`,
      ko: `실습이 만들지 않은 \`${namespace}\` 네임스페이스가 있습니다. 누구의 것인지 확인하고, 필요 없으면 삭제하세요.`,
    });
  const { annotations = {} } = metadata;
  const isPrepared = !(preparingAnnotation in annotations) && metadata.deletionTimestamp === undefined;
  return { namespace, node: annotations[nodeAnnotation] ?? '', isPrepared };
}
