import { lazyView } from '../lazy-view.tsx';

export const WhyView = lazyView(async () => (await import('./why-board.tsx')).WhyBoard);
