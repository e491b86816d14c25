import path from 'node:path';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

/** Where the volumes of a class go. Exactly one field is set. */
export interface Locations {
  readonly nodePathMap?: readonly { readonly node?: string; readonly paths?: readonly string[] | null }[] | null;
  readonly sharedFileSystemPath?: string;
}

/** The key `config.json` of the ConfigMap, and the pod of its key `helperPod.yaml`. */
export interface LocalPathConfig extends Locations {
  readonly storageClassConfigs?: Readonly<Record<string, Locations>> | null;
  readonly cmdTimeoutSeconds?: number;
  readonly setupCommand?: string;
  readonly teardownCommand?: string;
  readonly helperPod: Pod;
}

const otherNodes = 'DEFAULT_PATH_FOR_NON_LISTED_NODES';

/** Throws if the ConfigMap is invalid. */
export function parseConfig(data: Readonly<Record<string, string>> = {}): LocalPathConfig {
  const read = (key: string, parse: (text: string) => unknown): unknown => {
    try {
      return parse(data[key] ?? '');
    } catch (cause) {
      throw new Error(`${key} is invalid: ${errorMessage(cause)}`, { cause });
    }
  };
  const helperPod = read('helperPod.yaml', readYaml) as Pod | null;
  if (helperPod?.spec?.containers?.[0] === undefined) throw new Error('helperPod.yaml must be a Pod with a container');
  const config = { ...(read('config.json', JSON.parse) as object), helperPod } as LocalPathConfig;
  for (const { nodePathMap } of [config, ...Object.values(config.storageClassConfigs ?? {})])
    for (const { node, paths } of nodePathMap ?? [])
      for (const directory of paths ?? [])
        if (!path.isAbsolute(directory) || path.resolve(directory) === '/')
          throw new Error(`the path "${directory}" of node ${node} must be absolute, and not /`);
  return config;
}

export function locationsOf(config: LocalPathConfig, className: string): Locations {
  const byClass = new Map(Object.entries(config.storageClassConfigs ?? {}));
  const locations = byClass.size === 0 ? config : byClass.get(className);
  if (locations === undefined) throw new Error(`storageClassConfigs has no entry for storage class ${className}`);
  const hasNodes = (locations.nodePathMap ?? []).length > 0;
  if (hasNodes && isShared(locations))
    throw new Error('both nodePathMap and sharedFileSystemPath are defined. Please make sure only one is in use');
  if (!hasNodes && !isShared(locations)) throw new Error('both nodePathMap and sharedFileSystemPath are unconfigured');
  return locations;
}

export const isShared = ({ sharedFileSystemPath = '' }: Locations): boolean => sharedFileSystemPath !== '';

/** Returns the directories that may hold a new volume. `requested` is the class's `nodePath`, or empty. */
export function parentDirectories(locations: Locations, node: string, requested: string): readonly string[] {
  if (isShared(locations)) return [locations.sharedFileSystemPath ?? ''];
  const entryOf = (name: string): { readonly paths?: readonly string[] | null } | undefined =>
    locations.nodePathMap?.find((entry) => entry.node === name);
  const entry = entryOf(node) ?? entryOf(otherNodes);
  if (entry === undefined) throw new Error(`config doesn't contain node ${node}, and no ${otherNodes} available`);
  const paths = (entry.paths ?? []).map((directory) => path.resolve(directory));
  if (paths.length === 0) throw new Error(`no local path available on node ${node}`);
  if (requested === '') return paths;
  if (!paths.includes(requested)) throw new Error(`config doesn't contain path ${requested} on node ${node}`);
  return [requested];
}
