import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { attempt, ifMissing } from '../../../base/errors.ts';
import { isJsonObject } from '../../../base/json.ts';
import { loadNetworkConfig, parseNetworkConfig, type NetworkConfig, type PluginConfig } from './network-config.ts';
import { pluginInput, runPlugin, type Attachment, type NetworkResult, type Verb } from './plugins.ts';

export interface PodNetworkOptions {
  readonly configDirectory: string;
  readonly pluginDirectories: readonly string[];
  /** Where results are cached between ADD and DEL. This is libcni's default, so that runtimes are interchangeable. */
  readonly cacheDirectory: string;
}

/** A cache file in libcni's format. */
interface Cached {
  readonly kind: 'cniCacheV1';
  readonly containerId: string;
  /** The configuration's text, as base64. */
  readonly config: string;
  readonly ifName: string;
  readonly networkName: string;
  readonly cniArgs: readonly (readonly string[])[];
  readonly capabilityArgs: Readonly<Record<string, unknown>>;
  readonly result: NetworkResult;
}

const interfaceName = 'eth0';

/** Returns a result's addresses in order, without prefix lengths. */
export function addressesOf(result: NetworkResult): readonly string[] {
  const rows = Array.isArray(result['ips']) ? (result['ips'] as readonly unknown[]) : [];
  // Versions before 0.3.0 have one address of each family.
  const old = [result['ip4'], result['ip6']].map((row) => (isJsonObject(row) ? { address: row['ip'] } : undefined));
  return [...rows, ...old]
    .map((row) => (isJsonObject(row) && typeof row['address'] === 'string' ? row['address'].split('/')[0] : undefined))
    .filter((address): address is string => address !== undefined);
}

/**
 * Manages pod networks through CNI plugins. A sandbox has a network as long as its result is in the on-disk cache,
 * which survives restarts.
 */
export class PodNetwork {
  readonly #options: PodNetworkOptions;
  readonly #addresses = new Map<string, readonly string[]>();
  constructor(options: PodNetworkOptions) {
    this.#options = options;
  }

  /**
   * Loads the addresses of all sandboxes from the cache. Rejects on failure, because pods that appear to have no
   * network would be replaced.
   */
  async load(): Promise<void> {
    for (const name of await this.#names()) {
      const cached = await this.#read(path.join(this.#options.cacheDirectory, name));
      if (cached !== undefined) this.#addresses.set(cached.containerId, addressesOf(cached.result));
    }
  }

  /** Returns undefined if the sandbox has no network. */
  addresses(sandboxId: string): readonly string[] | undefined {
    return this.#addresses.get(sandboxId);
  }

  /** Returns why the pod network is not ready, or undefined if it is. */
  async problem(): Promise<string | undefined> {
    try {
      await loadNetworkConfig(this.#options.configDirectory);
      return undefined;
    } catch (err) {
      return (err as Error).message;
    }
  }

  /** Calls all plugins in order. Rolls back if one fails or the result cannot be cached. */
  async add(attachment: Omit<Attachment, 'interfaceName'>): Promise<readonly string[]> {
    const network = await loadNetworkConfig(this.#options.configDirectory);
    const whole = { ...attachment, interfaceName };
    let result: NetworkResult | undefined;
    try {
      for (const plugin of network.plugins) result = (await this.#run('ADD', network, plugin, whole, result)) ?? result;
      await this.#write(network, whole, result ?? {});
    } catch (err) {
      await this.#delete(network, whole, result).catch(() => undefined);
      throw err;
    }
    const addresses = addressesOf(result ?? {});
    this.#addresses.set(attachment.containerId, addresses);
    return addresses;
  }

  /** Succeeds if there is no network. `namespace` may be '' if it no longer exists. */
  async remove(containerId: string, namespace: string): Promise<void> {
    const file = await this.#find(containerId);
    const cached = file === undefined ? undefined : await this.#read(file);
    if (cached !== undefined) {
      const network = parseNetworkConfig(Buffer.from(cached.config, 'base64').toString(), cached.networkName);
      const args = cached.cniArgs.map((pair) => pair.join('=')).join(';');
      const attachment = { containerId, namespace, interfaceName, args, capabilities: cached.capabilityArgs };
      await this.#delete(network, attachment, cached.result);
    }
    if (file !== undefined) await rm(file, { force: true });
    this.#addresses.delete(containerId);
  }

  async #delete(network: NetworkConfig, attachment: Attachment, result: NetworkResult | undefined): Promise<void> {
    for (const plugin of [...network.plugins].reverse()) await this.#run('DEL', network, plugin, attachment, result);
  }

  async #run(
    verb: Verb,
    network: NetworkConfig,
    plugin: PluginConfig,
    attachment: Attachment,
    previous: NetworkResult | undefined,
  ): Promise<NetworkResult | undefined> {
    const input = pluginInput(network, plugin, attachment.capabilities, previous);
    return runPlugin(this.#options.pluginDirectories, verb, plugin.type, attachment, input);
  }

  async #names(): Promise<readonly string[]> {
    return readdir(this.#options.cacheDirectory).catch(ifMissing([]));
  }

  async #find(containerId: string): Promise<string | undefined> {
    const name = (await this.#names()).find((candidate) => candidate.endsWith(`-${containerId}-${interfaceName}`));
    return name === undefined ? undefined : path.join(this.#options.cacheDirectory, name);
  }

  /** Returns undefined if the file is not a valid cached result. */
  async #read(file: string): Promise<Cached | undefined> {
    const text = await readFile(file, 'utf8').catch(ifMissing(undefined));
    const cached = attempt(() => JSON.parse(text ?? '') as Cached | null);
    return cached?.kind === 'cniCacheV1' ? cached : undefined;
  }

  async #write(network: NetworkConfig, attachment: Attachment, result: NetworkResult): Promise<void> {
    const cached: Cached = {
      kind: 'cniCacheV1',
      containerId: attachment.containerId,
      config: Buffer.from(network.text).toString('base64'),
      ifName: attachment.interfaceName,
      networkName: network.name,
      cniArgs: attachment.args.split(';').map((pair) => pair.split('=')),
      capabilityArgs: attachment.capabilities,
      result,
    };
    const { cacheDirectory } = this.#options;
    await mkdir(cacheDirectory, { recursive: true });
    const file = path.join(cacheDirectory, `${network.name}-${attachment.containerId}-${interfaceName}`);
    await writeFile(`${file}.new`, JSON.stringify(cached), { mode: 0o600 });
    await rename(`${file}.new`, file);
  }
}
