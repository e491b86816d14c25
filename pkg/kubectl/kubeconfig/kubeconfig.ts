import { YamlError } from '../../api/yaml/errors.ts';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import { compareUtf8 } from '../../base/bytes.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { Failure } from '../failure.ts';
import { withSortedKeys } from '../../base/sort-keys.ts';

export type Fields = Readonly<Record<string, unknown>>;

/** A kubeconfig file, with its lists converted to maps by name. */
export interface Kubeconfig {
  readonly currentContext: string;
  readonly clusters: ReadonlyMap<string, Fields>;
  readonly contexts: ReadonlyMap<string, Fields>;
  readonly users: ReadonlyMap<string, Fields>;
  /** `preferences` and `extensions`, where other tools store their settings. */
  readonly others?: Fields;
}

export const emptyKubeconfig: Kubeconfig = {
  currentContext: '',
  clusters: new Map(),
  contexts: new Map(),
  users: new Map(),
};

const entryName = { clusters: 'cluster', contexts: 'context', users: 'user' } as const;
export type ListName = keyof typeof entryName;

export type EntryFieldType = 'string' | 'boolean' | 'bytes' | 'object';

/** The fields of each entry, in the order in which upstream writes JSON. */
export const entryFields: Readonly<Record<ListName, Readonly<Record<string, EntryFieldType>>>> = {
  clusters: {
    server: 'string',
    'tls-server-name': 'string',
    'insecure-skip-tls-verify': 'boolean',
    'certificate-authority': 'string',
    'certificate-authority-data': 'bytes',
    'proxy-url': 'string',
    'disable-compression': 'boolean',
    extensions: 'object',
  },
  contexts: { cluster: 'string', user: 'string', namespace: 'string', extensions: 'object' },
  users: {
    'client-certificate': 'string',
    'client-certificate-data': 'bytes',
    'client-key': 'string',
    'client-key-data': 'bytes',
    token: 'string',
    tokenFile: 'string',
    as: 'string',
    'as-uid': 'string',
    'as-groups': 'object',
    'as-user-extra': 'object',
    username: 'string',
    password: 'string',
    'auth-provider': 'object',
    exec: 'object',
    extensions: 'object',
  },
};

/** Fields that are written even when they are empty. */
const alwaysWritten: Readonly<Record<ListName, Fields>> = {
  clusters: { server: '' },
  contexts: { cluster: '', user: '' },
  users: {},
};

function entriesOf(file: JsonObject, list: ListName, fail: (why: string) => Failure): ReadonlyMap<string, Fields> {
  const rows = file[list] ?? [];
  if (!Array.isArray(rows)) throw fail(`${list} is not a list`);
  const entries = new Map<string, Fields>();
  for (const row of rows as readonly JsonValue[]) {
    const fields = isJsonObject(row) ? (row[entryName[list]] ?? {}) : undefined;
    const name = isJsonObject(row) ? (row['name'] ?? '') : undefined;
    if (typeof name !== 'string' || !isJsonObject(fields))
      throw fail(`each of the ${list} needs a name that is a string, and a ${entryName[list]} that is a map`);
    if (entries.has(name)) throw fail(`duplicate name ${JSON.stringify(name)} in the list of ${list}`);
    for (const [field, type] of Object.entries(entryFields[list])) {
      const [value, wanted] = [fields[field] ?? undefined, type === 'bytes' ? 'string' : type];
      if (value !== undefined && typeof value !== wanted)
        throw fail(`${field} of the ${entryName[list]} ${JSON.stringify(name)} must be of type ${wanted}`);
    }
    entries.set(name, fields);
  }
  return entries;
}

/** Throws Failure for a file that is not a kubeconfig. */
export function readKubeconfig(content: Uint8Array | string, name = 'kubeconfig'): Kubeconfig {
  const fail = (why: string): Failure =>
    new Failure(`error: error loading config file ${JSON.stringify(name)}: ${why}`);
  let file: JsonValue;
  try {
    file = readYaml(content) ?? {};
  } catch (err) {
    throw err instanceof YamlError ? fail(err.message) : err;
  }
  if (!isJsonObject(file) || (file['kind'] ?? 'Config') !== 'Config') throw fail('it is not a kubeconfig');
  const { preferences, extensions } = file;
  return {
    currentContext: String(file['current-context'] ?? ''),
    clusters: entriesOf(file, 'clusters', fail),
    contexts: entriesOf(file, 'contexts', fail),
    users: entriesOf(file, 'users', fail),
    others: withoutEmpty({
      preferences: isJsonObject(preferences) ? withoutEmpty(preferences) : undefined,
      extensions,
    }),
  };
}

function withoutEmpty(fields: Fields): Fields {
  const isEmpty = (value: unknown): boolean =>
    typeof value === 'object' && value !== null
      ? Object.keys(value).length === 0
      : (value ?? '') === '' || value === false;
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => !isEmpty(value)));
}

function writtenExec({
  command = '',
  args,
  env,
  apiVersion,
  installHint,
  provideClusterInfo = false,
  interactiveMode,
}: JsonObject): Fields {
  const isOptional = /^client\.authentication\.k8s\.io\/v1(alpha|beta)1$/.test(String(apiVersion));
  const mode = interactiveMode ?? (isOptional ? 'IfAvailable' : undefined);
  const before = { command, args: args ?? null, env: env ?? null, ...withoutEmpty({ apiVersion, installHint }) };
  return { ...before, provideClusterInfo, ...withoutEmpty({ interactiveMode: mode }) };
}

/** Sorts extensions by name, and puts each name before its content. */
function writtenExtensions(extensions: unknown): unknown {
  if (!Array.isArray(extensions) || !extensions.every(isJsonObject)) return extensions;
  return extensions
    .map(({ name = '', ...content }) => ({ name, ...(withSortedKeys(content) as JsonObject) }))
    .sort((a, b) => compareUtf8(String(a.name), String(b.name)));
}

/** Known fields come first. Unknown ones are kept for the tool that wrote them. */
function writtenEntry(list: ListName, fields: Fields): Fields {
  const { exec, extensions } = fields;
  const set = {
    ...alwaysWritten[list],
    ...withoutEmpty({ ...fields, extensions: writtenExtensions(extensions) }),
    ...(isJsonObject(exec) && { exec: writtenExec(exec) }),
  };
  const order = Object.keys(entryFields[list]).filter((field) => field in set);
  return { ...Object.fromEntries(order.map((field) => [field, undefined])), ...set };
}

/** Converts a kubeconfig to an object for printing or writing, with entries sorted by name. */
export function kubeconfigObject({ currentContext, others = {}, ...lists }: Kubeconfig): JsonObject {
  const rows = (list: ListName): readonly unknown[] | null =>
    lists[list].size === 0
      ? null
      : [...lists[list]]
          .sort(([a], [b]) => compareUtf8(a, b))
          .map(([name, fields]) => ({ name, [entryName[list]]: writtenEntry(list, fields) }));
  return {
    kind: 'Config',
    apiVersion: 'v1',
    preferences: others['preferences'],
    clusters: rows('clusters'),
    users: rows('users'),
    contexts: rows('contexts'),
    'current-context': currentContext,
    extensions: writtenExtensions(others['extensions']),
  } as JsonObject;
}

export function kubeconfigText(config: Kubeconfig): string {
  return yamlText(kubeconfigObject(config));
}

/** Merges several files. For each name, the first file that defines it wins. */
export function mergeKubeconfigs(configs: readonly Kubeconfig[]): Kubeconfig {
  const merged = (list: ListName): ReadonlyMap<string, Fields> =>
    new Map(configs.toReversed().flatMap((config) => [...config[list]]));
  return {
    currentContext: configs.find(({ currentContext }) => currentContext !== '')?.currentContext ?? '',
    clusters: merged('clusters'),
    contexts: merged('contexts'),
    users: merged('users'),
    others: Object.fromEntries(configs.toReversed().flatMap(({ others = {} }) => Object.entries(others))),
  };
}
