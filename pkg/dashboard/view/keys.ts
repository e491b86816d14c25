import { viewNames, type Store } from './store.ts';
import { stepBy, togglePlay, zoom } from './timeline/navigation.ts';

/** What a key does, unless somebody types or holds a modifier. */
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
    Escape: () => store.update({ range: undefined, pod: undefined, lesson: undefined }),
  };
  addEventListener('keydown', (event) => {
    const target = event.target as HTMLElement;
    if (target.matches('input, select, textarea') || event.ctrlKey || event.metaKey || event.altKey) return;
    // A focused button takes the space bar itself.
    if (event.key === ' ' && target.matches('button, a')) return;
    const view = viewNames[Number(event.key) - 1];
    const act = view === undefined ? keys[event.key] : () => store.update({ view });
    if (act === undefined) return;
    event.preventDefault();
    act();
  });
}
