import { trustedScript } from './trusted-script.ts';
import { WorkerClient } from './worker-client.ts';

/**
 * Starts the worker that runs the cluster, and returns a client without waiting for it to load.
 *
 * All tabs use one SharedWorker, and therefore one cluster. If the URL fragment holds a shared link's cluster, or the
 * browser has no SharedWorker, the tab gets a dedicated worker instead.
 */
export function openWorker(script: URL): WorkerClient {
  const url = trustedScript(script);
  const isShared = 'SharedWorker' in globalThis && script.hash === '';
  const worker = isShared ? new SharedWorker(url, 'cluster') : new Worker(url, { name: 'cluster' });
  const client = new WorkerClient('port' in worker ? worker.port : worker);
  worker.onerror = (event) => {
    const { message = '' } = event as Partial<ErrorEvent>;
    client.fail(message === '' ? 'failed to load the cluster worker' : message);
  };
  cancelStreamsOnTabClose(client);
  return client;
}

/**
 * A SharedWorker gets no event when a tab closes, so the tab's watches would stay open. The tab therefore holds a Web
 * Lock that it never releases, and the worker waits for the same lock. The browser releases it when the tab closes or
 * crashes. Insecure contexts have no Web Locks; there, the streams end when the last tab closes.
 */
function cancelStreamsOnTabClose(client: WorkerClient): void {
  const lock = `tab ${Math.random()}`;
  void navigator.locks?.request(lock, () => {
    // Notify the worker only now. If it requested the lock first, it would get it and cancel everything.
    client.call('cancelOnLockRelease', { lock }).catch(() => undefined);
    return new Promise(() => undefined);
  });
}
