import { lazyView } from '../lazy-view.tsx';

export const RaftView = lazyView(async () => (await import('./etcd-view.tsx')).RaftBoard);
