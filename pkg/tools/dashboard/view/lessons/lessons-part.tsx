import { lazyView } from '../lazy-view.tsx';

export const LessonsPart = lazyView(async () => (await import('./lesson-drawer.tsx')).LessonDrawer);
