import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage } from '../../../base/errors.ts';
import { isJsonObject } from '../../../base/json.ts';

type Json = Readonly<Record<string, unknown>>;

export interface PluginConfig extends Json {
  readonly type: string;
  readonly capabilities?: Readonly<Record<string, boolean>>;
}

/** A chain of CNI plugins. */
export interface NetworkConfig {
  readonly name: string;
  readonly cniVersion: string;
  readonly plugins: readonly PluginConfig[];
  /** The file's contents, which are cached with the result, because DEL needs the configuration that ADD used. */
  readonly text: string;
}

export class NetworkError extends Error {
  override readonly name = 'NetworkError';
}

const versionDefault = '0.1.0';

/** Reads a .conflist, or a .conf with one plugin. Throws NetworkError. */
export function parseNetworkConfig(text: string, file: string): NetworkConfig {
  const fail = (why: string): NetworkError => new NetworkError(`CNI configuration ${file}: ${why}`);
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (err) {
    throw fail(errorMessage(err));
  }
  if (!isJsonObject(json)) throw fail('not a JSON object');
  const { name, cniVersion } = json;
  const plugins = json['plugins'] ?? [json];
  if (typeof name !== 'string' || name === '') throw fail('has no name');
  if (!Array.isArray(plugins) || plugins.length === 0) throw fail('has no plugins');
  const isPlugin = (row: unknown): row is PluginConfig => isJsonObject(row) && typeof row['type'] === 'string';
  if (!plugins.every(isPlugin)) throw fail('a plugin has no type');
  return {
    name,
    cniVersion: typeof cniVersion === 'string' ? cniVersion : versionDefault,
    plugins,
    text,
  };
}

/**
 * Returns the network of the first valid file by name, as containerd does. Throws NetworkError if there is none: the node's network
 * is not ready then.
 */
export async function loadNetworkConfig(directory: string): Promise<NetworkConfig> {
  const names = await readdir(directory).catch(() => [] as string[]);
  const files = names.filter((name) => /\.(conf|conflist|json)$/.test(name)).sort();
  let failure: unknown;
  for (const name of files) {
    const file = path.join(directory, name);
    try {
      return parseNetworkConfig(await readFile(file, 'utf8'), file);
    } catch (err) {
      failure ??= err;
    }
  }
  throw failure ?? new NetworkError(`no network config found in ${directory}: cni plugin not initialized`);
}
