import { lazyView } from '../lazy-view.tsx';

export const LazyTraceView = lazyView(async () => (await import('./trace-view.tsx')).TraceView);
