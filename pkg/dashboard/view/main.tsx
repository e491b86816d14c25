import { render } from 'preact';
import { FetchTransport } from '../source/fetch-transport.ts';
import { LiveCluster } from '../source/live-cluster.ts';
import type { PageTransport } from '../source/browser-transport.ts';
import { hearSteps } from '../source/steps-feed.ts';
import './styles/all.css';
import { followAddress, readAddress, writeAddress } from './url-state.ts';
import { App } from './app.tsx';
import { listenToKeys } from './keys.ts';
import { loadViews } from './preload.ts';
import { Page, type Source } from './store.ts';
import { fetchRecording, linkedRecording, openRecording, takeDroppedFiles } from './recording/open-recording.ts';
import { takeToken } from './token.ts';

/** The page lies in a folder of the server that it is about: `https://server/glass/`, or deeper behind a proxy. */
const base = new URL('..', location.href).pathname.replace(/\/$/, '');

const root = document.getElementById('page') as HTMLElement;
let drawing = false;
const page = new Page(() => {
  if (drawing) return;
  drawing = true;
  requestAnimationFrame(() => {
    drawing = false;
    render(<App page={page} />, root);
    const { language } = page.choice;
    // Even the same value again has the browser work out all styles anew.
    if (document.documentElement.lang !== language) document.documentElement.lang = language;
    writeAddress(page);
  });
});

const token = takeToken();

function followCluster(transport: PageTransport, more: Pick<Source, 'tools'> = {}): void {
  const cluster = new LiveCluster(transport, page.history, () => page.changed());
  const stop = new AbortController();
  const close = (): void => stop.abort();
  page.source = { transport, connection: () => cluster.connection, now: () => cluster.now(), close, ...more };
  cluster.run(stop.signal).catch((cause: unknown) => {
    if (!stop.signal.aborted) throw cause;
  });
  void hearSteps(transport, (news) => page.hear(news), stop.signal);
}

// The first picture comes first.
addEventListener('load', () => setTimeout(() => void loadViews().catch(() => undefined), 1000));

const recording = linkedRecording();
// The page of a static site names a worker that holds a cluster. Any other is about the server that it comes from.
const { worker } = document.documentElement.dataset;
if (recording === undefined && worker === undefined) followCluster(new FetchTransport(base, token));
else if (recording === undefined)
  void import('./playground/open-cluster.tsx').then(({ openCluster }) => {
    const { transport, tools } = openCluster(worker ?? '');
    followCluster(transport, { tools });
    page.choose({ terminal: true });
  });
else
  void openRecording(page, () => fetchRecording(recording, token)).then(() => page.choose(readAddress(location.hash)));
page.choose(readAddress(location.hash));
followAddress(page);
listenToKeys(page);
takeDroppedFiles(page);
// The clock goes on while nothing happens.
setInterval(() => page.choice.time === undefined && page.changed(), 1000);
