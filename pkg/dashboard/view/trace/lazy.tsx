import { lazyView } from '../lazy-view.tsx';

export const JourneyView = lazyView(async () => (await import('./trace-view.tsx')).JourneyBoard);
