import { lazyView } from '../lazy-view.tsx';

export const JourneyView = lazyView(async () => (await import('./journey-board.tsx')).JourneyBoard);
