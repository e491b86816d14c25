import { lazyView } from '../lazy-view.tsx';

export const LazyProblemsView = lazyView(async () => (await import('./problems-view.tsx')).ProblemsView);
