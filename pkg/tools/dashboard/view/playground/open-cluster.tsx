import { openWorker } from '../../source/playground/open-worker.ts';
import { trustedScript } from '../../source/playground/trusted-script.ts';
import { WorkerTransport } from '../../source/playground/worker-transport.ts';
import type { Store } from '../store.ts';
import { linkedCluster } from './shared-link.ts';
import { ClusterMenu } from './cluster-menu.tsx';
import { Welcome } from './welcome.tsx';

/** The service worker downloads the whole site. Delay it, so that it does not slow down the first command. */
const serviceWorkerDelayMs = 5000;

/** Starts the playground's cluster, and returns its transport, menu and first screen. */
export function openCluster(workerFile: string) {
  const script = new URL(workerFile, document.baseURI);
  script.hash = linkedCluster() ?? '';
  const worker = openWorker(script);
  // Service workers are available only in secure contexts.
  const cacheForOfflineUse = (): void => {
    const address = trustedScript(new URL('offline.js', document.baseURI));
    void navigator.serviceWorker?.register(address).catch(() => undefined);
  };
  worker.call('ready', undefined).then(
    () => setTimeout(cacheForOfflineUse, serviceWorkerDelayMs),
    // The cluster menu shows the error.
    () => undefined,
  );
  return {
    transport: new WorkerTransport(worker),
    welcome: Welcome,
    tools: ({ store }: { readonly store: Store }) => <ClusterMenu store={store} worker={worker} />,
  };
}
