import { compareKeyText, keyText } from './keys.ts';
import type { ObjectIndex } from './object-index.ts';
import type { ListOptions, ListResult, Stored } from './storage.ts';

/** The state of each key that has changed since the listed revision. Undefined means that it did not exist. */
type PastStates = ReadonlyMap<string, Stored | undefined>;

export type PageOptions = Pick<ListOptions, 'namespace' | 'limit' | 'after' | 'filter' | 'name' | 'field'>;

export const noChanges: PastStates = new Map();

/** Returns one page of the objects at `revision`. Without a filter, it looks up only the objects of that page. */
export function listPage(index: ObjectIndex, past: PastStates, options: PageOptions, revision: number): ListResult {
  const { namespace = '', filter } = options;
  const limit = options.limit === undefined || options.limit <= 0 ? Infinity : options.limit;
  const { deleted, created } = changedKeys(index, past, namespace);
  const keys = selectedKeys(index, past, options) ?? withKeys(index.keys(namespace), deleted);
  const items: Stored[] = [];
  for (let at = options.after === undefined ? 0 : positionAfter(keys, keyText(options.after)); at < keys.length; at++) {
    const text = keys[at] as string;
    const stored = past.has(text) ? past.get(text) : index.get(text);
    if (stored === undefined) continue;
    if (items.length < limit) {
      if (filter === undefined || filter(stored.object)) items.push(stored);
      continue;
    }
    const next = (items.at(-1) as Stored).key;
    // The next page may turn out empty, as in a list from etcd: keys are left, but the filter may exclude them.
    if (filter !== undefined) return { items, revision, next };
    const remaining = keys.length - at - created.filter((key) => compareKeyText(key, text) > 0).length;
    return { items, revision, next, remaining };
  }
  return { items, revision };
}

/** Returns the sorted keys that a name or a field leaves to test, or undefined if there is neither. */
function selectedKeys(
  index: ObjectIndex,
  past: PastStates,
  { namespace = '', name, field }: PageOptions,
): readonly string[] | undefined {
  if (name !== undefined) return [keyText({ namespace, name })];
  if (field === undefined) return undefined;
  const keys = new Set(index.keysWith(field));
  for (const [text, state] of past) if (state !== undefined && field.of(state) === field.value) keys.add(text);
  return [...keys].filter((text) => isIn(namespace, text)).sort(compareKeyText);
}

const isIn = (namespace: string, text: string): boolean => namespace === '' || text.startsWith(`${namespace}/`);

const withKeys = (sorted: readonly string[], more: readonly string[]): readonly string[] =>
  more.length === 0 ? sorted : sorted.concat(more).sort(compareKeyText);

/** Returns the keys of a namespace that exist only in the past, and those that exist only now. */
function changedKeys(
  index: ObjectIndex,
  past: PastStates,
  namespace: string,
): { readonly deleted: readonly string[]; readonly created: readonly string[] } {
  const [deleted, created]: [string[], string[]] = [[], []];
  for (const [text, state] of past) {
    if (!isIn(namespace, text)) continue;
    const exists = index.get(text) !== undefined;
    if (exists === (state === undefined)) (exists ? created : deleted).push(text);
  }
  return { deleted, created };
}

function positionAfter(keys: readonly string[], text: string): number {
  let [low, high] = [0, keys.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareKeyText(keys[middle] as string, text) <= 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
