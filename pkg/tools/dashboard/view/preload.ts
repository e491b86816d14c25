import { loadTerminalPanel } from './terminal/terminal.tsx';

/** Loads the code of all views in the background, so that they still open after the server has become unreachable. */
export function preloadViews(): Promise<unknown> {
  return Promise.all([
    import('./drawer/object-drawer.tsx'),
    import('./resources/resources-view.tsx'),
    import('./trace/trace-view.tsx'),
    import('./problems/problems-view.tsx'),
    import('./routing/routing-view.tsx'),
    import('./logs/logs-view.tsx'),
    import('./etcd/etcd-view.tsx'),
  ]);
}

/** Also loads the terminal, which is larger than all views together. Used when there may be no server later. */
export function preloadEverything(): Promise<unknown> {
  return Promise.all([
    preloadViews(),
    loadTerminalPanel(),
    import('./lessons/lesson-drawer.tsx'),
    import('../source/history-transport.ts'),
    import('../../../libraries/simulator/commands/awk/awk.ts'),
    import('../../playground/terminal/jq/jq.ts'),
  ]);
}
