import { render } from 'preact';
import { FetchTransport } from '../source/fetch-transport.ts';
import { LiveCluster } from '../source/live-cluster.ts';
import type { BrowserTransport } from '../source/browser-transport.ts';
import { watchSteps } from '../source/steps-feed.ts';
import './styles/all.css';
import { watchUrlState, readUrlState, writeUrlState } from './url-state.ts';
import { App } from './app.tsx';
import { listenToKeys } from './keys.ts';
import { preloadViews } from './preload.ts';
import { Store, type Source } from './store.ts';
import { fetchRecording, linkedRecording, openRecording, acceptDroppedFiles } from './recording/open-recording.ts';
import { takeToken } from './token.ts';

/** The page lies in a folder of the server that it is about: `https://server/glass/`, or deeper behind a proxy. */
const base = new URL('..', location.href).pathname.replace(/\/$/, '');

const root = document.getElementById('page') as HTMLElement;
let drawing = false;
const store = new Store(() => {
  if (drawing) return;
  drawing = true;
  requestAnimationFrame(() => {
    drawing = false;
    render(<App store={store} />, root);
    const { language } = store.state;
    // Even the same value again has the browser work out all styles anew.
    if (document.documentElement.lang !== language) document.documentElement.lang = language;
    writeUrlState(store);
  });
});

const token = takeToken();

function followCluster(transport: BrowserTransport, more: Pick<Source, 'tools'> = {}): void {
  const cluster = new LiveCluster(transport, store.history, () => store.redraw());
  const stop = new AbortController();
  const close = (): void => stop.abort();
  store.source = { transport, connection: () => cluster.connection, now: () => cluster.now(), close, ...more };
  cluster.run(stop.signal).catch((cause: unknown) => {
    if (!stop.signal.aborted) throw cause;
  });
  void watchSteps(transport, (news) => store.addSteps(news), stop.signal);
}

// The first picture comes first.
addEventListener('load', () => setTimeout(() => void preloadViews().catch(() => undefined), 1000));

const recording = linkedRecording();
// The page of a static site names a worker that holds a cluster. Any other is about the server that it comes from.
const { worker } = document.documentElement.dataset;
if (recording === undefined && worker === undefined) followCluster(new FetchTransport(base, token));
else if (recording === undefined)
  void import('./playground/open-cluster.tsx').then(({ openCluster }) => {
    const { transport, tools } = openCluster(worker ?? '');
    followCluster(transport, { tools });
    store.update({ terminal: true });
  });
else
  void openRecording(store, () => fetchRecording(recording, token)).then(() =>
    store.update(readUrlState(location.hash)),
  );
store.update(readUrlState(location.hash));
watchUrlState(store);
listenToKeys(store);
acceptDroppedFiles(store);
// The clock goes on while nothing happens.
setInterval(() => store.state.time === undefined && store.redraw(), 1000);
