import { languages, type Language } from '../../diagnosis/model/language.ts';
import { lookup } from '../../diagnosis/model/lookup.ts';
import { viewNames, type Store, type ViewState } from './store.ts';

/** The state fields that appear in the URL as plain strings. */
const stringKeys = ['object', 'resource', 'problem', 'service', 'logs', 'lesson'] as const;

/** Names in links from 1.36.0. */
const legacyViews = { stage: 'overview', journey: 'trace', why: 'problems', packet: 'routing', raft: 'etcd' };
const legacyKeys = { journey: 'trace', trouble: 'problem', pod: 'object' };
const legacyProblems = {
  'no-image': 'image',
  'no-pull-rights': 'image',
  'no-registry': 'image',
  'image-name': 'image',
  'never-pull': 'image',
  'no-machine': 'unschedulable',
  settings: 'config',
  start: 'setup',
  ended: 'failed',
  machine: 'node',
};

const defaultLanguage = (): Language => (navigator.language.startsWith('ko') ? 'ko' : 'en');

/** Parses a fragment such as `#problems?namespace=shop&time=1766583600000&language=ko`. */
export function readUrlState(hash: string): Partial<ViewState> {
  const parts = hash.slice(1).split('?');
  const name = lookup(legacyViews, parts[0]) ?? parts[0];
  // The fragment may have no view name, as in `#recording=...`.
  const params = new URLSearchParams(parts.at(-1));
  for (const [legacy, key] of Object.entries(legacyKeys))
    if (params.has(legacy)) params.set(key, params.get(legacy) ?? '');
  const problem = params.get('problem');
  if (problem !== null)
    params.set(
      'problem',
      problem.replace(/^[^/]+/, (cause) => lookup(legacyProblems, cause) ?? cause),
    );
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
  // Keep the parameters that name the data source.
  const current = new URLSearchParams(location.hash.slice(1).split('?').at(-1));
  for (const key of ['recording', 'cluster']) if (current.has(key)) params.set(key, current.get(key) ?? '');
  if (state.language !== defaultLanguage()) params.set('language', state.language);
  const query = params.toString();
  return `#${state.view}${query === '' ? '' : `?${query}`}`;
}

/** Browsers rate-limit URL changes. Safari, the strictest, allows 100 in 30 seconds. */
const throttleMs = 300;
let isScheduled = false;

/** Writes the state to the URL, so that it can be shared as a link. */
export function writeUrlState(store: Store): void {
  if (isScheduled) return;
  isScheduled = true;
  setTimeout(() => {
    isScheduled = false;
    const fragment = fragmentOf(store.state);
    if (fragment !== (location.hash || '#overview')) history.replaceState(null, '', fragment);
  }, throttleMs);
}

/** Updates the state when the user follows a link or edits the URL. */
export function watchUrlState(store: Store): void {
  addEventListener('hashchange', ({ newURL }) => {
    // A pending write may already have replaced location.hash.
    const { language: _, ...state } = readUrlState(new URL(newURL).hash);
    store.update(state);
  });
}
