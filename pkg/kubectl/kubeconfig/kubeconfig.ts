import { readYaml } from '../../api/yaml/read-yaml.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { Failure } from '../failure.ts';

export type Fields = Readonly<Record<string, unknown>>;

/** A kubeconfig as it is written, its lists by name. */
export interface Kubeconfig {
  readonly currentContext: string;
  readonly clusters: ReadonlyMap<string, Fields>;
  readonly contexts: ReadonlyMap<string, Fields>;
  readonly users: ReadonlyMap<string, Fields>;
}

export const emptyKubeconfig: Kubeconfig = {
  currentContext: '',
  clusters: new Map(),
  contexts: new Map(),
  users: new Map(),
};

const entryName = { clusters: 'cluster', contexts: 'context', users: 'user' } as const;
export type ListName = keyof typeof entryName;

/** Throws Failure for a text that is no kubeconfig. */
export function readKubeconfig(text: string): Kubeconfig {
  let file: Readonly<Record<string, unknown>> | null;
  try {
    file = readYaml(text) as typeof file;
  } catch {
    throw new Failure('error: error loading config file: it is not YAML');
  }
  const mapOf = (list: ListName): ReadonlyMap<string, Fields> =>
    new Map(
      ((file?.[list] ?? []) as readonly Readonly<Record<string, unknown>>[]).map((row) => [
        String(row['name']),
        (row[entryName[list]] ?? {}) as Fields,
      ]),
    );
  return {
    currentContext: String(file?.['current-context'] ?? ''),
    clusters: mapOf('clusters'),
    contexts: mapOf('contexts'),
    users: mapOf('users'),
  };
}

/** As an object to print, or to write: entries by name. */
export function kubeconfigObject({ currentContext, ...lists }: Kubeconfig): JsonObject {
  const rows = (list: ListName): readonly unknown[] | null =>
    lists[list].size === 0
      ? null
      : [...lists[list]]
          .sort(([a], [b]) => (a < b ? -1 : 1))
          .map(([name, fields]) => ({ [entryName[list]]: fields, name }));
  return {
    apiVersion: 'v1',
    clusters: rows('clusters'),
    contexts: rows('contexts'),
    'current-context': currentContext,
    kind: 'Config',
    users: rows('users'),
  } as unknown as JsonObject;
}

export function kubeconfigText(config: Kubeconfig): string {
  return yamlText(kubeconfigObject(config));
}

/** Several files as one: the first that has a name has it for good. */
export function mergeKubeconfigs(configs: readonly Kubeconfig[]): Kubeconfig {
  const merged = (list: ListName): ReadonlyMap<string, Fields> =>
    new Map([...configs].reverse().flatMap((config) => [...config[list]]));
  return {
    currentContext: configs.find(({ currentContext }) => currentContext !== '')?.currentContext ?? '',
    clusters: merged('clusters'),
    contexts: merged('contexts'),
    users: merged('users'),
  };
}
