import { openWorker } from '../../source/playground/open-worker.ts';
import { trustedScript } from '../../source/playground/trusted-script.ts';
import { WorkerTransport } from '../../source/playground/worker-transport.ts';
import { preloadEverything } from '../preload.ts';
import type { Store } from '../store.ts';
import { linkedCluster } from './linked-cluster.ts';
import { ClusterMenu } from './cluster-menu.tsx';

/** The first command, and what it loads, has the line for itself: a browser that keeps the page loads all of it. */
const firstCommandMs = 5000;

/** The cluster in a worker of this browser: the way to it, and what one can do with it beyond what every cluster can. */
export function openCluster(worker: string) {
  const script = new URL(worker, document.baseURI);
  script.hash = linkedCluster() ?? '';
  const line = openWorker(script);
  // Without HTTPS, browsers keep no pages.
  const keepPage = (): void => {
    const address = trustedScript(new URL('offline.js', document.baseURI));
    void navigator.serviceWorker?.register(address).catch(() => undefined);
  };
  line.ask('ready', undefined).then(
    () => {
      // The terminal is open: its kubectl should be there before somebody has typed a line.
      preloadEverything().catch(() => undefined);
      setTimeout(keepPage, firstCommandMs);
    },
    // The menu says why there is no cluster.
    () => undefined,
  );
  return {
    transport: new WorkerTransport(line),
    tools: ({ store }: { readonly store: Store }) => <ClusterMenu store={store} line={line} />,
  };
}
