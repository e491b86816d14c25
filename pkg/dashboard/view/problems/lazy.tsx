import { lazyView } from '../lazy-view.tsx';

export const WhyView = lazyView(async () => (await import('./problems-view.tsx')).WhyBoard);
