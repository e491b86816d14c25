import { languages, type Language } from '../model/language.ts';
import { lookup } from '../model/lookup.ts';
import { viewNames, type ViewState, type Store, type ViewName } from './store.ts';

/** Choices that are a text, and stand in a link as they are. */
const texts = ['pod', 'problem', 'service', 'logs', 'lesson'] as const;

/** Names in links from earlier releases. */
const legacyViews = { stage: 'overview', journey: 'trace', why: 'problems', packet: 'routing', raft: 'etcd' };
const legacyKeys = { journey: 'trace', trouble: 'problem' };

/** That of the browser, where the page speaks it. */
const defaultLanguage = (): Language => (navigator.language.startsWith('ko') ? 'ko' : 'en');

/** `#why?trouble=...&time=1766583600000&language=ko`: every moment and view has an address. */
export function readUrlState(hash: string): Partial<ViewState> {
  const parts = hash.slice(1).split('?');
  const name = lookup(legacyViews, parts[0]) ?? parts[0] ?? '';
  // The first link of a recording names no view: `#recording=...`.
  const given = new URLSearchParams(parts.at(-1));
  for (const [legacy, key] of Object.entries(legacyKeys))
    if (given.has(legacy)) given.set(key, given.get(legacy) ?? '');
  const view = viewNames.includes(name as ViewName) ? (name as ViewName) : 'overview';
  const numberOf = (key: string): number | undefined => {
    const value = Number(given.get(key) ?? Number.NaN);
    return Number.isNaN(value) ? undefined : value;
  };
  return {
    view,
    time: numberOf('time'),
    trace: numberOf('trace'),
    ...Object.fromEntries(texts.map((key) => [key, given.get(key) ?? undefined])),
    language: languages.find((language) => language === given.get('language')) ?? defaultLanguage(),
  };
}

function addressOf(choice: ViewState): string {
  const given = new URLSearchParams();
  for (const key of ['time', 'trace', ...texts] as const)
    if (choice[key] !== undefined) given.set(key, String(choice[key]));
  // A page that shows a file stays with it, and one that shows the cluster of a link, too.
  const present = new URLSearchParams(location.hash.slice(1).split('?').at(-1));
  for (const key of ['recording', 'cluster']) if (present.has(key)) given.set(key, present.get(key) ?? '');
  if (choice.language !== defaultLanguage()) given.set('language', choice.language);
  const query = given.toString();
  return `#${choice.view}${query === '' ? '' : `?${query}`}`;
}

/** Browsers refuse an address for each step of a drag. Safari, the strictest, takes a hundred in 30 seconds. */
const betweenMs = 300;
let isAwaited = false;

/** Keeps the choices in the address, so that what one sees can be copied as a link. */
export function writeUrlState(store: Store): void {
  if (isAwaited) return;
  isAwaited = true;
  setTimeout(() => {
    isAwaited = false;
    const address = addressOf(store.state);
    // The plain address shows the stage, too.
    if (address !== (location.hash || '#overview')) history.replaceState(null, '', address);
  }, betweenMs);
}

/** A link that is clicked or typed changes the view. */
export function watchUrlState(store: Store): void {
  addEventListener('hashchange', () => {
    const { language, ...choice } = readUrlState(location.hash);
    store.update(choice);
  });
}
