import { languages, type Language } from '../model/language.ts';
import { viewNames, type Choice, type Page, type ViewName } from './store.ts';

/** Choices that are a text, and stand in a link as they are. */
const texts = ['pod', 'trouble', 'service', 'logs', 'lesson'] as const;

/** That of the browser, where the page speaks it. */
const usualLanguage = (): Language => (navigator.language.startsWith('ko') ? 'ko' : 'en');

/** `#why?trouble=...&time=1766583600000&language=ko`: every moment and view has an address. */
export function readAddress(hash: string): Partial<Choice> {
  const parts = hash.slice(1).split('?');
  const name = parts[0] ?? '';
  // The first link of a recording names no view: `#recording=...`.
  const given = new URLSearchParams(parts.at(-1));
  const view = viewNames.includes(name as ViewName) ? (name as ViewName) : 'stage';
  const numberOf = (key: string): number | undefined => {
    const value = Number(given.get(key) ?? Number.NaN);
    return Number.isNaN(value) ? undefined : value;
  };
  return {
    view,
    time: numberOf('time'),
    journey: numberOf('journey'),
    ...Object.fromEntries(texts.map((key) => [key, given.get(key) ?? undefined])),
    language: languages.find((language) => language === given.get('language')) ?? usualLanguage(),
  };
}

function addressOf(choice: Choice): string {
  const given = new URLSearchParams();
  for (const key of ['time', 'journey', ...texts] as const)
    if (choice[key] !== undefined) given.set(key, String(choice[key]));
  // A page that shows a file stays with it, and one that shows the cluster of a link, too.
  const present = new URLSearchParams(location.hash.slice(1).split('?').at(-1));
  for (const key of ['recording', 'cluster']) if (present.has(key)) given.set(key, present.get(key) ?? '');
  if (choice.language !== usualLanguage()) given.set('language', choice.language);
  const query = given.toString();
  return `#${choice.view}${query === '' ? '' : `?${query}`}`;
}

/** Browsers refuse an address for each step of a drag. Safari, the strictest, takes a hundred in 30 seconds. */
const betweenMs = 300;
let isAwaited = false;

/** Keeps the choices in the address, so that what one sees can be copied as a link. */
export function writeAddress(page: Page): void {
  if (isAwaited) return;
  isAwaited = true;
  setTimeout(() => {
    isAwaited = false;
    const address = addressOf(page.choice);
    // The plain address shows the stage, too.
    if (address !== (location.hash || '#stage')) history.replaceState(null, '', address);
  }, betweenMs);
}

/** A link that is clicked or typed changes the view. */
export function followAddress(page: Page): void {
  addEventListener('hashchange', () => {
    const { language, ...choice } = readAddress(location.hash);
    page.choose(choice);
  });
}
