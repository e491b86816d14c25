import { lazyView } from '../lazy-view.tsx';

export const RaftView = lazyView(async () => (await import('./raft-board.tsx')).RaftBoard);
