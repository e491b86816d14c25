import { openBrowserStore, type DatabaseFactory } from './browser-store.ts';
import { unpackLink } from './cluster-link.ts';
import type { SavedState } from './saved-state.ts';
import { serveClient, type LockFreed, type ClientPort } from './rpc-server.ts';
import { startBrowserCluster, type BrowserCluster } from './browser-cluster.ts';

/** What a browser gives a worker. One that several pages share hears of each; another is its only page's port. */
interface WorkerScope extends ClientPort {
  onconnect?: ((event: { readonly ports: readonly [ClientPort] }) => void) | null;
  readonly location: { readonly href: string; readonly hash: string };
  readonly indexedDB?: DatabaseFactory;
  /** Only pages that came over HTTPS, or from this computer, have locks. */
  readonly navigator?: {
    readonly locks?: { request(name: string, hold: () => Promise<void>): Promise<void> };
  };
}

const scope = globalThis as unknown as WorkerScope;
const forever = new Promise<void>(() => undefined);

const lockFreed: LockFreed = (name) => scope.navigator?.locks?.request(name, () => Promise.resolve()) ?? forever;

/** The cluster of this site, as it was when its last page was closed. Of several workers that hold one, the oldest saves. */
async function startOwnCluster(databases: DatabaseFactory): Promise<BrowserCluster> {
  const name = `coxswain ${new URL('.', scope.location.href).pathname}`;
  const store = await openBrowserStore(databases, name).catch(() => undefined);
  if (store === undefined) return startBrowserCluster();
  const maySave = new Promise<void>((resolve) => {
    if (scope.navigator?.locks === undefined) resolve();
    void scope.navigator?.locks?.request(name, () => {
      resolve();
      return forever;
    });
  });
  const save = async (state: SavedState): Promise<void> => {
    await maySave;
    await store.save(state);
  };
  const from = (await store.load()) as SavedState | undefined;
  try {
    return await startBrowserCluster({ from, save });
  } catch (cause) {
    if (from === undefined) throw cause;
    await store.setAside(from);
    return startBrowserCluster({ save });
  }
}

/** Behind `#` in the worker's address stands the cluster of a link, which nobody keeps. */
async function startCluster(): Promise<BrowserCluster> {
  const linked = scope.location.hash.slice(1);
  if (linked !== '') return startBrowserCluster({ from: await unpackLink(linked) });
  return scope.indexedDB === undefined ? startBrowserCluster() : startOwnCluster(scope.indexedDB);
}

const cluster = startCluster();
const connect = (port: ClientPort): void => serveClient(port, cluster, lockFreed);
if ('onconnect' in scope) scope.onconnect = ({ ports: [port] }) => connect(port);
else connect(scope);
