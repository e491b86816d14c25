import type { Page } from '../store.ts';
import { LessonsPart } from '../lessons/lessons-part.tsx';
import { PodLife } from './pod-life.tsx';
import { SpanChanges } from './range-changes.tsx';
import { Story } from './activity.tsx';

const parts = { span: SpanChanges, lesson: LessonsPart, pod: PodLife, story: Story } as const;

/** What stands beside the view: the changes of a span, a lesson, a pod's life, or the story of the moment. */
export function sideOf({ choice }: Page): keyof typeof parts | undefined {
  if (choice.span !== undefined) return 'span';
  if (choice.lesson !== undefined) return 'lesson';
  if (choice.view !== 'stage') return undefined;
  return choice.pod === undefined ? 'story' : 'pod';
}

export function Side({ page }: { readonly page: Page }) {
  const Part = parts[sideOf(page) ?? 'story'];
  return (
    <aside id="side">
      <Part page={page} />
    </aside>
  );
}
