import { lazyView } from '../lazy-view.tsx';

export const PacketView = lazyView(async () => (await import('./routing-view.tsx')).PacketBoard);
