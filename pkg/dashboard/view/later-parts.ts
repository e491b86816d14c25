import { loadKubectl } from './terminal/load-kubectl.ts';

/**
 * Loads what the first picture does without, while the browser has nothing else to do: a page that loses its server goes
 * on with all its views.
 */
export function loadViews(): Promise<unknown> {
  return Promise.all([
    import('./journey/journey-board.tsx'),
    import('./why/why-board.tsx'),
    import('./packet/packet-board.tsx'),
    import('./logs/logs-board.tsx'),
    import('./raft/raft-board.tsx'),
  ]);
}

/** And the terminal, which is larger than all views: a recording may be looked at without any server. */
export function loadEverything(): Promise<unknown> {
  return Promise.all([
    loadViews(),
    loadKubectl(),
    import('./lessons/lesson-drawer.tsx'),
    import('../source/past-transport.ts'),
    import('./terminal/browser.tsx'),
    import('./terminal/ask-text.ts'),
    import('./terminal/split-words.ts'),
    import('./terminal/message-socket.ts'),
  ]);
}
