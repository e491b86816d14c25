import { render } from 'preact';
import { FetchTransport } from '../source/fetch-transport.ts';
import './styles/all.css';
import { watchUrlState, readUrlState, writeUrlState } from './url-state.ts';
import { App } from './app.tsx';
import { connect } from './connect.ts';
import { listenToKeys } from './keys.ts';
import { preloadViews } from './preload.ts';
import { Store } from './store.ts';
import { fetchRecording, linkedRecording, openRecording, acceptDroppedFiles } from './recording/open-recording.ts';
import { restoreTheme } from './theme.ts';
import { takeToken } from './token.ts';

/** The API root is the parent of the dashboard's path, which may have a prefix behind a proxy. */
const base = new URL('..', location.href).pathname.replace(/\/$/, '');

const root = document.getElementById('page') as HTMLElement;
let isScheduled = false;
const store = new Store(() => {
  if (isScheduled) return;
  isScheduled = true;
  requestAnimationFrame(() => {
    isScheduled = false;
    render(<App store={store} />, root);
    const { language } = store.state;
    // Setting the attribute invalidates all styles, even if the value is unchanged.
    if (document.documentElement.lang !== language) document.documentElement.lang = language;
    writeUrlState(store);
  });
});

const token = takeToken();
restoreTheme();

store.update(readUrlState(location.hash));

// Preload the other views after the first paint. In the playground, the service worker does that later.
if (document.documentElement.dataset['worker'] === undefined)
  addEventListener('load', () => setTimeout(() => void preloadViews().catch(() => undefined), 1000));

const recording = linkedRecording();
// The playground's HTML names the worker that runs its cluster. Otherwise the cluster is the server of this page.
const { worker } = document.documentElement.dataset;
if (recording !== undefined) {
  void openRecording(store, () => fetchRecording(recording, token)).then(() =>
    store.update(readUrlState(location.hash)),
  );
} else if (worker === undefined) {
  store.connectToCluster = () => connect(store, new FetchTransport(base, token));
  store.connectToCluster();
} else {
  void import('./playground/open-cluster.tsx').then(({ openCluster }) => {
    const { transport, ...extras } = openCluster(worker);
    store.connectToCluster = () => connect(store, transport, extras);
    store.connectToCluster();
    store.update({ terminal: true });
  });
}
watchUrlState(store, token);
listenToKeys(store);
acceptDroppedFiles(store);
addEventListener('resize', () => store.redraw());
// Advance the clock and the ages while the cluster is idle.
setInterval(() => store.state.time === undefined && store.redraw(), 1000);
