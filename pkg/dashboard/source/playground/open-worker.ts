import { trustedScript } from './trusted-script.ts';
import { WorkerClient } from './worker-client.ts';

/**
 * Starts the worker that holds a cluster, or joins the one that another tab has started, and returns at once: questions wait
 * until it can answer. Behind `#` in the address may stand the cluster of a link: that one is this tab's alone.
 */
export function openWorker(script: URL): WorkerClient {
  const isShared = 'SharedWorker' in globalThis && script.hash === '';
  const address = trustedScript(script);
  const worker = isShared ? new SharedWorker(address, 'cluster') : new Worker(address, { name: 'cluster' });
  const line = new WorkerClient('port' in worker ? worker.port : worker);
  worker.onerror = (event) => {
    const { message = '' } = event as Partial<ErrorEvent>;
    line.fail(message === '' ? 'the worker with the cluster could not be loaded' : message);
  };
  // A shared worker is not told when a page is gone; the browser frees its lock.
  const lock = `page ${Math.random()}`;
  void navigator.locks?.request(lock, () => {
    void line.ask('here', { lock }).catch(() => undefined);
    return new Promise(() => undefined);
  });
  return line;
}
