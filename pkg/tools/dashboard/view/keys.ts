import { sidebarOf } from './sidebar/sidebar.tsx';
import type { Store } from './store.ts';
import { stepBy, togglePlay, zoom } from './timeline/navigation.ts';

/** Installs the keyboard shortcuts. They are ignored in text fields and with a modifier key. */
export function listenToKeys(store: Store): void {
  const keys: Readonly<Record<string, () => void>> = {
    ArrowLeft: () => stepBy(store, -1),
    ArrowRight: () => stepBy(store, 1),
    ' ': () => togglePlay(store),
    l: () => store.update({ time: undefined, playing: false }),
    End: () => store.update({ time: undefined, playing: false }),
    Home: () => store.update({ time: store.history.changes[0]?.at, playing: false }),
    '+': () => zoom(store, 0.6),
    '-': () => zoom(store, 1.7),
    '`': () => store.update({ terminal: !store.state.terminal }),
    '/': () => store.update({ searching: true }),
    Escape: () => {
      const panel = sidebarOf(store);
      if (panel !== undefined && panel !== 'activity') store.update({ [panel]: undefined });
    },
  };
  addEventListener('keydown', (event) => {
    const target = event.target as HTMLElement;
    if (
      target.matches('input:not([type="checkbox"]), select, textarea') ||
      event.ctrlKey ||
      event.metaKey ||
      event.altKey
    )
      return;
    // Space activates the focused control.
    if (event.key === ' ' && target.matches('button, a, summary, input')) return;
    const view = store.views[Number(event.key) - 1];
    const act = view === undefined ? keys[event.key] : () => store.update({ view });
    if (act === undefined) return;
    event.preventDefault();
    act();
  });
}
