import { loadKubectl } from './terminal/load-kubectl.ts';

/**
 * Loads what the first picture does without, while the browser has nothing else to do: a page that loses its server goes
 * on with all its views.
 */
export function preloadViews(): Promise<unknown> {
  return Promise.all([
    import('./trace/trace-view.tsx'),
    import('./problems/problems-view.tsx'),
    import('./routing/routing-view.tsx'),
    import('./logs/logs-view.tsx'),
    import('./etcd/etcd-view.tsx'),
  ]);
}

/** And the terminal, which is larger than all views: a recording may be looked at without any server. */
export function preloadEverything(): Promise<unknown> {
  return Promise.all([
    preloadViews(),
    loadKubectl(),
    import('./lessons/lesson-drawer.tsx'),
    import('../source/history-transport.ts'),
    import('./terminal/browser.tsx'),
    import('./terminal/ask-text.ts'),
    import('./terminal/split-words.ts'),
    import('./terminal/message-socket.ts'),
  ]);
}
