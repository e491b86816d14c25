import { openBrowserStore, type DatabaseFactory } from './browser-store.ts';
import { unpackLink } from './cluster-link.ts';
import type { BrowserState } from './saved-state.ts';
import { serveClient, type LockReleased, type ClientPort } from './rpc-server.ts';
import { startBrowserCluster, type BrowserCluster } from './browser-cluster.ts';

/** The worker's global scope. A SharedWorker gets one port per tab; a dedicated worker is its own port. */
interface WorkerScope extends ClientPort {
  onconnect?: ((event: { readonly ports: readonly [ClientPort] }) => void) | null;
  readonly location: { readonly href: string; readonly hash: string };
  readonly indexedDB?: DatabaseFactory;
  /** Web Locks are available only in secure contexts. */
  readonly navigator?: {
    readonly locks?: { request(name: string, hold: () => Promise<void>): Promise<void> };
  };
}

const scope = globalThis as unknown as WorkerScope;
const forever = new Promise<void>(() => undefined);

const lockReleased: LockReleased = (name) => scope.navigator?.locks?.request(name, () => Promise.resolve()) ?? forever;

/** Restores the cluster from IndexedDB. If several workers are running, only the oldest one saves. */
async function startSavedCluster(databases: DatabaseFactory): Promise<BrowserCluster> {
  const name = `coxswain ${new URL('.', scope.location.href).pathname}`;
  const store = await openBrowserStore(databases, name).catch(() => undefined);
  if (store === undefined) return startBrowserCluster();
  const saveLock = new Promise<void>((resolve) => {
    if (scope.navigator?.locks === undefined) resolve();
    void scope.navigator?.locks?.request(name, () => {
      resolve();
      return forever;
    });
  });
  const save = async (state: BrowserState): Promise<void> => {
    await saveLock;
    await store.save(state);
  };
  const from = (await store.load()) as BrowserState | undefined;
  try {
    return await startBrowserCluster({ from, save });
  } catch (cause) {
    if (from === undefined) throw cause;
    await store.backUp(from);
    return startBrowserCluster({ save });
  }
}

/** If the worker's URL has a fragment, starts the shared cluster that it encodes. Shared clusters are not saved. */
async function startCluster(): Promise<BrowserCluster> {
  const linked = scope.location.hash.slice(1);
  if (linked !== '') return startBrowserCluster({ from: await unpackLink(linked) });
  return scope.indexedDB === undefined ? startBrowserCluster() : startSavedCluster(scope.indexedDB);
}

const cluster = startCluster();
const connect = (port: ClientPort): void => serveClient(port, cluster, lockReleased);
if ('onconnect' in scope) scope.onconnect = ({ ports: [port] }) => connect(port);
else connect(scope);
