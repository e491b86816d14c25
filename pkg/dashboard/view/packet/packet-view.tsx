import { lazyView } from '../lazy-view.tsx';

export const PacketView = lazyView(async () => (await import('./packet-board.tsx')).PacketBoard);
