import type { Store } from '../store.ts';
import { LessonsPart } from '../lessons/lessons-part.tsx';
import { PodLife } from './pod-life.tsx';
import { RangeChanges } from './range-changes.tsx';
import { Activity } from './activity.tsx';

const parts = { span: RangeChanges, lesson: LessonsPart, pod: PodLife, story: Activity } as const;

/** What stands beside the view: the changes of a span, a lesson, a pod's life, or the story of the moment. */
export function sidebarOf({ state: choice }: Store): keyof typeof parts | undefined {
  if (choice.range !== undefined) return 'span';
  if (choice.lesson !== undefined) return 'lesson';
  if (choice.view !== 'overview') return undefined;
  return choice.pod === undefined ? 'story' : 'pod';
}

export function Sidebar({ store }: { readonly store: Store }) {
  const Part = parts[sidebarOf(store) ?? 'story'];
  return (
    <aside id="side">
      <Part store={store} />
    </aside>
  );
}
