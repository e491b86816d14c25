import { History } from '../../history/history.ts';
import { Steps } from '../../history/steps.ts';
import type { BrowserTransport } from '../source/browser-transport.ts';
import { reportsEtcd } from '../source/etcd-feed.ts';
import { readIdentity, type Identity } from '../source/identity.ts';
import { LiveCluster } from '../source/live-cluster.ts';
import type { OtherObjects } from '../source/other-objects.ts';
import { watchSteps } from '../source/steps-feed.ts';
import type { Source, Store } from './store.ts';

/** Makes a cluster the store's source. */
export function connect(
  store: Store,
  transport: BrowserTransport,
  extras: Pick<Source, 'tools' | 'welcome'> = {},
): void {
  let identity: Identity | undefined;
  const defaultNamespace = readIdentity(transport).then((result) => {
    identity = result;
    store.redraw();
    return result.namespace ?? 'default';
  });
  let hasEtcd = true;
  void reportsEtcd(transport).then((result) => {
    hasEtcd = result;
    store.redraw();
  });
  const start = (scope: string): void => {
    const history = new History();
    const fallbackNamespace = scope === '' ? defaultNamespace : Promise.resolve(scope);
    const cluster = new LiveCluster(transport, history, () => store.redraw(), { fallbackNamespace });
    const stop = new AbortController();
    let otherObjects: OtherObjects | undefined;
    const source: Source = {
      transport,
      identity: () => identity,
      otherObjects: () => otherObjects,
      hasEtcd: () => hasEtcd,
      switchNamespace: start,
      connection: () => cluster.connection,
      now: () => cluster.now(),
      close: () => stop.abort(),
      ...extras,
    };
    store.setSource(source, history, new Steps());
    cluster.run(stop.signal).catch((err: unknown) => {
      if (!stop.signal.aborted) throw err;
    });
    const onObjects = (objects: OtherObjects): void => {
      otherObjects = objects;
      store.redraw();
    };
    void import('./follow-other-objects.ts').then(({ followOtherObjects }) =>
      followOtherObjects(transport, source.connection, onObjects, stop.signal),
    );
    void watchSteps(transport, (events) => store.addSteps(events), stop.signal);
  };
  start(store.state.scope);
}
