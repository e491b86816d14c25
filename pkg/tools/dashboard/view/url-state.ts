import { languages, type Language } from '../../diagnosis/model/language.ts';
import { viewNames, type Store, type ViewState } from './store.ts';

/** The state fields that appear in the URL as plain strings. */
const stringKeys = ['object', 'resource', 'problem', 'service', 'logs', 'lesson'] as const;

/** The fragment may have no view name, as in `#recording=...`. */
const paramsOf = (hash: string): URLSearchParams => new URLSearchParams(hash.slice(1).split('?').at(-1));

/** Returns the parameters that name the data source, as a query string. It is empty for the page's own cluster. */
function sourceOf(hash: string): string {
  const params = [...paramsOf(hash)].filter(([key]) => key === 'recording' || key === 'cluster');
  return new URLSearchParams(params).toString();
}

const loadedSource = sourceOf(location.hash);

/** Returns the link to the first view of the same data source. */
export const homeFragment = (): string => (loadedSource === '' ? '#overview' : `#overview?${loadedSource}`);

const defaultLanguage = (): Language => (navigator.language.startsWith('ko') ? 'ko' : 'en');

/** Parses a fragment such as `#problems?namespace=shop&time=1766583600000&language=ko`. */
export function readUrlState(hash: string): Partial<ViewState> {
  const [name] = hash.slice(1).split('?');
  const params = paramsOf(hash);
  const numberOf = (key: string): number | undefined => {
    const value = Number(params.get(key) ?? Number.NaN);
    return Number.isFinite(value) ? value : undefined;
  };
  return {
    view: viewNames.find((view) => view === name) ?? 'overview',
    time: numberOf('time'),
    trace: numberOf('trace'),
    scope: params.get('namespace') ?? '',
    ...Object.fromEntries(stringKeys.map((key) => [key, params.get(key) ?? undefined])),
    language: languages.find((language) => language === params.get('language')) ?? defaultLanguage(),
  };
}

function fragmentOf(state: ViewState): string {
  const params = new URLSearchParams();
  if (state.scope !== '') params.set('namespace', state.scope);
  for (const key of ['time', 'trace', ...stringKeys] as const)
    if (state[key] !== undefined) params.set(key, String(state[key]));
  for (const [key, value] of new URLSearchParams(loadedSource)) params.set(key, value);
  if (state.language !== defaultLanguage()) params.set('language', state.language);
  const query = params.toString();
  return `#${state.view}${query === '' ? '' : `?${query}`}`;
}

/** Browsers rate-limit URL changes. Safari, the strictest, allows 100 in 30 seconds. */
const throttleMs = 300;
let isScheduled = false;

/** Stored in each entry of the browser's history. */
interface EntryState {
  readonly source: string;
}

const entryState: EntryState = { source: loadedSource };

/** Returns the selections that the Back button steps through. An open lesson selects its namespace by itself. */
const placeOf = ({ view, object, resource, lesson, scope }: ViewState): string =>
  JSON.stringify([view, object, resource, lesson, lesson ? '' : scope]);

let lastPlace = '';

/** True while the page reloads, when a write would replace the URL that is being opened. */
let isLeaving = false;

/** Writes the state to the URL, so that it can be shared as a link. */
export function writeUrlState(store: Store): void {
  if (isLeaving) return;
  const place = placeOf(store.state);
  if (place !== lastPlace) history.pushState(entryState, '', fragmentOf(store.state));
  lastPlace = place;
  if (isScheduled) return;
  isScheduled = true;
  setTimeout(() => {
    isScheduled = false;
    if (isLeaving || placeOf(store.state) !== lastPlace) return;
    const fragment = fragmentOf(store.state);
    if (fragment !== (location.hash || '#overview')) history.replaceState(entryState, '', fragment);
  }, throttleMs);
}

/** Updates the state when the user follows a link or edits the URL. Another token or data source needs a new page. */
export function watchUrlState(store: Store, token: string | undefined): void {
  const markEntry = (): void => {
    lastPlace = placeOf(store.state);
    history.replaceState(entryState, '');
  };
  markEntry();
  addEventListener('hashchange', ({ newURL }) => {
    // A pending write may already have replaced location.hash.
    const { hash } = new URL(newURL);
    const linkedToken = paramsOf(hash).get('token');
    // A link that names only a view stays with the data source.
    const impliedSource = linkedToken === null ? ((history.state as EntryState | null)?.source ?? loadedSource) : '';
    if ((linkedToken ?? token) !== token || (sourceOf(hash) || impliedSource) !== loadedSource) {
      isLeaving = true;
      history.replaceState(null, '', newURL);
      location.reload();
      return;
    }
    const { language: _, ...state } = readUrlState(hash);
    store.update(state);
    markEntry();
  });
}
