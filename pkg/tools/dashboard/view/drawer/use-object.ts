import { useEffect, useMemo, useState } from 'preact/hooks';
import type { ApiObject, Resource } from '../../../../client/resource.ts';
import { partsOf, resourceName, type Change, type ObjectId } from '../../../history/change.ts';
import { History } from '../../../history/history.ts';
import { untranslated, type Text } from '../../../diagnosis/model/language.ts';
import { LiveCluster } from '../../source/live-cluster.ts';
import { labels } from '../labels.ts';
import { forbiddenText, gapText } from '../notices.tsx';
import type { Store } from '../store.ts';
import { isWatched, type Resources } from '../use-resources.ts';

/** An object at the cursor, with its changes up to the cursor. */
export interface ObjectState {
  readonly object: ApiObject | undefined;
  /** The reason why `object` is undefined. */
  readonly absence: Text;
  readonly changes: readonly Change[];
  /** False while earlier changes are being loaded. */
  readonly hasHistory: boolean;
}

interface Watch {
  readonly history: History;
  readonly cluster: LiveCluster;
}

/** Watches a single object, and loads its past changes. */
function useWatch(store: Store, id: ObjectId, resource: Resource | undefined): Watch | undefined {
  const [watch, setWatch] = useState<Watch | undefined>(undefined);
  const { transport } = store.source;
  useEffect(() => {
    if (transport === undefined || resource === undefined) return undefined;
    const { namespace, name } = partsOf(id);
    const history = new History();
    const collections = [{ resource, namespace, name }];
    const cluster = new LiveCluster(transport, history, () => store.redraw(), { collections });
    const stop = new AbortController();
    cluster.run(stop.signal).catch((err: unknown) => {
      if (!stop.signal.aborted) throw err;
    });
    setWatch({ history, cluster });
    return () => {
      stop.abort();
      setWatch(undefined);
    };
  }, [transport, id, resource?.version]);
  // The main connection receives the writers of all revisions, including those of resources that it does not watch.
  for (const { revision } of watch?.history.changes ?? []) {
    const writer = store.history.writerOf(revision);
    if (writer !== undefined && watch?.history.writerOf(revision) === undefined) watch?.history.addWriter(writer);
  }
  return watch;
}

/** Reads an object from the timeline's history if that has it, and otherwise from a watch of its own. */
export function useObject(store: Store, id: ObjectId, resources: Resources): ObjectState {
  const { resource: name, namespace } = partsOf(id);
  const main = store.source.connection();
  const isLoaded = main.namespace === undefined || namespace === '' || namespace === main.namespace;
  const isInHistory = isWatched(name) && isLoaded && !main.forbidden.has(name);
  const resource = isInHistory ? undefined : resources.all.find((one) => resourceName(one) === name);
  const watch = useWatch(store, id, resource);
  const history = isInHistory ? store.history : watch?.history;
  const connection = isInHistory ? main : watch?.cluster.connection;
  const all = useMemo(
    () => history?.changes.filter((change) => change.id === id) ?? [],
    [history, history?.version, id],
  );
  const { time, isNow, gap } = store.snapshot();
  const changes = isNow ? all : all.filter(({ at }) => at <= time);
  const hasHistory = connection?.hasHistory === true;
  const absent = (absence: Text): ObjectState => ({ object: undefined, absence, changes, hasHistory });
  if (gap !== undefined) return absent(gapText(gap));
  if (!isInHistory && resource === undefined && !resources.isLoading)
    return absent({ en: `The resource \`${name}\` is not available.`, ko: `\`${name}\` 리소스를 사용할 수 없습니다.` });
  if (connection?.isReady !== true || (name === 'events' && !connection.hasEvents) || (!isNow && !hasHistory))
    return absent(connection?.error === undefined ? labels.loading : untranslated(connection.error));
  if (connection.forbidden.has(name)) return absent(forbiddenText([name], namespace));
  const last = changes.at(-1);
  const object = last === undefined ? history?.start.get(id) : last.after;
  const absence =
    last === undefined
      ? { en: 'The object does not exist at this time.', ko: '이 시점에는 오브젝트가 없습니다.' }
      : { en: 'The object has been deleted.', ko: '오브젝트가 삭제되었습니다.' };
  return { object, absence, changes, hasHistory };
}
