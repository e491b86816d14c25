import { viewNames, type Page } from './store.ts';
import { stepBy, togglePlay, zoom } from './timeline/navigation.ts';

/** What a key does, unless somebody types or holds a modifier. */
export function listenToKeys(page: Page): void {
  const keys: Readonly<Record<string, () => void>> = {
    ArrowLeft: () => stepBy(page, -1),
    ArrowRight: () => stepBy(page, 1),
    ' ': () => togglePlay(page),
    l: () => page.choose({ time: undefined, playing: false }),
    End: () => page.choose({ time: undefined, playing: false }),
    Home: () => page.choose({ time: page.history.changes[0]?.at, playing: false }),
    '+': () => zoom(page, 0.6),
    '-': () => zoom(page, 1.7),
    '`': () => page.choose({ terminal: !page.choice.terminal }),
    '/': () => page.choose({ finding: true }),
    Escape: () => page.choose({ span: undefined, pod: undefined, lesson: undefined }),
  };
  addEventListener('keydown', (event) => {
    const target = event.target as HTMLElement;
    if (target.matches('input, select, textarea') || event.ctrlKey || event.metaKey || event.altKey) return;
    // A focused button takes the space bar itself.
    if (event.key === ' ' && target.matches('button, a')) return;
    const view = viewNames[Number(event.key) - 1];
    const act = view === undefined ? keys[event.key] : () => page.choose({ view });
    if (act === undefined) return;
    event.preventDefault();
    act();
  });
}
