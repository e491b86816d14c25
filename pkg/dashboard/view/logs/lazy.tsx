import { lazyView } from '../lazy-view.tsx';

export const LogsView = lazyView(async () => (await import('./logs-view.tsx')).LogsBoard);
