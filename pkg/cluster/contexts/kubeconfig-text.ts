/** Edits the text of a kubeconfig. Comments, unknown fields and the order of entries stay as they are. */
import { isMap, isScalar, isSeq, parseDocument, YAMLSeq, type Document, type YAMLMap } from 'yaml';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { isJsonObject, jsonObjects, parseJsonObject, type JsonObject } from '../../base/json.ts';

/** The context, cluster and user entries for one cluster. */
export interface ContextEntries {
  readonly names: EntryNames;
  readonly cluster: JsonObject;
  readonly user: JsonObject;
}

export interface EntryNames {
  readonly context: string;
  readonly cluster: string;
  readonly user: string;
}

/** The text is not a kubeconfig. The message quotes none of it, because it holds credentials. */
export class KubeconfigTextError extends Error {
  override readonly name = 'KubeconfigTextError';
}

/**
 * Tilt refuses to deploy to a cluster unless the name of its `clusters` entry starts like that of a local product that
 * it knows. For k3d's prefix it assumes nothing else, and pushes images to the registry that the cluster announces.
 */
export function entryNames(clusterName: string, isKind = false): EntryNames {
  if (isKind) return { context: `kind-${clusterName}`, cluster: `kind-${clusterName}`, user: `kind-${clusterName}` };
  const context = `coxswain-${clusterName}`;
  return { context, cluster: `k3d-${context}`, user: context };
}

/** The server and the credentials of a kubeconfig's current context, under other names. */
export function entriesOf(kubeconfig: string, names: EntryNames, server?: string): ContextEntries {
  const config = readYaml(kubeconfig);
  const entry = (kind: string, name: unknown): JsonObject => {
    const rows = isJsonObject(config) ? jsonObjects(config[`${kind}s`]) : [];
    const found = rows.find((row) => row['name'] === name)?.[kind];
    if (!isJsonObject(found)) throw new KubeconfigTextError(`it has no current ${kind}`);
    return found;
  };
  const context = entry('context', isJsonObject(config) ? config['current-context'] : undefined);
  const [cluster, user] = [entry('cluster', context['cluster']), entry('user', context['user'])];
  return { names, cluster: server === undefined ? cluster : { ...cluster, server }, user };
}

const lists = ['cluster', 'user', 'context'] as const;

/** Throws a KubeconfigTextError unless entries can be added to this text. */
export function parseEditable(text: string): Document {
  const document: Document = parseDocument(text, { version: '1.1', uniqueKeys: false, intAsBigInt: true });
  const [error] = document.errors;
  if (error !== undefined) throw new KubeconfigTextError(`line ${error.linePos?.[0].line ?? 1} is not valid YAML`);
  if (document.contents === null || (isScalar(document.contents) && document.contents.value === null))
    document.contents = document.createNode({ apiVersion: 'v1', kind: 'Config' });
  if (!isMap(document.contents)) throw new KubeconfigTextError('it is not a YAML mapping');
  if ((document.get('kind') ?? 'Config') !== 'Config') throw new KubeconfigTextError('its kind is not Config');
  for (const kind of lists) {
    const list: unknown = document.get(`${kind}s`) ?? undefined;
    if (list !== undefined && !isSeq(list)) throw new KubeconfigTextError(`"${kind}s" is not a list`);
  }
  return document;
}

/** Writes the document in the style of the text that it was read from. */
function print(document: Document, original: string): string {
  const text = parseJsonObject(original)
    ? `${JSON.stringify(document.toJS(), (_, value: unknown) => (typeof value === 'bigint' ? Number(value) : value), 2)}\n`
    : document.toString({
        lineWidth: 0,
        indentSeq: /^(clusters|contexts|users):.*\r?\n(\s*#.*\r?\n)* +- /m.test(original),
        flowCollectionPadding: false,
      });
  return original.includes('\r\n') ? text.replace(/\r?\n/g, '\r\n') : text;
}

function named(document: Document, kind: string, name: string): YAMLMap | undefined {
  const list = document.get(`${kind}s`);
  return isSeq(list) ? list.items.filter(isMap).find((item) => item.get('name') === name) : undefined;
}

/** Sets these fields of an entry. Its other fields are the user's, such as the namespace of a context. */
function setEntry(document: Document, kind: string, name: string, fields: JsonObject): void {
  const body = named(document, kind, name)?.get(kind);
  if (isMap(body)) {
    for (const [key, value] of Object.entries(fields)) body.set(key, value);
    return;
  }
  removeEntry(document, kind, name);
  const present = document.get(`${kind}s`);
  const list = isSeq(present) ? present : new YAMLSeq();
  if (list.items.length === 0) list.flow = false;
  list.add(document.createNode({ name, [kind]: fields }));
  if (list !== present) document.set(`${kind}s`, list);
}

function removeEntry(document: Document, kind: string, name: string): void {
  const [list, entry] = [document.get(`${kind}s`), named(document, kind, name)];
  if (!isSeq(list) || entry === undefined) return;
  const index = list.items.indexOf(entry);
  list.items.splice(index, 1);
  // A comment above the entry may also apply to its neighbors, so it is kept.
  const next = list.items[index];
  const joined = (below?: string | null): string => [entry.commentBefore, below].filter(Boolean).join('\n');
  if (typeof entry.commentBefore !== 'string') return;
  if (isMap(next)) next.commentBefore = joined(next.commentBefore);
  else list.comment = joined(list.comment);
}

/** Adds or updates the entries. With `select`, the context becomes the current one. */
export function withContext(text: string, { names, cluster, user }: ContextEntries, select: boolean): string {
  const document = parseEditable(text);
  setEntry(document, 'cluster', names.cluster, cluster);
  setEntry(document, 'context', names.context, { cluster: names.cluster, user: names.user });
  setEntry(document, 'user', names.user, user);
  if (select) {
    const current = document.get('current-context', true);
    // Drop the quotes that the empty value had.
    if (isScalar(current) && current.value === '') current.type = 'PLAIN';
    document.set('current-context', names.context);
  }
  return print(document, text);
}

/**
 * Removes the entries, unless they point to another cluster's server: root and a user can each have a cluster with the
 * same name. No other context is selected, because the next command would then reach the wrong cluster.
 */
export function withoutContext(text: string, names: EntryNames, isOwnServer: (server: unknown) => boolean): string {
  const document = parseEditable(text);
  const found = named(document, 'cluster', names.cluster)?.getIn(['cluster', 'server']);
  if (found !== undefined && !isOwnServer(found)) return text;
  const isCurrent = document.get('current-context') === names.context;
  if (!isCurrent && lists.every((kind) => named(document, kind, names[kind]) === undefined)) return text;
  for (const kind of lists) removeEntry(document, kind, names[kind]);
  if (isCurrent) document.set('current-context', '');
  return print(document, text);
}
