import { useRef } from 'preact/hooks';
import { labels } from '../labels.ts';
import { lazyView } from '../lazy-view.tsx';
import type { Store } from '../store.ts';
import { provideBuffer } from './load-kubectl.ts';
import type { TerminalPanel as Panel } from './terminal-panel.tsx';

export async function loadTerminalPanel(): Promise<typeof Panel> {
  const [{ TerminalPanel }] = await Promise.all([import('./terminal-panel.tsx'), provideBuffer()]);
  return TerminalPanel;
}

const LazyPanel = lazyView(loadTerminalPanel);

/** The terminal below every view. It loads when it is first opened, and keeps running while it is hidden. */
export function Terminal({ store }: { readonly store: Store }) {
  const wasOpened = useRef(false);
  wasOpened.current ||= store.state.terminal;
  if (!wasOpened.current) return null;
  return (
    <section id="term" aria-label={store.t(labels.terminal)} hidden={!store.state.terminal}>
      <LazyPanel store={store} />
    </section>
  );
}
