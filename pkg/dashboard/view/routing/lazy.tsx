import { lazyView } from '../lazy-view.tsx';

export const LazyRoutingView = lazyView(async () => (await import('./routing-view.tsx')).RoutingView);
