import { lazyView } from '../lazy-view.tsx';

export const LazyEtcdView = lazyView(async () => (await import('./etcd-view.tsx')).EtcdView);
