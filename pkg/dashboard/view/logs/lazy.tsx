import { lazyView } from '../lazy-view.tsx';

export const LazyLogsView = lazyView(async () => (await import('./logs-view.tsx')).LogsView);
